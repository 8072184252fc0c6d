/** What each provider does in a rollback, on an installation. */
import { describe, it } from 'vitest';
import { type Child, children, lineOf, planOf, usePlayer } from '../parents/fixture.ts';

const play = usePlayer();

const approve = (expect: object = {}, more: object = {}): object => ({
  ...{ command: 'approve $digest', as: 'robin', ...more },
  expect: { status: 'complete', ...expect },
});
const release = (...lines: object[]): object[] => [{ main: { plan: planOf(...lines) } }, approve()];
const rollback = (expect: object = {}, flags = ''): object => ({
  command: `rollback --env production${flags}`,
  expect: { status: 'awaiting', writes: 0, ...expect },
});
const inSync = { command: 'drift --env production --fail-on-drift', expect: { exit: 0, writes: 0 } };

describe('vercel.promote', () => {
  const promote = { id: 'release', adapter: 'vercel', op: 'promote' };
  const env = (MODE: string): object =>
    lineOf(children.vercel, { values: { MODE, KEY: { secret: 'env://HOOKS_TOKEN' } } });
  const staged = (steps: object[], vercel: object = {}): Promise<void> =>
    play(children.vercel, steps, {
      settings: { vercel: { outcome: 'READY', outcomeMs: 60_000, ...vercel } },
      world: [{ 'vercel.project': { autoAssignCustomDomains: false } }],
    });
  const twice = [...release(promote), ...release(promote)];
  const instant = 'POST /**/rollback/*';
  const [earlier, tip] = ['earlier', 'tip'].map((code) => ({ code, automatic: false }));

  it('serves the old build before the variables go back, and names its old variables', () =>
    staged([
      ...release(promote, env('one')),
      { secrets: { HOOKS_TOKEN: 'canary-rotated-41c7e9' } },
      ...release(promote, env('two')),
      rollback({ says: ['Written since: KEY and MODE'] }),
      approve({
        writes: [instant, 'PATCH /**/env/*', 'POST /**/deployments'],
        live: earlier,
        says: ['Written since: KEY and MODE'],
      }),
      { minutes: 5 },
      inSync,
      { main: { plan: planOf(promote, env('three')) } },
      approve({ live: { ...tip, hasValues: true } }),
    ]));

  it('asks once although the answer is lost and messages arrive twice, and can be rolled back in turn', () =>
    staged([
      ...twice,
      rollback({ warnings: [] }),
      approve(
        { writes: [instant], live: earlier },
        { twice: true, chaos: [{ provider: 'vercel', on: instant, drop: true }] },
      ),
      rollback({}, ' --to $commit2'),
      approve({ writes: [instant], live: tip }),
    ]));

  it('releases the newer commit again', () =>
    staged([...twice, rollback(), approve(), { command: 'apply --env production' }, approve({ live: tip })]));

  it('builds the commit if Vercel refuses', () =>
    staged(
      [
        ...twice,
        ...release(promote),
        rollback({}, ' --to $commit1'),
        approve({ live: earlier, says: ['refused the Instant Rollback'] }),
        inSync,
      ],
      { hobby: true },
    ));

  it('builds the commit with its variables if the deployment is gone', () =>
    staged([
      ...release(promote, env('one')),
      ...release(promote, env('two')),
      { edit: [{ 'vercel.expire': {} }] },
      rollback(),
      approve({ live: { ...earlier, hasValues: true }, warnings: [] }),
      inSync,
    ]));

  it('aborts a rolling release, which a new release of its commit starts again', () =>
    staged([
      ...release(promote),
      { edit: [{ 'vercel.rollingRelease': { active: false } }] },
      ...release(promote),
      rollback(),
      approve({ writes: [instant], live: earlier }),
      inSync,
      { command: 'apply --env production' },
      approve({ writes: ['POST /**/deployments', 'POST /**/promote/*'] }),
    ]));
});

it.each<[string, Child, string[]]>([
  ['Vercel without a promotion', children.vercel, ['PATCH /**/env/*', 'POST /**/deployments']],
  ['Netlify', children.netlify, ['PATCH /**/env/*']],
  ['Cloudflare Pages', children.pages, ['PATCH /**']],
])('%s takes the values back, and warns about the code', (_, child, writes) =>
  play(child, [
    ...release(lineOf(child)),
    ...release(lineOf(child, child.updatable?.change)),
    rollback({ says: ['NOT_PROMOTED'] }),
    approve({ writes, says: ['NOT_PROMOTED'] }),
  ]),
);

it('resets no Neon branch, and neither does the next release of the newer value', () => {
  const lines = (mode: string, reset_on = mode): object[] => [
    lineOf(children.neon, { id: 'db', reset_on }),
    lineOf(children.resource, { fields: { mode } }),
  ];
  const writes = ['PATCH /**/hooks/*'];
  return play(children.neon, [
    ...release(...lines('one')),
    ...release(...lines('two')),
    rollback(),
    approve({ writes }),
    inSync,
    { main: { plan: planOf(...lines('three', 'two')) } },
    approve({ writes }),
  ]);
});

it('creates a pruned object again, although the API remembers idempotency keys', () => {
  const hook = lineOf(children.resource, { create: { path: '/projects/shop/hooks', idempotency_key: true } });
  const other = lineOf(children.neon, { id: 'db' });
  const round = (commit: string): object[] => [
    { main: { plan: planOf(other, lineOf(children.vercel, { id: 'env', values: { MODE: commit } })) } },
    approve(),
    { command: 'prune --env production' },
    approve({ rest: {} }),
    rollback({}, ' --to $commit1'),
    approve({ rest: { '/api.hooks.example/v1/projects/shop/hooks/feat': { mode: 'one' } } }),
  ];
  return play(children.resource, [...release(other, hook), ...round('two')]);
});
