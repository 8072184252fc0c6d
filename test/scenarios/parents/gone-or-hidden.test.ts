import { describe, it } from 'vitest';
import { action, type Child, children, closed, lineOf, opened, planOf, usePlayer } from './fixture.ts';

const play = usePlayer();
const { neon, vercel, supabase, dns, item, planetscale, password } = children;

describe('a deleted parent', () => {
  it.each([supabase, dns, action])('does not stop the destroy of $name', (child) =>
    play(child, [opened, { edit: [child.deleteParent] }, { close: true, expect: { status: 'complete', managed: 0 } }]),
  );

  it('can be reported as 410', () =>
    play(item, [opened, { edit: [item.deleteParent] }, closed], { settings: { rest: { goneStatus: 410 } } }));

  it('leaves nothing to remove in production, so nothing to approve', () =>
    play(neon, [
      { main: true },
      { command: 'approve $digest', as: 'robin', expect: { status: 'complete' } },
      { edit: [neon.deleteParent] },
      { command: 'destroy --env production', expect: { status: 'complete', managed: 0, writes: 0 } },
    ]));

  it('is explained by an apply, and its resources can be pruned once the line points elsewhere', () =>
    play(neon, [
      opened,
      { edit: [neon.deleteParent] },
      { push: true, expect: { lines: { it: { code: 'PROVIDER_NOT_FOUND', says: 'point the line at a new one' } } } },
      { push: true, plan: planOf(lineOf(vercel)), expect: { status: 'complete', managed: 2 } },
      { command: 'prune --all', expect: { status: 'complete', managed: 1, writes: 0 } },
    ]));
});

const webhook: Child = {
  name: 'a GitHub webhook',
  line: { recipe: 'github.repo_webhook', owner: 'acme', repo: 'docs', url: 'https://feat.acme.example' },
  create: 'POST /api.github.com/repos/*/*/hooks',
  deleteParent: {},
};
const refuse = (provider: string, status: number, message = 'Not Found', on = 'GET /**'): object[] => [
  { provider, on, times: 999, fail: { status, message } },
];
const advice = 'run `lockkeeper resource forget it --pr 1`';

describe('a credential that may only have lost access', () => {
  it.each([
    { ...neon, chaos: refuse('neon', 404, 'not allowed to perform actions outside the project this key is scoped to') },
    { ...vercel, chaos: refuse('vercel', 403) },
    { ...dns, chaos: refuse('rest', 403, 'Invalid zone identifier') },
    { ...planetscale, chaos: refuse('planetscale', 404) },
    {
      ...password,
      chaos: refuse('planetscale', 404, 'Not Found', 'GET /organizations/*/databases/*/branches/*/passwords'),
    },
    { ...webhook, chaos: refuse('rest', 404) },
    { ...item, chaos: refuse('rest', 500, 'issue does not exist') },
  ])('keeps $name managed, so that a later destroy deletes it', ({ chaos, ...child }) =>
    play(child, [
      opened,
      {
        close: true,
        chaos,
        except: { replay: 'the refusal has ended by then' },
        expect: { lines: { it: { code: 'DESTROY_FAILED', says: advice } }, managed: 1, writes: 0 },
      },
      { command: 'destroy --pr 1', expect: { status: 'complete', managed: 0, writes: 1 } },
    ]),
  );

  it('can follow the advice, if the resource is gone', () =>
    play(vercel, [
      opened,
      {
        close: true,
        chaos: refuse('vercel', 403),
        except: { replay: 'the refusal has ended by then' },
        expect: { lines: { it: { says: advice } } },
      },
      { command: 'forget it --pr 1', expect: { exit: 0, status: 'complete', managed: 0, requests: 0 } },
    ]));

  it('is advised to forget only the orphans of a line that also has resources to keep', () =>
    play(neon, [
      opened,
      { push: true, plan: planOf(lineOf(neon, { name: 'other' })) },
      {
        command: 'prune --all',
        chaos: refuse('neon', 403),
        expect: { lines: { it: { code: 'DESTROY_FAILED', says: '`lockkeeper resource forget it --orphans --pr 1`' } } },
      },
      {
        command: 'forget it --orphans --pr 1',
        expect: { exit: 0, ledger: { it: ['lockkeeper branch:other'] }, writes: 0 },
      },
    ]));
});
