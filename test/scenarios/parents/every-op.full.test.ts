import { describe, it } from 'vitest';
import { type Child, children, closed, http_hosts, lineOf, opened, otherLine, planOf, usePlayer } from './fixture.ts';

const play = usePlayer();
const all: readonly Child[] = Object.values(children);
const failingLine = { ...otherLine, url: 'not a url', depends_on: ['it'] };
const deletedBefore = (at: string, { deleteParent }: Child): object => ({ at, do: [{ edit: [deleteParent] }] });

describe.each(all)('$name whose parent was deleted', (child) => {
  const deleted = { edit: [child.deleteParent] };

  it('is destroyed', () => play(child, [opened, deleted, closed]));

  it('does not stop the release that removes its line, and is pruned', () =>
    play(child, [
      opened,
      deleted,
      { push: true, plan: planOf(otherLine), expect: { status: 'complete' } },
      { command: 'prune --all', expect: { status: 'complete', managed: 1, writes: 0 } },
    ]));

  it('is rolled back', () =>
    play(child, [
      {
        open: 'feat',
        plan: planOf(lineOf(child), failingLine),
        meanwhile: deletedBefore('POST /redirect_urls', child),
        expect: { lines: { it: 'rolled_back' }, managed: 0 },
      },
    ]));

  it('leaves no intent', () =>
    play(child, [
      {
        open: 'feat',
        chaos: [{ on: child.create, fail: { status: 500 } }],
        meanwhile: deletedBefore(child.create, child),
        expect: { status: 'failed', managed: 0 },
      },
      closed,
    ]));
});

describe.each(all.filter(({ updatable }) => updatable))('$name whose parent was deleted', (child) => {
  const { change, byHand } = child.updatable ?? {};
  const deleted = { edit: [child.deleteParent] };

  it('has no original value to restore', () =>
    play(child, [
      { edit: [byHand] },
      { open: 'feat' },
      { command: 'adopt it', expect: { lines: { it: 'applied' } } },
      deleted,
      closed,
    ]));

  it('has no update to roll back', () =>
    play(child, [
      opened,
      {
        push: true,
        plan: planOf(lineOf(child, change), failingLine),
        meanwhile: deletedBefore('POST /redirect_urls', child),
        expect: { codes: ['PROVIDER_INVALID'], lines: { it: { code: null } } },
      },
      closed,
    ]));

  it('has no update to undo', () =>
    play(child, [
      opened,
      { push: true, plan: planOf(lineOf(child, change)) },
      deleted,
      { command: 'undo $run --restore', expect: { exit: 0, writes: 0 } },
      closed,
    ]));
});

describe.each(all.filter((child) => child !== children.password))('$name whose parent was deleted', (child) => {
  const advised = { it: { code: 'PROVIDER_NOT_FOUND', says: 'If the project or other parent was deleted' } };

  it('is explained by a plan and an apply', () =>
    play(child, [
      opened,
      { edit: [child.deleteParent] },
      { command: 'plan', expect: { lines: advised } },
      { push: true, expect: { lines: advised } },
      closed,
    ]));
});

describe.each([children.neon, children.supabase, children.dns, children.item])(
  '$name whose parent was deleted',
  (child) => {
    it('fails the scan, because a repair could not create it', () =>
      play(
        child,
        [
          { main: true, expect: { status: 'complete' } },
          { edit: [child.deleteParent] },
          {
            schedule: 120,
            expect: {
              kind: 'drift',
              findings: { it: { looked: 'failed' } },
              dashboard: 'failed with `PROVIDER_NOT_FOUND`',
            },
          },
        ],
        {
          policy: {
            version: 1,
            events: { push: ['preview'] },
            environments: { preview: { http_hosts, drift: { enabled: true, schedule: '1h' } } },
          },
        },
      ));
  },
);
