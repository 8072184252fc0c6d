/** Edits that several mutants share. */
import { type Edit, insertBefore, replace, setValue, skip } from './edits.ts';

export const captureOriginalAfterWrite: readonly Edit[] = [
  setValue('original.capture-before-write', 'undefined'),
  insertBefore('apply.record-resources', 'const lateRead = { reading: await $0.op.read($0.params, $0.call) };'),
  replace(
    'apply.record-entry',
    '$_($job, $resource, $_)',
    '((original) => ({ ...$$, ...(original && { original }) }))({{original.capture}}($job, lateRead, $resource))',
  ),
];

export const trustEventOverLiveState: readonly Edit[] = [
  replace('pull-request.closed-run', '$_($_, $_, $target)', "{ ...$$, purpose: { name: 'destroy' } }"),
  insertBefore('pull-request.read-live-state', "return { is: 'apply' };"),
  // Otherwise the sweep removes the preview afterwards.
  skip('sweep.closed-pull-requests'),
];

export const storeTokenAfterDecisions: readonly Edit[] = [
  replace('request.store-token', '$_ ? $_ : $stored', '((storeTokenLater = async () => $$), $stored)'),
  insertBefore('request.store-token', 'let storeTokenLater;'),
  insertBefore('request.rejected', 'await storeTokenLater();'),
];

export const keyDecisionByRunOnly: readonly Edit[] = [
  setValue('decision.key-prefix', '(run) => `DECISION#${run}#`'),
  replace('decision.key-partition', '$_($target)', "''"),
  replace('decision.query', '$_.digest', "''"),
];

export const destroyCopies: readonly Edit[] = [
  replace('undo.detect-copy', '$claim?.scope !== $_', '$claim === undefined'),
];

export const ignoreLineClaim: readonly Edit[] = [
  replace('line.claim-condition', "$_('until', $target)", 'Number.MAX_SAFE_INTEGER'),
];

export const rollBackLastRoundOnly: readonly Edit[] = [
  replace('rollback.select-entries', '$_ || $entry.fence > $_', '($$) && $entry.fence >= ($1?.fence ?? 0)'),
];

export const useNewStaleKey: readonly Edit[] = [
  replace('stale.record', '$_($ports, $target, $_)', "{ ...$$, sk: 'STALE#' + $ports.ids.fresh() }"),
];

export const ignoreTransferDeadline: readonly Edit[] = [
  replace('transfer.deadline', '$deadline($clock)', '$deadline($clock, Number.MAX_SAFE_INTEGER)'),
];

export const ignoreTokenOrder: readonly Edit[] = [
  replace('request.token-order', '$_($_, $_, $_, $target)', "{ is: 'present' }"),
];

export const ignoreClockSkew: readonly Edit[] = [
  replace('lease.clock-skew', '$_.skew', '0'),
  replace('apply.deadline', '$_.until', 'Infinity'),
];
