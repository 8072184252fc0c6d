import { describe, expect, it } from 'vitest';
import {
  closed,
  flagTarget,
  netlifySecret,
  netlifyVariable,
  opened,
  pagesSecret,
  pagesVariable,
  planOf,
  usePlayer,
} from './fixture.ts';

const play = usePlayer();
/** For cases whose steps hold all the expectations. */
const check = async (...given: Parameters<typeof play>): Promise<void> => void (await play(...given));
const refused = (code: string, says: string): object => ({
  open: 'feat',
  expect: { lines: { it: { code, says } }, writes: 0 },
});

it.each([netlifyVariable, pagesSecret])('$name reaches production only after approval', (op) =>
  check(op, [
    { main: true, expect: { status: 'awaiting', writes: 0 } },
    { command: 'approve $digest', as: 'robin', expect: { status: 'complete', writes: 1 } },
  ]),
);

describe('netlify.env', () => {
  const op = netlifyVariable;
  const callback = { id: 'cb', adapter: 'clerk', op: 'redirect_allow', url: { from: 'it.deploy_preview_url' } };
  const plan = planOf(op.line(0), callback);

  it.each([netlifyVariable, netlifySecret])('keeps the values of two pull requests in $name apart', async (one) => {
    const state = await play(one, [
      opened,
      { ...opened, open: 'other', plan: planOf(one.line(1)) },
      { push: true, on: 'feat', plan: planOf(one.line(0)), expect: { lines: { it: 'unchanged' } } },
      closed,
    ]);
    expect(one.stored(state)).toEqual([1]);
  });

  it('deletes an emptied variable unless it is marked secret', async () => {
    expect((await play(op, [opened, closed])).netlify.sites[0]?.variables).toEqual([]);
    expect((await play(netlifySecret, [opened, closed])).netlify.sites[0]?.variables).toMatchObject([
      { secret: true, values: [] },
    ]);
  });

  it('refuses a variable that has one value for all contexts', () =>
    check(op, [
      { edit: [{ 'netlify.set': { key: 'URL', context: 'all', value: 'x' } }] },
      refused('PROVIDER_CONFLICT', 'all deploy contexts'),
    ]));

  it.each(['main', 'ma*'])('refuses branch %s, which would reach production', (branch) =>
    check(op, [refused('PARAM_INVALID', 'production branch')], { plan: planOf({ ...op.line(0), branch }) }),
  );

  it.each([
    ['ready', { status: 'complete', clerk: ['https://deploy-preview-1--storefront.netlify.app'] }],
    ['error', { codes: ['EXTERNAL_FAILED'], clerk: [] }],
    ['skipped', { codes: ['BUILD_SKIPPED'], clerk: [] }],
  ])('resumes a waiting line when the deploy is %s', (outcome, expected) =>
    check(
      op,
      [
        { open: 'feat', expect: { lines: { cb: 'waiting' } } },
        { edit: [{ 'netlify.finish': { outcome } }] },
        { schedule: 15, expect: expected },
      ],
      {
        plan,
      },
    ),
  );

  it('names the ignore command that cancels a rebuild, and the ways around it', () =>
    check(
      op,
      [
        opened,
        { edit: [{ 'netlify.finish': {} }, op.set(null)] },
        { command: 'apply', except: { replay: 'the sweep follows the rebuild and retries the run' } },
        { command: 'apply', expect: { codes: ['REDEPLOY_FAILED'], says: ['CACHED_COMMIT_REF', 'build hook'] } },
      ],
      { settings: { netlify: { ignoreCommand: true } } },
    ));

  it('keeps the selection of a partial run when the sweep repeats it for a cancelled rebuild', () =>
    check(
      op,
      [
        opened,
        { edit: [{ 'netlify.finish': {} }, op.set(null)] },
        { command: 'apply --only it', except: { replay: 'the sweep follows the rebuild and retries the run' } },
        { schedule: 15, expect: { codes: ['REDEPLOY_FAILED'], report: { selection: { only: ['it'] } } } },
      ],
      { settings: { netlify: { ignoreCommand: true } } },
    ));

  it('rebuilds its own Deploy Preview once after a write, even if the response is lost (P8)', async () => {
    const { netlify } = await play(op, [
      opened,
      {
        edit: [
          { 'netlify.push': { branch: 'feat', sha: 'of-a-fork', review: 99 } },
          { 'netlify.finish': {} },
          op.set(null),
        ],
      },
      {
        command: 'apply',
        chaos: [{ on: 'POST /sites/*/builds', drop: true }],
        expect: { status: 'complete', writes: 2 },
      },
    ]);
    const [rebuilt, , first] = netlify.sites[0]?.deploys ?? [];
    expect(rebuilt).toMatchObject({ review: 1, sha: first?.sha, title: expect.stringContaining('Lockkeeper') });
  });
});

describe('cloudflare.pages_env', () => {
  const op = pagesSecret;

  it('lets pull requests share a secret only if they plan the same value', () =>
    check(op, [
      opened,
      { open: 'same', expect: { status: 'complete', writes: 0 } },
      {
        open: 'other',
        plan: planOf(op.line(1)),
        expect: { lines: { it: { code: 'OWNED_BY_OTHER_SCOPE' } }, writes: 0 },
      },
    ]));

  it('keeps a shared variable until the last pull request that uses it closes', async () => {
    const steps = [opened, { ...opened, open: 'same' }, { close: true, on: 'feat', expect: { writes: 0 } }];
    expect(op.stored(await play(op, steps))).toEqual([0]);
    expect(op.stored(await play(op, [...steps, { ...closed, on: 'same' }]))).toEqual([]);
  });

  it('replaces an invisible edit with rewrite_secrets', async () => {
    const rewrite = {
      push: true,
      plan: planOf({ ...op.line(0), rewrite_secrets: true }),
      except: { again: 'it writes on every apply' },
    };
    expect(
      op.stored(await play(op, [opened, { edit: [op.set(2)] }, { push: true, expect: { writes: 0 } }, rewrite])),
    ).toEqual([0]);
  });

  it('converts between types, and preserves other secrets and the Wrangler hash', async () => {
    const { cloudflare } = await play(op, [
      {
        edit: [
          { 'cloudflare.set': { key: 'OTHER', value: 'theirs', secret: true } },
          { 'cloudflare.wrangler': { hash: 'abc' } },
        ],
      },
      opened,
      {
        push: true,
        plan: planOf(pagesVariable.line(0)),
        expect: { writes: 1, lines: { it: { notes: { wrangler: '*' } } } },
      },
      { push: true, plan: planOf(op.line(0)), expect: { writes: 1 } },
    ]);
    expect(cloudflare.projects[0]?.configs.preview).toMatchObject({
      wrangler_config_hash: 'abc',
      env_vars: { OTHER: { value: 'theirs' }, URL: { type: 'secret_text' } },
    });
  });
});

describe('launchdarkly.flag_target', () => {
  const op = flagTarget;
  const planIn = (environment: string, ...lines: object[]): object => ({
    ...planOf(...lines),
    providers: { launchdarkly: { project: 'storefront', environment } },
  });

  it('needs approval to write a production environment from a pull request', () =>
    check(op, [
      { open: 'feat', plan: planIn('production', op.line(0)), expect: { status: 'awaiting', writes: 0 } },
      {
        command: 'approve $digest',
        as: 'robin',
        expect: { status: 'complete', writes: 1, lines: { it: { notes: { flag: '~is off' } } } },
      },
    ]));

  it('needs one approval for a move and the line that uses its output', () => {
    const user = {
      id: 'next',
      adapter: 'launchdarkly',
      op: 'flag_target',
      flag: 'new-checkout',
      key: { from: 'it.variation_id' },
    };
    const approve = { command: 'approve $digest', as: 'robin', expect: { status: 'complete', questions: 1 } };
    return check(
      op,
      [0, 1].flatMap((value) => [{ main: true, plan: planIn('production', op.line(value), user) }, approve]),
    );
  });

  it('refuses a critical environment that the plan does not call production', () =>
    check(op, [refused('POLICY_DENIED', 'production: true')], { settings: { launchdarkly: { critical: ['test'] } } }));

  it('names an unknown environment', () =>
    check(op, [refused('PROVIDER_NOT_FOUND', 'no environment qa')], { plan: planIn('qa', op.line(0)) }));

  it('explains an approval that LaunchDarkly requires', () =>
    check(op, [{ open: 'feat', expect: { lines: { it: { code: 'PROVIDER_INVALID', says: 'requires approvals' } } } }], {
      settings: { launchdarkly: { requireApproval: ['test'] } },
    }));

  it('retries after a concurrent change, and leaves other targets alone', async () => {
    const chaos = [{ provider: 'launchdarkly', fail: { status: 409 } }];
    const other = { 'launchdarkly.target': { flag: 'theme', kind: 'org', key: 'pr-1', variation: 2 } };
    expect(op.stored(await play(op, [{ edit: [other] }, { ...opened, chaos }, { ...closed, chaos }]))).toEqual([2]);
  });
});
