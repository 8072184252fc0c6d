/** Late, reordered and lost events. Runs must follow GitHub's current state, not the event (P6). */
import { commitOf, planOf, planPath } from '../../../support/harness/harness.ts';
import { pullHook } from '../hooks.ts';
import type { Simulator } from '../simulator.ts';
import type { Case } from './case.ts';
import { close } from './deliveries.ts';

type PullEvent = readonly ['opened' | 'synchronize' | 'reopened' | 'closed', string];

/** Each commit sets `a` to the commit's name. */
const changesOf = (commit: string): object[] => [{ id: 'a', things: { a: commit } }];

/** Updates the pull request without sending a webhook. */
function setPullRequest({ harness }: Simulator, commit: string, isOpen: boolean): void {
  harness.pull(7, commit, changesOf(commit));
  const pull = harness.code.pulls.get(7);
  if (pull) harness.code.pulls.set(7, { ...pull, open: isOpen, head: { ...pull.head, sha: commitOf(commit) } });
}

/** The environment must match the pull request's final state. */
function assertEnvironment({ harness }: Simulator, commit: string | undefined): void {
  const held = harness.provider.names().join();
  if (commit === undefined && held !== '')
    throw new Error(`I8: the pull request is closed, and its environment holds ${held}`);
  if (commit !== undefined && held !== `a=${commit}`)
    throw new Error(`I10: the pull request is open at ${commit}, and its environment holds ${held || 'nothing'}`);
}

/** Delivers the initial events in order, sets the final state, then delivers the remaining events in the given order. */
function outOfOrder(
  id: string,
  name: string,
  source: string,
  { first, last, told }: { first: PullEvent; last: readonly [string, boolean]; told: readonly PullEvent[] },
): Case {
  return {
    id,
    name,
    source,
    guards: ['I8', 'I10'],
    async play(simulator) {
      setPullRequest(simulator, first[1], true);
      await simulator.hook(pullHook(first[0], 7, first[1]));
      await simulator.runUntilIdle();
      const [commit, isOpen] = last;
      for (const [, at] of told) simulator.harness.code.commit(commitOf(at), planPath, planOf(changesOf(at)));
      setPullRequest(simulator, commit, isOpen);
      for (const [action, at] of told) {
        simulator.harness.clock.advance(1_000);
        await simulator.hook(pullHook(action, 7, at));
        await simulator.runUntilIdle();
      }
      assertEnvironment(simulator, isOpen ? commit : undefined);
    },
  };
}

export const intakeCases: readonly Case[] = [
  outOfOrder(
    'push-event-after-close',
    'a push event arrives after the close event',
    'm5-intake 5-event open, sync, close',
    {
      first: ['opened', 'one'],
      last: ['two', false],
      told: [
        ['closed', 'two'],
        ['synchronize', 'two'],
      ],
    },
  ),
  outOfOrder(
    'close-event-after-reopen',
    'a close event arrives after the reopen event',
    'm5-intake 5-event open, close, reopen',
    {
      first: ['opened', 'one'],
      last: ['one', true],
      told: [
        ['reopened', 'one'],
        ['closed', 'one'],
      ],
    },
  ),
  outOfOrder(
    'reopen-event-after-close',
    'a reopen event arrives after the second close event',
    'm5-intake 5-event open, close, reopen, close',
    {
      first: ['opened', 'one'],
      last: ['one', false],
      told: [
        ['closed', 'one'],
        ['closed', 'one'],
        ['reopened', 'one'],
      ],
    },
  ),
  outOfOrder(
    'force-push-out-of-order',
    'the event for a commit arrives after it was force-pushed away',
    'm5-intake 5-event open c1, force-push to unrelated d1',
    {
      first: ['opened', 'before'],
      last: ['other', true],
      told: [
        ['synchronize', 'other'],
        ['synchronize', 'one'],
      ],
    },
  ),
  outOfOrder(
    'reset-out-of-order',
    'the event for a reset arrives before the event for the commit it removed',
    'm5-intake 5-event open c2, reset to its parent c1',
    {
      first: ['opened', 'one'],
      last: ['one', true],
      told: [
        ['synchronize', 'one'],
        ['synchronize', 'two'],
      ],
    },
  ),
  {
    id: 'event-message-lost',
    name: 'an event is recorded, and its message is lost',
    source: 'm5-intake 5-nosweep, findings 26',
    guards: ['I11'],
    async play(simulator) {
      setPullRequest(simulator, 'one', true);
      const empty = simulator.harness.queues.keep();
      await simulator.hook(pullHook('opened', 7, 'one'));
      empty();
      await simulator.runUntilIdle();
      assertEnvironment(simulator, 'one');
    },
  },
  {
    id: 'run-message-lost',
    name: 'a step records a run and crashes before queuing it, and its message is lost',
    source: 'm5-intake 5-nosweep, findings 26',
    guards: ['I11'],
    async play(simulator) {
      setPullRequest(simulator, 'one', true);
      await simulator.hook(pullHook('opened', 7, 'one'));
      const intake = await simulator.take();
      await intake.until('queues.control');
      const empty = simulator.harness.queues.keep();
      intake.die();
      empty();
      await simulator.runUntilIdle();
      assertEnvironment(simulator, 'one');
      await close(simulator);
      await simulator.runUntilIdle();
      assertEnvironment(simulator, undefined);
    },
  },
];
