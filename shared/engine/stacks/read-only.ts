import type { StackOp } from '../../model/op/kinds.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { leaves } from '../../plan/resolve.ts';
import { unselectedResult } from '../inspect/dashboard-selection.ts';
import { secretInIdentity } from '../values/secret-in-identity.ts';
import { openAcceptance } from './accepted-edits.ts';
import { checkStackRunnable, stackRequest } from './job/job.ts';
import { storeStackOutputs } from './job/outputs.ts';
import { runForPlan } from './job/run.ts';
import { resolveStack, type StackPlanContext } from './plan.ts';

/**
 * Reads the outputs of a stack that a dashboard request did not select, using a plan without a lock. Outputs with pending changes are omitted,
 * so their consumers wait. Never fails the line.
 */
export async function readUnselectedStack(job: StackPlanContext, stackOp: StackOp): Promise<JobOutcome> {
  const { ports, line, op } = job;
  if (line.spec.dependants.length === 0 || leaves(job.params).some(({ value }) => value.kind !== 'known'))
    return { result: unselectedResult };
  const resolved = await resolveStack(job, stackOp);
  if (secretInIdentity(ports, 'The name of a stack', [resolved.identity.key]) ?? checkStackRunnable(job, resolved))
    return { result: unselectedResult };
  const ran = await runForPlan(job, line, stackRequest(job, resolved, { do: 'plan', lock: false, drift: false }));
  if ('later' in ran) return ran;
  if ('lost' in ran || ran.outcome.did !== 'planned') return { result: unselectedResult };
  const { changes, current, outputs: planned } = ran.outcome.plan;
  const outputs = current && (await openAcceptance(job)) ? current : planned;
  const pending = new Set(changes.filter(({ type }) => type === 'output').map(({ address }) => address));
  const given = Object.fromEntries(Object.entries(outputs).filter(([name]) => !pending.has(`output.${name}`)));
  const stored = storeStackOutputs(ports, op, line.spec, given);
  return { result: { ...unselectedResult, ...stored.result }, secret: stored.secret };
}
