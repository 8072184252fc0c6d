import { ignoreTokenOrder, keyDecisionByRunOnly, storeTokenAfterDecisions, useNewStaleKey } from '../common-edits.ts';
import { replace, setValue, skip } from '../edits.ts';
import type { ProtocolMutant } from './mutant.ts';

export const decisions: readonly ProtocolMutant[] = [
  {
    name: 'decisions are read before the token is stored',
    edits: storeTokenAfterDecisions,
    breaks: 'I11',
    caughtBy: { case: 'late-task-token' },
  },
  {
    name: 'an older token replaces a newer one',
    edits: ignoreTokenOrder,
    breaks: 'I11',
    caughtBy: { case: 'task-tokens-out-of-order' },
  },
  // Also disables the check for a newer run.
  {
    name: 'a run awaiting approval ignores the stop flag',
    edits: [skip('request.stop-check'), skip('request.newer-run')],
    breaks: 'I11',
    caughtBy: { case: 'superseded-before-token' },
  },
  {
    name: 'a decision is keyed by digest and user only',
    edits: [setValue('decision.key-prefix', "() => 'DECISION#'")],
    breaks: 'I7',
    caughtBy: { case: 'same-plan-requested-again' },
  },
  {
    name: 'a decision is keyed by run only',
    edits: keyDecisionByRunOnly,
    breaks: 'I7',
    caughtBy: { case: 'new-request-undecided' },
  },
  {
    name: 'the request number is the round number',
    edits: [setValue('request.number', '$1.round')],
    breaks: 'I12',
    caughtBy: { suite: 'model' },
  },
  {
    name: 'the Replan step adds a round',
    edits: [
      replace(
        'step.store-token',
        '$_($_, $run, $target)',
        "{ ...$$, ...('replanTask' in $$.approval && { round: $run.round + 1 }) }",
      ),
    ],
    breaks: 'I12',
    caughtBy: { case: 'replan-step-crash' },
  },
  // Also disables the version check, by rereading the run.
  {
    name: 'a new round clears the stop flag',
    edits: [
      replace(
        'replan.save',
        '$save($ports, $run, $next, $remove)',
        "$save($ports, (await {{run.read}}($ports.table, $run.id)) ?? $run, $next, [...$remove, 'progress.stopping'])",
      ),
    ],
    breaks: 'I12',
    caughtBy: { case: 'cancel-while-stale' },
  },
  {
    name: 'each stale record gets a new key',
    edits: useNewStaleKey,
    breaks: 'I12',
    caughtBy: { case: 'crash-after-stale-record' },
  },
  {
    name: 'a line ignores the stale record',
    edits: [skip('apply.stale-check')],
    breaks: 'I12',
    caughtBy: { case: 'line-stale-then-reverted' },
  },
  {
    name: 'the approval check skips the state digest',
    edits: [skip('approval.state-digest')],
    breaks: 'I12',
    caughtBy: { case: 'release-during-planning' },
  },
  {
    name: 'a stale plan takes priority over a failed line',
    edits: [replace('phase.failure-beats-stale', '$stale && $_ && $_', '$stale')],
    breaks: 'I2',
    caughtBy: { case: 'failure-after-stale' },
  },
  {
    name: 'effects must equal the approved ones instead of being a subset',
    edits: [setValue('effects.compare', '$0.length === $1.length && $$')],
    breaks: 'I12',
    caughtBy: { case: 'crash-after-approved-write' },
  },
  // Also disables each line's comparison with its approved effects.
  {
    name: 'the ledger is read after planning',
    edits: [
      setValue('plan.stored-state', '{{plan.ledger-state}}(await {{ledger.read}}($0.table, {{run.scope}}($1)))'),
      setValue('effects.compare', 'true'),
    ],
    breaks: 'I12',
    caughtBy: { case: 'release-during-planning' },
  },
  {
    name: 'secrets are not redacted',
    edits: [setValue('redactor.mask', '(text) => text')],
    breaks: 'I1',
    caughtBy: { scenario: 'rollback' },
  },
];
