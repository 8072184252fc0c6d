import { expect, test } from 'vitest';
import { faulty, faultyHost } from './faulty.ts';
import type { Actor, OpenHost } from './hosts/host.ts';
import { openInstallation } from './hosts/installation.ts';
import type { Gates } from './model/gate-settings.ts';
import type { History } from './model/generate.ts';
import type { Line } from './model/lines.ts';
import type { MoveName, Step } from './model/moves.ts';
import type { Rule } from './oracle.ts';
import { playHistory } from './play.ts';
import { searchHistories, seedsFrom } from './search.ts';

test('generated histories with rollbacks break no rule', async () => {
  expect(await searchHistories('rollbacks', seedsFrom(1, 4))).toHaveProperty(['returned after a rollback']);
});

const step = (move: MoveName, more: Partial<Step> = {}): Step => ({
  move,
  repository: 'storefront',
  branch: 'main',
  ...more,
});
const unapproved = (move: MoveName): Step => step(move, { by: 'kim', deliver: 'all' });
const variables: Line = { kind: 'variables', id: 'vars', name: 'mode', value: 'one' };
const command: Line = { kind: 'command', id: 'api', name: 'api', value: 'one' };

/** Releases the line twice, and then takes the steps. */
const incident = (steps: readonly Step[], gates: Partial<Gates> = {}, line: Line = variables): History => ({
  released: ['production'],
  gated: true,
  gates: { previews: false, window: false, ...gates },
  steps: [step('push', { edits: [{ edit: 'add', plan: 'main', line }] }), step('pushFault'), ...steps],
});

const rollback = step('rollback');
const alone = [unapproved('rollback'), unapproved('approve')];
const merged = ['propose' as const, 'merge' as const].map((move) => step(move, { branch: 'topic', pick: 4 }));
const [soak, touch] = [step('wait', { pick: 2 }), unapproved('touch')];

test.each<[string, string, History]>([
  ['a rollback by comment', 'two', incident([...merged, step('rollback', { via: 'comment' })])],
  ['two rollbacks', 'one', incident([step('pushFault'), rollback, rollback])],
  ['a rollback of two releases', 'one', incident([step('pushFault'), step('rollbackTo', { pick: 2 })])],
  [
    'a rollback to a commit whose check now fails',
    'one',
    incident([step('failCi', { pick: 10 }), rollback], { checks: true }),
  ],
  [
    'a rollback to a commit that staging has left',
    'two',
    { ...incident([soak, soak, step('pushFault'), soak, rollback]), released: ['staging', 'production'] },
  ],
  ['a rollback during a freeze', 'two', incident([step('freeze'), rollback])],
  ['a rollback outside the window', 'two', incident([step('wait', { pick: 5 }), rollback], { window: true })],
  ['a rollback that its starter approves', 'two', incident(alone)],
  ['the same with solo_rollback', 'one', incident(alone, { solo: true })],
  ['the same with --include', 'two', incident(alone.with(0, unapproved('rollbackInclude')), { solo: true })],
  ['a rollback, a lifted hold and a push', 'one', incident([rollback, step('unhold'), touch])],
  ['a rollback, an edit and a repair', 'one', incident([rollback, step('drift'), step('reconcile')])],
])('after %s, production has the value %s', async (_steps, value, history) => {
  let found: string | undefined;
  const open = faulty(({ worked }) => ({
    worked(actor, live) {
      found = live.get('variable MODE production *')?.value;
      worked(actor, live);
    },
  }));
  expect((await playHistory(history, open, 'stop')).violation).toBeUndefined();
  expect(found).toBe(value);
});

const rollingBackAs = (change: (actor: Actor) => Partial<Actor>): OpenHost =>
  faulty(({ worked }) => ({
    worked: (actor, live) => worked(actor?.does === 'rollback' ? { ...actor, ...change(actor) } : actor, live),
  }));

const waitingForChecks = faulty(({ reported }) => ({
  reported: (one) => reported({ ...one, report: { ...one.report, problem: { code: 'CHECKS_FAILED', message: '' } } }),
}));

/** Takes anybody's decision for robin's approval. */
const approving = faultyHost(({ command }) => ({
  command: (repository, branch, words, user) =>
    words[0] === 'rollback'
      ? command(repository, branch, words, user)
      : command(repository, branch, words.with(0, 'approve'), 'robin'),
}));

test.each<[Rule, OpenHost, History]>([
  ['rollback-unreleased', rollingBackAs(({ commit }) => ({ commit: commit && { ...commit } })), incident([rollback])],
  ['rollback-destructive', rollingBackAs(() => ({ includes: [] })), incident([step('rollbackInclude')], {}, command)],
  ['rollback-delayed', waitingForChecks, incident([rollback])],
  ['not-approved', approving, incident([unapproved('rollback'), unapproved('reject')])],
  ['released-alone', approving, incident(alone)],
  ['fault-returned', approving, incident([rollback, touch, unapproved('reject')])],
])('the oracle reports %s around a rollback', async (rule, open, history) => {
  expect((await playHistory(history, open, 'stop')).violation?.rule).toBe(rule);
  expect((await playHistory(history, openInstallation, 'stop')).violation).toBeUndefined();
});
