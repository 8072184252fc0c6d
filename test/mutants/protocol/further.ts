import { dropCondition, replace, setCondition, skip } from '../edits.ts';
import { ofCards } from './further/cards.ts';
import { ofDecisions } from './further/decisions.ts';
import { ofEntries } from './further/entries.ts';
import { ofEvents } from './further/events.ts';
import { ofLines } from './further/lines.ts';
import { ofReceipts } from './further/receipts.ts';
import { jobsAndPhases } from './jobs-and-phases.ts';
import type { ProtocolMutant } from './mutant.ts';

/** One of the list's once more, where people have approved the run. */
function approved(name: string, where: string, says: RegExp): ProtocolMutant {
  const one = jobsAndPhases.find((other) => other.name === name);
  if (!one) throw new Error(`there is no mutant ${name}`);
  return { ...one, name: `${name}, of what people approved`, caught: { case: where, says } };
}

/** Safeguards that the protocol's list does not name, and those of its list in other places: each with the story or the case that cannot end as it should without. */
export const further: readonly ProtocolMutant[] = [
  {
    name: 'every delivery is new',
    edits: [replace('webhook.event-id', '$_($target)', '$$ + $0.ids.fresh()')],
    breaks: 'I10',
    caught: { story: 'first-apply', says: /^I10: runs changed when messages and events came again/ },
  },
  {
    name: 'receipts unlinked',
    edits: [replace('receipt.link-previous', '$_ ? $_ : null', 'null')],
    breaks: 'I6',
    caught: { story: 'update', says: /^I6: version 1 of \S+ does not name the one before it/ },
  },
  {
    name: 'nobody need decide',
    edits: [replace('decision.none-yet', '{ counted: [] }', "{ ...$$, verdict: 'approve' }")],
    breaks: 'I7',
    caught: { story: 'approval', says: /^I7: run \w+ sent PATCH a=2 in production: nobody approved/ },
  },
  {
    name: 'a plan goes on',
    edits: [skip('plan.read-only')],
    breaks: 'I4',
    caught: { story: 'plan', says: /^I4: planning run \w+ sent PATCH a/ },
  },
  {
    name: 'what nobody knows is taken over',
    edits: [setCondition('adopt.needs-permission', 'true')],
    breaks: 'I5',
    caught: { story: 'taken', says: /^I5: run \w+ sent PATCH for theirs \(id-1-\), which is not ours/ },
  },
  approved(
    'rollback of one round only',
    'a line of the second round is refused: what the first one made, and nobody has since, is taken back',
    /^I2: the run failed and was rolled back, and a, which its first round made, is there/,
  ),
  approved(
    'dead letter of a control step settles',
    'the step after the last line of a later round dies as often as its queue allows',
    /^I2: the run died and failed, and a, which its first round made, is there/,
  ),
  {
    name: 'an execution named after the round that is over',
    edits: [replace('replan.execution-name', '$_ ? $target : $_', "$1.id + '-' + $1.round")],
    breaks: 'I11',
    caught: {
      case: 'a line finds its round stale, and nobody waits for the run any more: whoever asks again has an execution of its own',
      says: /^I11: a question is open, and 0 executions wait for its answer/,
    },
  },
  {
    name: 'what stopped one round stops the next',
    edits: [replace('stale.read', '$_.round', 'Math.min($$, 1)')],
    breaks: 'I12',
    caught: { case: 'what stopped the first round stands in the table while the second one is applied', says: /^I12: run \w+: 6 questions for 1 stops/ },
  },
  {
    name: 'a question that ran out is left as it is',
    edits: [skip('request.expiry')],
    breaks: 'I11',
    caught: { case: 'nobody answers until the question has run out', says: /^I11: the run is not over, in awaiting, and not expired/ },
  },
  {
    name: 'a rollback takes what another run has reported',
    edits: [replace('rollback.select-entries', '$_.fence > $_', 'true')],
    breaks: 'I5',
    caught: {
      case: 'another run settles between two rounds of a run, and the second of them is refused',
      says: /^I5: a rollback has taken away what another run had reported as managed/,
    },
  },
  {
    name: 'a lease is granted again whoever had it meanwhile',
    edits: [
      replace('lease.check-holder', '$lease?.holder !== $_', '$$ && (!$lease || (!$lease.released && $lease.expiresAt >= $0.clock.now()))'),
      replace('lease.regrant-change', '{ set: $target }', '{ ...$$, holder: $2 }'),
      dropCondition('lease.regrant-condition', 'holder'),
    ],
    breaks: 'I12',
    caught: {
      case: 'a run’s lease runs out between its guard’s judgement and its lines, and another run has it, changes the ledger and gives it back',
      says: /^I12: run \w+ applied q1, although line c had been written since it was planned/,
    },
  },
  ...ofDecisions,
  ...ofEntries,
  ...ofLines,
  ...ofEvents,
  ...ofReceipts,
  ...ofCards,
];
