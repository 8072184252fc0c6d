import { dropCondition, moveBefore, replace, setValue, skip } from '../edits.ts';
import { ofGate } from './elsewhere.ts';
import type { ProtocolMutant } from './mutant.ts';

export const leaseAndLedger: readonly ProtocolMutant[] = [
  {
    name: 'seal off',
    edits: [skip('lease.fence-scope')],
    breaks: 'I9',
    caught: {
      case: 'a record arrives when another run has taken the lease over and has begun to read',
      says: /^I9: run \w+ wrote \S+ LEDGER#a while \w+ had the lease/,
    },
  },
  {
    name: 'seal skipped after a crash',
    edits: [skip('lease.fence-after-crash')],
    breaks: 'I9',
    caught: {
      case: 'whoever took the lease over dies before it has sealed it, and then the record arrives',
      says: /^I9: run \w+ wrote \S+ LEDGER#a while \w+ had the lease/,
    },
  },
  {
    name: 'grant bumps its own fence',
    edits: [skip('lease.reuse-own'), replace('lease.grant-condition', "$_('released')", "$$, { is: 'equal', attribute: 'holder', value: $2 }")],
    breaks: 'I9',
    caught: {
      case: 'a step that has the lease is delivered again when its claim is over',
      says: /^I9: nobody took the lease, and a duplicate has fenced its run out of it/,
    },
  },
  {
    name: 'released counts as free',
    edits: [
      replace('lease.check-holder', '$lease?.holder !== $_', '$$ && !$lease?.released'),
      replace('lease.regrant-change', '{ set: $target }', '{ ...$$, holder: $2 }'),
      dropCondition('lease.regrant-condition', 'holder'),
    ],
    breaks: 'I8',
    caught: {
      case: 'a run’s lease runs out while it begins its phase, and another run has it, ends, and gives it back before a line comes',
      says: /^I8: the pull request is closed, and a,b is there/,
    },
  },
  {
    name: 'insert ignores the deadline',
    edits: [skip('apply.insert-deadline')],
    breaks: 'I9',
    caught: {
      case: 'a line comes to its ledger when its lease was taken, and what it reads has been cleared away',
      says: /^I9: run \w+ made LEDGER#a, and nobody has the lease/,
    },
  },
  {
    name: 'phase items put by a late step',
    edits: [skip('phase.items-deadline')],
    breaks: 'I11',
    caught: { case: 'a step of one phase comes to its items when a later phase is at work', says: /^I11: run \w+ rests in rolling-back/ },
  },
  {
    // The ledger’s own condition refuses what comes late: that net goes, too.
    name: 'intent dropped by a late attempt',
    edits: [skip('intent.deadline'), setValue('ledger.write-condition', "{ is: 'present' }")],
    breaks: 'I9',
    caught: { case: 'an intent is being resolved when another run takes the lease over', says: /^I9: run \w+ wrote \S+ LEDGER#a while \w+ had the lease/ },
  },
  {
    ...ofGate('hand-over after the deadline', 'I5'),
    caught: {
      case: 'a hand-over comes to the claim when the old scope’s lease is over, and a destroy there is about to delete',
      says: /^I5: x is the pull request’s by its claim, and a destroy of the branch has deleted it/,
    },
  },
  {
    name: 'ledger read before lease when stealing',
    edits: [
      replace('claim.check-entry', 'return $noEntry', 'const noEntry = $noEntry;'),
      moveBefore('claim.check-entry', 'claim.check-lease'),
      replace('claim.check-lease', 'if ($_) return false', '$$ return noEntry;'),
    ],
    breaks: 'I8',
    caught: {
      case: 'two scopes want one thing, and while the second looks whether the first has it, the first makes it and ends',
      says: /^I8: every pull request is closed, and a is there/,
    },
  },
  {
    name: 're-claim without a fresh writeId',
    edits: [
      replace(
        'claim.refuse-other-owner',
        'if ($_) return { ours: false, owner: $claim }',
        '$$ if ($claim?.scope === $2 && $claim.line === $3) return { ours: true, writeId: $claim.writeId };',
      ),
    ],
    breaks: 'I8',
    caught: {
      case: 'a scope finds a claim that was left, and before it takes it the next run of its owner makes the thing',
      says: /^I8: every pull request is closed, and a is there/,
    },
  },
  {
    // An entry whose claim is another scope’s is a copy, and is not destroyed: that net goes, too.
    name: 'claim removed before the entry',
    edits: [
      replace('undo.owns-claim', '$target.ledger', '$0'),
      moveBefore('undo.owns-claim', 'undo.remove-entry'),
      moveBefore('undo.drop-claim', 'undo.remove-entry'),
      replace('undo.detect-copy', '$claim?.scope !== $_', '$claim === undefined'),
    ],
    breaks: 'I5',
    caught: {
      case: 'a destroy dies between its claim and its entry, and another scope makes the thing meanwhile',
      says: /^I5: the thing that pull request 8 has made was deleted by the destroy of 7/,
    },
  },
  {
    name: 'claim removed by owner instead of writeId',
    edits: [replace('claim.drop-condition', "$equal('writeId', $claim.writeId)", "$equal('scope', $claim.scope), $equal('line', $claim.line)")],
    breaks: 'I8',
    caught: {
      case: 'a destroy comes late to the claim it has to remove, and the scope has made its thing again',
      says: /^I8: every pull request is closed, and a is there/,
    },
  },
  {
    ...ofGate('copy without its claim destroyed', 'I5'),
    caught: {
      case: 'a hand-over dies between copy and claim, and the pull request is closed',
      says: /^I5: x is the branch’s still, and the destroy of the pull request has deleted it/,
    },
  },
  {
    ...ofGate('claim swapped before the copy', 'I8'),
    caught: {
      case: 'a hand-over dies after its first write, and both scopes are destroyed, the old one first',
      says: /^I8: both scopes are destroyed, and x is there/,
    },
  },
  {
    name: 'found without our mark is ours',
    edits: [setValue('intent.created-after', 'true')],
    breaks: 'I5',
    caught: {
      case: 'somebody makes the thing between a line’s look and its intent, and the line dies before it sends anything',
      says: /^I5: run \w+ sent DELETE for a \(id-1-\), which is not ours/,
    },
  },
  {
    ...ofGate('previous value captured after the write', 'I2'),
    caught: {
      case: 'a line writes over what it takes over, and dies before it records that',
      says: /^I2: what was there before held first, and the destroy left ours/,
    },
  },
  {
    name: 'previous receipt taken from the head',
    edits: [replace('receipt.link-previous', '$_ ? $_ : null', "(await $0.table.get({ pk: 'SCOPE#' + $1.scope, sk: 'HEAD' }))?.receiptDigest ?? null")],
    breaks: 'I6',
    caught: { story: 'update', says: /^I6: version 1 of \S+ does not name the one before it/ },
  },
  {
    name: 'notes written with the head',
    edits: [
      replace(
        'head.write',
        '{ set: $set, remove: $remove }',
        "$3.notes.length > 0 ? { set: { ...$set, notes: new Set($3.notes) }, remove: $remove } : { set: $set, remove: [...$remove, 'notes'] }",
      ),
    ],
    breaks: 'I11',
    caught: {
      case: 'a deployment is noted between the look at the notes and the end of its run',
      says: /^I11: the deployment is ready, and the line that waits for it was never made/,
    },
  },
  ofGate('external job not stopped at a takeover', 'I9'),
];
