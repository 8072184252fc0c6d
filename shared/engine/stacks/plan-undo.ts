/** Plans the removal of a stack for approval. */

import { unownedAddresses } from '../../iac/values/compare-changes.ts';
import { isStackEntry, stackPart } from '../../model/kinds/stack.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { readClaim } from '../../store/lease/claim.ts';
import type { PlannedRemoval } from '../remove/removal.ts';
import { newestFirst } from '../remove/removal-effects.ts';
import { emptyResult } from '../values/job-outcomes.ts';
import { secretInIdentity } from '../values/secret-in-identity.ts';
import { stackChanges, stackEffects } from './changes/effects.ts';
import { keptTexts, planNotes } from './job/cluster-notes.ts';
import { stackRequest } from './job/job.ts';
import { lostProblem } from './job/problem.ts';
import { exclusionText, stackResult } from './job/result.ts';
import { runForPlan } from './job/run.ts';
import { destroyableAddresses, withEarlierJob } from './state/entry.ts';
import { findHeir, heirText, judgeDestroy, wasThereBefore } from './state/keep-state.ts';
import { relyingScopes } from './state/relying-scopes.ts';
import { storeSavedPlan } from './state/saved-plan.ts';
import { awaitsPush, unsavedText } from './state/unsaved.ts';
import { destroyProblem, resolveFromEntry, type StackUndoContext, unknownOrigin, whyNotRemovable } from './undo.ts';

/**
 * Plans the destruction of a line's newest stack, and saves the plan if the run requires approval. Several stacks in one line are approved one
 * at a time.
 * @returns undefined if there is no stack, or the job's result if planning is unfinished or failed.
 */
export async function planStackRemoval(
  job: Omit<StackUndoContext, 'lease' | 'guard' | 'attempt'>,
  only: (entry: Entry) => boolean,
): Promise<PlannedRemoval | JobOutcome | undefined> {
  const { ports, run, line } = job;
  const [entry] = newestFirst(job.ledger, only).filter(isStackEntry);
  if (!entry) return undefined;
  const none = { effects: [], changes: [], left: [] };
  const claim = await readClaim(ports, entry);
  if (claim?.scope !== job.scope || claim.line !== job.ledger.line) return none;
  const keep = (why: string): PlannedRemoval => ({ ...none, left: [`${entry.label} (${why})`] });
  const users = line.tool ? undefined : await relyingScopes(ports.table, run, claim);
  if (users) return keep(`still used by ${users}`);
  const heir = line.tool ? undefined : await findHeir(job, entry, only);
  if (heir) return keep(heirText(job, heir));
  const known = withEarlierJob(ports, entry, job.ledger);
  if (known.createdBy === 'adopted') return keep(wasThereBefore);
  const resolved = resolveFromEntry(job, entry);
  const problem = whyNotRemovable(job, resolved, entry);
  if (problem) return { result: { ...emptyResult, status: 'error', problem } };
  const request = stackRequest(job, resolved, { do: 'plan', destroys: true, lock: true, drift: false });
  const ran = await runForPlan(job, line, request);
  if ('later' in ran) return ran;
  if (request.ends) return { result: { ...emptyResult, status: 'skipped' } };
  if ('lost' in ran) return { result: { ...emptyResult, status: 'error', problem: lostProblem(ran) } };
  const { outcome } = ran;
  const toolResult = await stackResult(ports, { run: run.id, line: line.spec.id }, resolved, outcome);
  if (outcome.did === 'failed' && outcome.cause === 'excluded') return keep(exclusionText(outcome));
  if (outcome.did === 'failed')
    return {
      result: { ...emptyResult, status: 'error', problem: destroyProblem(job, entry, outcome, ran), ...toolResult },
    };
  if (outcome.did === 'applied')
    throw new Error(`The tool job for line ${line.spec.id} reported an apply instead of a plan`);
  const { plan } = outcome;
  const verdict = outcome.observed && (await judgeDestroy(job, known, outcome.observed));
  if (verdict)
    return 'kept' in verdict
      ? keep(verdict.kept)
      : { result: { ...emptyResult, status: 'blocked', problem: verdict, ...toolResult } };
  const ours = destroyableAddresses(known);
  if (ours && unownedAddresses(ours, plan.changes, ports.redactor.mask).length > 0) return keep(unknownOrigin);
  const { effects } = stackEffects(resolved.identity, plan);
  const inName = secretInIdentity(
    ports,
    'The name of a resource',
    plan.changes.map(({ address }) => address),
  );
  if (inName) return { result: { ...emptyResult, status: 'error', problem: inName } };
  const saved = effects.length > 0 && run.settings.gated ? await storeSavedPlan(job, resolved, plan) : undefined;
  const stack = {
    ...toolResult.record,
    version: plan.version,
    ...(saved ? { saved } : {}),
  };
  const unsaved = plan.changes.length === 0 && !awaitsPush(known) ? unsavedText(known) : undefined;
  const left = keptTexts(plan.kept).concat(unsaved ?? []);
  const notes = plan.hooks && { notes: planNotes({ changes: plan.changes, hooks: plan.hooks }) };
  return { effects, changes: stackChanges(resolved.identity.key, plan), left, part: stackPart(stack), ...notes };
}
