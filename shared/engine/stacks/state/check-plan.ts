import type { Problem } from '../../../errors/error.ts';
import { unownedDeletions } from '../../../iac/values/compare-changes.ts';
import type { StateFacts } from '../../../model/iac/state-facts.ts';
import { isJobOpen } from '../../../model/iac/tool-record.ts';
import type { StackPlan } from '../../../model/iac/tool-work.ts';
import { stackEntryOf } from '../../../model/kinds/stack.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import type { StackEntry } from '../../../model/ledger/stack-entry.ts';
import { isScan } from '../../../model/run/purpose/purpose.ts';
import { type Run, runScope } from '../../../model/run/run.ts';
import { readHolder, withoutPlan } from '../../../store/lease/state-index.ts';
import type { InspectContext } from '../../inspect/ownership/context.ts';
import { findRefusal } from '../job/cluster-refusal.ts';
import { type ResolvedStack, stackLabel } from '../job/job.ts';
import { listAddresses } from '../job/problem.ts';
import { deletableAddresses, unsure, withEarlierJob } from './entry.ts';
import { isOwnLine, judgeState } from './judge-state.ts';
import { deletesExisting } from './state-problem.ts';

/** The stack's entry under any line or plan of the run's scope, or in the scope that the run takes over. */
export async function findOwnStack(
  ports: InspectContext['ports'],
  run: Run,
  identity: Identity,
): Promise<StackEntry | undefined> {
  const holder = await readHolder(ports, identity);
  const isOwn =
    holder && (withoutPlan(holder.scope) === withoutPlan(runScope(run)) || holder.scope === run.settings.predecessor);
  return isOwn ? { ...holder.entry, takenFrom: holder.line } : undefined;
}

/** While the line's apply is running, new resources are not taken for somebody else's, nor a half-done replacement for a loss. */
const withRunningJob = (entry: StackEntry, ledger: LedgerLine | undefined): StackEntry =>
  entry.record.begun && !entry.record.unverified && isJobOpen(ledger?.external)
    ? { ...entry, record: { ...entry.record, ...unsure(entry.record, 'deleting') } }
    : entry;

/**
 * Refuses, before approval is requested, what the apply would refuse. A stack of another scope is left to the check of
 * its claim.
 * @returns `takesOver` if the apply would adopt a release that exists.
 */
export async function checkPlan(
  job: InspectContext,
  resolved: ResolvedStack,
  found: StateFacts | undefined,
  plan: StackPlan,
): Promise<{ readonly problem?: Problem | undefined; readonly takesOver?: boolean }> {
  if (!found) return {};
  const { ports, run, ledger } = job;
  const recorded = stackEntryOf(ledger, resolved.identity) ?? (await findOwnStack(ports, run, resolved.identity));
  if (!recorded && (await readHolder(ports, resolved.identity))) return {};
  const own = recorded && withRunningJob(withEarlierJob(ports, recorded, ledger), ledger);
  const origin = await judgeState(job, resolved, own, found);
  if ('code' in origin) return { problem: origin };
  if (isScan(run.kind)) return {};
  const takesOver = origin.is === 'foreign';
  if (found.fixed) return { problem: findRefusal(job, resolved, plan, takesOver), takesOver };
  const continued = origin.is === 'moved' && isOwnLine(job, origin.from) ? origin.from.entry : undefined;
  const deletable = deletableAddresses(origin.is === 'own' ? own : continued);
  const existing = deletable ? unownedDeletions(deletable, plan.changes, ports.redactor.mask) : [];
  return existing.length === 0 ? {} : { problem: deletesExisting(stackLabel(resolved.stack), listAddresses(existing)) };
}
