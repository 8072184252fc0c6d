import { expect, test } from 'vitest';
import { faulty, faultyHost } from './faulty.ts';
import { foundOn } from './found.ts';
import type { Actor, OpenHost } from './hosts/host.ts';
import { openInstallation } from './hosts/installation.ts';
import { minute } from './model/gates.ts';
import type { History } from './model/generate.ts';
import type { Step } from './model/moves.ts';
import { playHistory } from './play.ts';
import { play, searchHistories, seedsFrom, traceText } from './search.ts';

test('generated histories break no rule while production has gates', async () => {
  expect(Object.keys(await searchHistories('gates', [...seedsFrom(1, 6), 11]))).toEqual(
    expect.arrayContaining(['released with an approval', 'released without a request', 'waited for the window']),
  );
});

test.each(foundOn('gates'))('$file breaks no rule', async (history) => {
  expect(traceText(await play('gates', history))).toMatch(/No rule was broken\.$/);
});

const line = { kind: 'variables', id: 'vars', name: 'mode', value: 'one' } as const;
const [main, topic] = ['main', 'topic'].map((branch) => ({ repository: 'storefront', branch }) as const);
const wait = { ...main, move: 'wait', pick: 2 };
const tune = { ...main, move: 'tune' };
const reviewed = [
  { ...topic, move: 'open', edits: [{ edit: 'add', plan: 'main', line }] },
  { ...topic, move: 'review' },
  { ...topic, move: 'merge' },
];
const history: History = {
  released: ['staging', 'production'],
  gated: true,
  steps: [...reviewed, wait, tune, wait, wait, wait, tune] as Step[],
};

test('a reviewed pull request and two allowed changes reach production without a request', async () => {
  const { violation, seen } = await play('gates', history);
  expect(violation).toBeUndefined();
  expect(seen).toMatchObject({ 'released with a review': 1, 'released without a request': 2 });
});

test('pruning an orphan in staging voids the soak', async () => {
  const remove = { ...main, move: 'push', edits: [{ edit: 'remove', id: 'vars' }] };
  const steps = [...reviewed, wait, remove, { ...main, move: 'prune' }] as Step[];
  expect(traceText(await play('gates', { ...history, steps }))).toContain('did not soak in full');
});

const isReleasing = (actor: Actor | undefined): actor is Actor =>
  actor?.environment === 'production' && actor.does === 'apply' && actor.writing;

test.each<[string, OpenHost]>([
  ['not-soaked', faultyHost(({ now }) => ({ now: () => Date.UTC(2026, 1, 2) + (now() - Date.UTC(2026, 1, 2)) / 2 }))],
  ['outside-window', faultyHost(({ now }) => ({ now: () => now() + 45 * minute }))],
  ['not-converged', faultyHost(() => ({ pass: async () => undefined }))],
  [
    'not-approved',
    faulty(({ reported }) => ({ reported: (one) => reported({ ...one, report: { ...one.report, decisions: [] } }) })),
  ],
  [
    'denied-write',
    faulty(({ worked }) => ({
      worked: (actor, live) =>
        worked(actor, isReleasing(actor) ? new Map(live).set('variable SITE_EXTRA ', { id: 'a', value: '' }) : live),
    })),
  ],
  [
    'went-back',
    faulty(({ worked }) => ({
      worked(actor, live) {
        const older = actor?.commit?.parent?.parent;
        worked(isReleasing(actor) && older?.parent ? { ...actor, commit: older } : actor, live);
      },
    })),
  ],
])('the oracle reports %s', async (rule, open) => {
  expect((await playHistory(history, open)).violation?.rule).toBe(rule);
});

const add = { ...main, move: 'push', edits: [{ edit: 'add', plan: 'main', line }] };
const ignoring = (verb: string): OpenHost =>
  faultyHost(({ command }) => ({
    command: async (...given) => (given[2][0] === verb ? given[4]?.() : command(...given)),
  }));
const asRobin = faultyHost(({ command }) => ({
  command: (repository, branch, words) => command(repository, branch, words, 'robin'),
}));
const forgettingUndos = faultyHost(({ channels }) => ({
  channels: {
    ...channels,
    status: async () =>
      (await channels.status()).map((one) => ({
        ...one,
        current: { ...one.current, ...one.current.undone },
        partial: [],
      })),
  },
}));
const proposed = ['propose', 'veto', 'merge'].map((move) => ({ ...topic, move, deliver: 'all' }));

test.each<[string, string, OpenHost, object[]]>([
  ['unattended', 'ignores a rejection', ignoring('reject'), [add, ...proposed]],
  ['unattended', 'ignores a hold', ignoring('hold'), [add, { ...main, move: 'hold' }, tune]],
  ['frozen-write', 'ignores a freeze', ignoring('freeze'), [add, { ...main, move: 'freeze' }, tune]],
  [
    'released-alone',
    'counts an author',
    asRobin,
    [
      { ...add, deliver: 'all' },
      { ...main, move: 'approve', by: 'kim' },
    ],
  ],
  ['status-false', 'hides an undo', forgettingUndos, [add, tune, { ...main, move: 'restore', pick: 1 }]],
])('the oracle reports %s of an installation that %s', async (rule, _fault, open, steps) => {
  const direct: History = { released: ['production'], gated: true, gates: { previews: false }, steps: steps as Step[] };
  expect((await playHistory(direct, open, 'stop')).violation?.rule).toBe(rule);
  expect((await playHistory(direct, openInstallation, 'stop')).violation).toBeUndefined();
});

test('generated histories write no commit before its check has passed', async () => {
  expect(await searchHistories('checks', seedsFrom(1, 3))).toHaveProperty(['written after a re-run']);
});

test('the oracle reports unchecked of an installation that takes a failure for a success', async () => {
  const steps = [
    { ...add, deliver: 'all' },
    { ...main, move: 'failCi' },
  ] as Step[];
  const red: History = { released: ['production'], gated: true, gates: { checks: true }, steps };
  const blind = faultyHost(({ reportCi }) => ({ reportCi: (report) => reportCi({ ...report, ci: 'success' }) }));
  expect((await playHistory(red, blind, 'stop')).violation?.rule).toBe('unchecked');
  expect((await playHistory(red, openInstallation, 'stop')).violation).toBeUndefined();
});
