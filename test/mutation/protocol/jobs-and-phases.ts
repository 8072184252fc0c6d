import { ignoreLineClaim, rollBackLastRoundOnly, trustEventOverLiveState } from '../common-edits.ts';
import { dropCondition, insertBefore, moveBefore, replace, setCondition, setValue, skip } from '../edits.ts';
import type { ProtocolMutant } from './mutant.ts';

export const jobsAndPhases: readonly ProtocolMutant[] = [
  {
    name: 'a line’s live claim is ignored',
    edits: ignoreLineClaim,
    breaks: 'I9',
    caughtBy: { case: 'line-redelivered-during-create' },
  },
  {
    name: 'a result is saved without checking the attempt',
    edits: [dropCondition('line.result-condition', 'attempt')],
    breaks: 'I9',
    caughtBy: { case: 'late-line-result' },
  },
  // Also disables the round and phase checks on a result.
  {
    name: 'attempt numbers restart in each phase',
    edits: [
      replace('phase.reset-line', '{ set: $target }', '{ ...$$, attempt: 0 }'),
      dropCondition('line.result-condition', 'round'),
      dropCondition('line.result-condition', 'phase'),
    ],
    breaks: 'I9',
    caughtBy: { case: 'apply-result-during-rollback' },
  },
  {
    name: 'a control step ignores a live claim',
    edits: [skip('step.claim')],
    breaks: 'I9',
    caughtBy: { case: 'duplicate-prepare' },
  },
  // Also disables the control step's repeat of that follow-up.
  {
    name: 'a finished line’s follow-up is not repeated',
    edits: [replace('line.repeat-tail', '$_()', 'undefined'), skip('phase.repeat-tails')],
    breaks: 'I11',
    caughtBy: { case: 'crash-after-line-result' },
  },
  // Also disables the control step's repeat of a line's follow-up.
  {
    name: 'removing a dependency recreates the work item',
    edits: [
      replace('line.unblock-dependent', '$_($_, $_, $_, $target)', "{ is: 'always' }"),
      skip('phase.repeat-tails'),
    ],
    breaks: 'I11',
    caughtBy: { case: 'late-dependency-removal' },
  },
  {
    name: 'the phase changes before its items are written',
    edits: [
      replace('phase.put-items', '$_($_, $target)', '{ ...$$, phase: $2.phase }'),
      moveBefore('phase.swap', 'phase.put-items'),
      moveBefore('phase.swap-lost', 'phase.put-items'),
      setCondition('phase.wake-if-empty', 'true'),
    ],
    breaks: 'I2',
    caughtBy: { case: 'crash-entering-rollback' },
  },
  {
    name: 'the work key omits the round',
    edits: [setValue('phase.work-key', '(round, phase) => `OPEN#0#${phase}#`')],
    breaks: 'I9',
    caughtBy: { case: 'follow-up-from-previous-round' },
  },
  {
    name: 'messages and line state ignore the phase',
    edits: [
      replace('line.same-phase', '$_.phase === $_', 'true'),
      replace('phase.line-exists', '$_.phase === $_', 'true'),
      setValue('phase.work-key', '(round) => `OPEN#${round}#any#`'),
    ],
    breaks: 'I2',
    caughtBy: { case: 'simple-rollback' },
  },
  // Also disables the sweep of stalled runs. Messages carry no round, so the first two edits add one.
  {
    name: 'control messages from another round are dropped',
    edits: [
      replace('step.message-schema', '$zod.strictObject($target)', '{ ...$$, round: $zod.number().optional() }'),
      replace('step.queue', '{ format: controlFormat.wake }', '{ ...$$, round: $1.round }'),
      insertBefore('step.advance', 'if ($1.round !== undefined && $1.round !== {{step.run-item}}.round) return;'),
      replace('sweep.stalled', "$_('open')", '0'),
    ],
    breaks: 'I11',
    caughtBy: { case: 'crash-after-new-round' },
  },
  // Also disables the requeueing of ready lines.
  {
    name: 'a duplicate is acknowledged under a live claim',
    edits: [replace('line.retry-if-claimed', 'throw $_', 'return undefined;'), setValue('phase.requeue-ready', '[]')],
    breaks: 'I11',
    caughtBy: { case: 'duplicate-then-crash' },
  },
  {
    name: 'a failed dependency is ignored',
    edits: [setValue('line.failed-dependency', 'undefined')],
    breaks: 'I8',
    caughtBy: { case: 'dependency-fails-in-destroy' },
  },
  {
    name: 'rollback obeys the stop flag',
    edits: [
      insertBefore(
        'undo.start',
        "if ($1.progress.stopping) return { result: { changes: [], outputs: {}, status: 'skipped' } };",
      ),
    ],
    breaks: 'I2',
    caughtBy: { case: 'rollback-with-stop-flag' },
  },
  {
    name: 'rollback covers only the last round',
    edits: rollBackLastRoundOnly,
    breaks: 'I2',
    caughtBy: { case: 'second-round-rollback' },
  },
  {
    name: 'a dead-lettered control step skips rollback',
    edits: [replace('dead-letter.next-phase', '$_ && $target', 'true')],
    breaks: 'I2',
    caughtBy: { case: 'last-step-dead-lettered' },
  },
  {
    name: 'the event is trusted over live state',
    edits: trustEventOverLiveState,
    breaks: 'I8',
    caughtBy: { case: 'push-event-after-close' },
  },
  // A delayed message and the sweep still wake the run, so this breaks only the time bound.
  {
    name: 'a waiter registers without rechecking the lease',
    edits: [setValue('lease.wait-condition', "{ is: 'present' }")],
    breaks: 'I11',
    caughtBy: { case: 'release-before-wait' },
  },
  {
    name: 'all lines of a run share the parent lock',
    edits: [setValue('parent-lock.holder', '(run) => run')],
    breaks: 'I3',
    caughtBy: { case: 'concurrent-parent-writes' },
  },
];
