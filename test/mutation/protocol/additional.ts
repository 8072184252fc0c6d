import {
  destroyCopies,
  ignoreClockSkew,
  ignoreLineClaim,
  rollBackLastRoundOnly,
  trustEventOverLiveState,
  useNewStaleKey,
} from '../common-edits.ts';
import { dropCondition, insertBefore, replace, setCondition, setValue, skip } from '../edits.ts';
import type { ProtocolMutant } from './mutant.ts';

/** Safeguards beyond the core list, and core mutants that a second crash case must also catch. */
export const additionalMutants: readonly ProtocolMutant[] = [
  {
    name: 'webhook deliveries are not deduplicated',
    edits: [replace('webhook.event-id', '$_($target)', '$$ + $0.ids.fresh()')],
    breaks: 'I10',
    caughtBy: { scenario: 'first-apply' },
  },
  {
    name: 'receipts are not chained',
    edits: [replace('receipt.link-previous', '$_ ? $_ : null', 'null')],
    breaks: 'I6',
    caughtBy: { scenario: 'update' },
  },
  {
    name: 'no decision counts as approval',
    edits: [replace('decision.none-yet', '{ counted: [] }', "{ ...$$, verdict: 'approve' }")],
    breaks: 'I7',
    caughtBy: { scenario: 'approval' },
  },
  {
    name: 'a plan run applies changes',
    edits: [replace('plan.read-only', '$_($target)', '{{apply.prepare}}')],
    breaks: 'I4',
    caughtBy: { scenario: 'plan' },
  },
  {
    name: 'an unmanaged resource is adopted without permission',
    edits: [setCondition('adopt.needs-permission', 'true')],
    breaks: 'I5',
    caughtBy: { scenario: 'taken' },
  },
  {
    name: 'rollback covers only the last approved round',
    edits: rollBackLastRoundOnly,
    breaks: 'I2',
    caughtBy: { case: 'approved-second-round-rollback' },
  },
  {
    name: 'a dead-lettered step of an approved run skips rollback',
    edits: [replace('dead-letter.next-phase', '$_ && $target', 'true')],
    breaks: 'I2',
    caughtBy: { case: 'later-round-dead-lettered' },
  },
  {
    name: 'an execution is named after the previous round',
    edits: [replace('replan.execution-name', '$_ ? $target : $_', "$1.id + '-' + $1.round")],
    breaks: 'I11',
    caughtBy: { case: 'stale-without-execution' },
  },
  {
    name: 'a stale record also stops later rounds',
    edits: [replace('stale.read', '$_.round', 'Math.min($$, 1)')],
    breaks: 'I12',
    caughtBy: { case: 'old-stale-record' },
  },
  {
    name: 'approval requests never expire',
    edits: [skip('request.expiry')],
    breaks: 'I11',
    caughtBy: { case: 'request-expires' },
  },
  {
    name: 'rollback removes what another run reported',
    edits: [replace('rollback.select-entries', '$_.fence > $_', 'true')],
    breaks: 'I5',
    caughtBy: { case: 'other-run-between-rounds' },
  },
  {
    name: 'a lease is regranted after another run held it',
    edits: [
      replace(
        'lease.check-holder',
        '$lease?.holder !== $_',
        '$$ && (!$lease || (!$lease.released && $lease.expiresAt >= $0.clock.now()))',
      ),
      replace('lease.regrant-change', '{ set: $target }', '{ ...$$, holder: $2 }'),
      dropCondition('lease.regrant-condition', 'holder'),
    ],
    breaks: 'I12',
    caughtBy: { case: 'lease-lost-after-approval' },
  },
  {
    name: 'two lines each write their own stale record',
    edits: useNewStaleKey,
    breaks: 'I12',
    caughtBy: { case: 'two-lines-stale' },
  },
  // Also disables the sweep of runs awaiting approval.
  {
    name: 'a repeated decision does not wake the run',
    edits: [
      insertBefore('decision.wake-run', 'if ({{decision.stored}} === {{decision.submitted}})'),
      setValue('sweep.awaiting', '0'),
    ],
    breaks: 'I11',
    caughtBy: { case: 'crash-after-decision' },
  },
  // Also disables the same check in each line.
  {
    name: 'the approval check ignores the stale record',
    edits: [skip('approval.stale-check'), skip('apply.stale-check')],
    breaks: 'I12',
    caughtBy: { case: 'plan-stale-then-reverted' },
  },
  {
    name: 'a later capture replaces the original value',
    edits: [skip('original.keep-first')],
    breaks: 'I2',
    caughtBy: { case: 'adopted-update-retried' },
  },
  {
    name: 'the original value is restored over an outside change',
    edits: [skip('original.restore-if-unchanged')],
    breaks: 'I5',
    caughtBy: { case: 'adopted-then-changed' },
  },
  // Also disables the check that spares entries claimed by another scope.
  {
    name: 'an intent is resolved without checking its claim',
    edits: [
      replace(
        'intent.take-claim',
        '$_($ports, $intent)',
        "{ ours: true, writeId: (await {{claim.read}}($ports, $intent))?.writeId ?? '' }",
      ),
      ...destroyCopies,
    ],
    breaks: 'I5',
    caughtBy: { case: 'late-intent' },
  },
  // Also disables the ledger's write condition.
  {
    name: 'a late attempt drops an intent and the current claim',
    edits: [
      skip('intent.deadline'),
      setValue('ledger.write-condition', "{ is: 'present' }"),
      replace(
        'intent.drop-claim',
        '$drop($ports, $intent, $claim)',
        '{{claim.read}}($ports, $intent).then((latest) => latest?.scope === $claim.scope && $drop($ports, $intent, latest))',
      ),
    ],
    breaks: 'I9',
    caughtBy: { case: 'late-intent-drop' },
  },
  // Also disables the intent's deadline and the check that spares entries claimed by another scope.
  {
    name: 'an intent does not keep its claim',
    edits: [
      replace('claim.intent-counts', '$_?.entries', "$$.filter(({ createdBy }) => createdBy !== 'intent')"),
      skip('intent.deadline'),
      ...destroyCopies,
    ],
    breaks: 'I5',
    caughtBy: { case: 'contested-intent' },
  },
  // Also disables the job's own, earlier deadline.
  {
    name: 'a stored lease has no margin for clock skew',
    edits: ignoreClockSkew,
    breaks: 'I9',
    caughtBy: { case: 'skew-with-stored-lease' },
  },
  // Also disables the job's own, earlier deadline.
  {
    name: 'a renewed lease has no margin for clock skew',
    edits: ignoreClockSkew,
    breaks: 'I9',
    caughtBy: { case: 'skew-with-renewed-lease' },
  },
  {
    name: 'a create that conflicts keeps its intent',
    edits: [skip('apply.drop-refused-intent')],
    breaks: 'I5',
    caughtBy: { case: 'create-conflict' },
  },
  // Also disables the requeueing of ready lines.
  {
    name: 'only the worker that removes the last dependency queues a line',
    edits: [setValue('line.remove-dependency', 'if (!$$) return undefined'), setValue('phase.requeue-ready', '[]')],
    breaks: 'I11',
    caughtBy: { case: 'concurrent-dependency-removal' },
  },
  {
    name: 'a retried step queues no lines',
    edits: [setValue('phase.requeue-ready', '[]')],
    breaks: 'I11',
    caughtBy: { case: 'crash-before-queueing-lines' },
  },
  // Also disables both repeats of a finished line's follow-up.
  {
    name: 'a line runs before its phase starts',
    edits: [
      replace('line.phase-started', '$_ || $target', 'false'),
      replace('line.repeat-tail', '$_()', 'undefined'),
      skip('phase.repeat-tails'),
    ],
    breaks: 'I11',
    caughtBy: { case: 'line-before-phase' },
  },
  {
    name: 'any wake-up ends the phase',
    edits: [setCondition('phase.done-check', 'true')],
    breaks: 'I9',
    caughtBy: { case: 'early-phase-end' },
  },
  {
    name: 'a line requeued by a late step ignores a live claim',
    edits: ignoreLineClaim,
    breaks: 'I9',
    caughtBy: { case: 'late-step-during-line' },
  },
  {
    name: 'a dead letter ignores a live claim',
    edits: ignoreLineClaim,
    breaks: 'I11',
    caughtBy: { case: 'dead-letter-during-line' },
  },
  // Also disables the control step's repeat of a line's follow-up.
  {
    name: 'a dead letter for a finished line is dropped',
    edits: [replace('dead-letter.repeat-tail', '$_()', 'undefined'), skip('phase.repeat-tails')],
    breaks: 'I11',
    caughtBy: { case: 'dead-letter-handler-crash' },
  },
  {
    name: 'rollback ignores a failed dependency',
    edits: [setValue('line.failed-dependency', 'undefined')],
    breaks: 'I2',
    caughtBy: { case: 'dependency-fails-in-rollback' },
  },
  {
    name: 'apply ignores a failed dependency',
    edits: [setValue('line.failed-dependency', 'undefined')],
    breaks: 'I2',
    caughtBy: { case: 'dependency-fails-before-stop' },
  },
  {
    name: 'a late close event is trusted',
    edits: trustEventOverLiveState,
    breaks: 'I10',
    caughtBy: { case: 'close-event-after-reopen' },
  },
  {
    name: 'a late reopen event is trusted',
    edits: trustEventOverLiveState,
    breaks: 'I8',
    caughtBy: { case: 'reopen-event-after-close' },
  },
  {
    name: 'a force-pushed-over commit is applied',
    edits: [setCondition('pull-request.check-head', 'true')],
    breaks: 'I10',
    caughtBy: { case: 'force-push-out-of-order' },
  },
  {
    name: 'a commit removed by a reset is applied',
    edits: [setCondition('pull-request.check-head', 'true')],
    breaks: 'I10',
    caughtBy: { case: 'reset-out-of-order' },
  },
  {
    name: 'the sweep skips recorded events',
    edits: [replace('sweep.stalled', "$_('recorded')", '0')],
    breaks: 'I11',
    caughtBy: { case: 'event-message-lost' },
  },
  {
    name: 'the sweep skips partly processed events',
    edits: [replace('sweep.stalled', "$_('recorded')", '0')],
    breaks: 'I11',
    caughtBy: { case: 'run-message-lost' },
  },
  {
    name: 'releasing a lease wakes no waiter',
    edits: [setValue('lease.wake-waiters', '[]')],
    breaks: 'I11',
    caughtBy: { case: 'wait-before-release' },
  },
  {
    name: 'a run starts waiting without checking deployment notes',
    edits: [skip('deployment.check-notes')],
    breaks: 'I11',
    caughtBy: { case: 'deployment-before-wait' },
  },
  {
    name: 'a repeated deployment event wakes no run',
    edits: [setCondition('deployment.note', '(await {{head.read}}($0.table, $1))?.notes.includes($2) || $$')],
    breaks: 'I11',
    caughtBy: { case: 'crash-after-deployment-note' },
  },
  {
    name: 'a receipt is chained after a newer one',
    edits: [skip('receipt.newer-fence')],
    breaks: 'I6',
    caughtBy: { case: 'late-receipt' },
  },
  // Also disables the check for a newer receipt.
  {
    name: 'a run retries chaining its receipt after losing the lease',
    edits: [skip('receipt.newer-fence'), skip('receipt.lease-lost')],
    breaks: 'I6',
    caughtBy: { case: 'late-receipt-link' },
  },
  {
    name: 'the head is written unconditionally',
    edits: [setValue('head.write-condition', "{ is: 'present' }")],
    breaks: 'I9',
    caughtBy: { case: 'late-head-write' },
  },
  {
    name: 'a Slack click decides whichever request is open',
    edits: [
      setCondition('slack.match-request', '!{{slack.open-request}}'),
      replace(
        'slack.record-decision',
        '$_($_, $_, $target)',
        '{ digest: {{slack.open-request}}.digest, q: {{slack.open-request}}.q }',
      ),
    ],
    breaks: 'I7',
    caughtBy: { case: 'click-on-stale-card' },
  },
  {
    name: 'a card update ignores the card’s owner',
    edits: [dropCondition('slack.card-owner', 'passedTo')],
    breaks: 'I11',
    caughtBy: { case: 'late-card-update' },
  },
  {
    name: 'a click does not repair an overwritten card',
    edits: [skip('slack.repair-card')],
    breaks: 'I11',
    caughtBy: { case: 'card-overwritten-then-crash' },
  },
];
