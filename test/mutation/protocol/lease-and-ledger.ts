import { captureOriginalAfterWrite, destroyCopies, ignoreTransferDeadline } from '../common-edits.ts';
import { dropCondition, moveBefore, replace, setValue, skip } from '../edits.ts';
import type { ProtocolMutant } from './mutant.ts';

export const leaseAndLedger: readonly ProtocolMutant[] = [
  {
    name: 'takeover does not fence the ledger',
    edits: [skip('lease.fence-scope')],
    breaks: 'I9',
    caughtBy: { case: 'late-write-after-takeover' },
  },
  {
    name: 'fencing is skipped after a crash',
    edits: [skip('lease.fence-after-crash')],
    breaks: 'I9',
    caughtBy: { case: 'crash-before-fencing' },
  },
  {
    name: 'a repeated grant raises its own fence',
    edits: [
      skip('lease.reuse-own'),
      replace('lease.grant-condition', "$_('released')", "$$, { is: 'equal', attribute: 'holder', value: $2 }"),
    ],
    breaks: 'I9',
    caughtBy: { case: 'lease-holder-redelivered' },
  },
  {
    name: 'another run’s released lease counts as free',
    edits: [
      replace('lease.check-holder', '$lease?.holder !== $_', '$$ && !$lease?.released'),
      replace('lease.regrant-change', '{ set: $target }', '{ ...$$, holder: $2 }'),
      dropCondition('lease.regrant-condition', 'holder'),
    ],
    breaks: 'I8',
    caughtBy: { case: 'lease-lost-entering-phase' },
  },
  {
    name: 'a ledger insert ignores the deadline',
    edits: [skip('apply.insert-deadline')],
    breaks: 'I9',
    caughtBy: { case: 'late-ledger-insert' },
  },
  {
    name: 'a late step writes phase items',
    edits: [skip('phase.items-deadline')],
    breaks: 'I11',
    caughtBy: { case: 'late-phase-items' },
  },
  // Also disables the ledger's write condition.
  {
    name: 'a late attempt drops an intent',
    edits: [skip('intent.deadline'), setValue('ledger.write-condition', "{ is: 'present' }")],
    breaks: 'I9',
    caughtBy: { case: 'takeover-during-intent' },
  },
  // Also skips the mark on the claim, which would make the late transfer's write fail.
  {
    name: 'ownership transfer ignores the deadline',
    edits: [...ignoreTransferDeadline, skip('use.mark-before-delete')],
    breaks: 'I5',
    caughtBy: { case: 'late-transfer' },
  },
  {
    name: 'a claim takeover reads the ledger before the lease',
    edits: [
      replace('claim.check-entry', 'return $noEntry', 'const noEntry = $noEntry;'),
      moveBefore('claim.check-entry', 'claim.check-lease'),
      replace('claim.check-lease', 'if ($_) return false', '$$ return noEntry;'),
    ],
    breaks: 'I8',
    caughtBy: { case: 'claim-race' },
  },
  {
    name: 'a renewed claim keeps its writeId',
    edits: [
      replace(
        'claim.refuse-other-owner',
        'if ($_) return { ours: false, owner: $claim }',
        '$$ if ($claim?.scope === $2 && $claim.line === $3) return { ours: true, writeId: $claim.writeId };',
      ),
    ],
    breaks: 'I8',
    caughtBy: { case: 'abandoned-claim-reused' },
  },
  // Also disables the check that spares entries claimed by another scope.
  {
    name: 'a claim is removed before its entry',
    edits: [
      replace('undo.owns-claim', '$target.ledger', '$0'),
      moveBefore('undo.owns-claim', 'undo.remove-entry'),
      moveBefore('undo.drop-claim', 'undo.remove-entry'),
      ...destroyCopies,
    ],
    breaks: 'I5',
    caughtBy: { case: 'destroy-crash-before-claim-drop' },
  },
  {
    name: 'a claim is removed by owner instead of writeId',
    edits: [
      replace(
        'claim.drop-condition',
        "$equal('writeId', $claim.writeId)",
        "$equal('scope', $claim.scope), $equal('line', $claim.line)",
      ),
    ],
    breaks: 'I8',
    caughtBy: { case: 'late-claim-drop' },
  },
  {
    name: 'an owner hands nothing over',
    edits: [setValue('use.choose-heir', 'undefined')],
    breaks: 'I13',
    caughtBy: { case: 'owner-closes-after-use' },
  },
  {
    name: 'a removal ignores users',
    edits: [setValue('use.read-users', '[]')],
    breaks: 'I13',
    caughtBy: { case: 'use-before-mark' },
  },
  {
    name: 'a delete does not mark the claim',
    edits: [skip('use.mark-before-delete')],
    breaks: 'I13',
    caughtBy: { case: 'use-before-delete' },
  },
  {
    name: 'a take does not wait for a write',
    edits: [skip('use.wait-for-writer')],
    breaks: 'I13',
    caughtBy: { case: 'take-before-update' },
  },
  {
    name: 'an adoption trusts its first read',
    edits: [skip('use.read-again')],
    breaks: 'I13',
    caughtBy: { case: 'delete-between-reads' },
  },
  {
    name: 'a recreate ignores a new user',
    edits: [skip('use.joined-meanwhile')],
    breaks: 'I13',
    caughtBy: { case: 'use-before-recreate' },
  },
  {
    name: 'a copied entry is destroyed without its claim',
    edits: destroyCopies,
    breaks: 'I5',
    caughtBy: { case: 'transfer-crash-after-copy' },
  },
  {
    name: 'a claim is transferred before its entry is copied',
    edits: [moveBefore('transfer.swap-claims', 'transfer.copy-entries')],
    breaks: 'I8',
    caughtBy: { case: 'transfer-crash-then-destroy' },
  },
  {
    name: 'a resource older than its intent counts as ours',
    edits: [setValue('intent.created-after', 'true')],
    breaks: 'I5',
    caughtBy: { case: 'outside-create-before-intent' },
  },
  {
    name: 'the original value is captured after the write',
    edits: captureOriginalAfterWrite,
    breaks: 'I2',
    caughtBy: { case: 'adoption-crash' },
  },
  {
    name: 'the previous receipt is read from the head',
    edits: [
      replace(
        'receipt.link-previous',
        '$_ ? $_ : null',
        "(await $0.table.get({ pk: 'SCOPE#' + $1.scope, sk: 'HEAD' }))?.receiptDigest ?? null",
      ),
    ],
    breaks: 'I6',
    caughtBy: { scenario: 'update' },
  },
  {
    name: 'saving the head overwrites its notes',
    edits: [
      replace(
        'head.write',
        '{ set: $set, remove: $remove }',
        "$3.notes.length > 0 ? { set: { ...$set, notes: new Set($3.notes) }, remove: $remove } : { set: $set, remove: [...$remove, 'notes'] }",
      ),
    ],
    breaks: 'I11',
    caughtBy: { case: 'deployment-during-finalize' },
  },
  {
    name: 'takeover does not stop a running tool job',
    edits: [setValue('tool-job.stop-on-takeover', 'false')],
    breaks: 'I9',
    caughtBy: { suite: 'gate' },
  },
];
