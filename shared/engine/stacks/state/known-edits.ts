/** Keeps a stack's outside edits from one tool job to the next. `model/iac/known-edit.ts` says why. */

import { hasDrifted } from '../../../drift/format/record.ts';
import { setPartsApart } from '../../../drift/format/set-apart.ts';
import { overlaps } from '../../../model/iac/edited-paths.ts';
import { afterApply, type KnownEdit, nameOfEdit } from '../../../model/iac/known-edit.ts';
import type { StackChange, StackPlan } from '../../../model/iac/tool-work.ts';
import { stackEntriesIn } from '../../../model/kinds/stack.ts';
import { ledgerLineOf } from '../../../model/ledger/codec.ts';
import type { JobOutcome } from '../../../model/run/lines/line-result.ts';
import { isScan } from '../../../model/run/purpose/purpose.ts';
import { isTargeted } from '../../../model/run/purpose/selection.ts';
import { notRevertedNote } from '../../../model/run/report.ts';
import { withoutIgnored } from '../../../model/scan/ignored.ts';
import type { Table } from '../../../ports/table.ts';
import { readKnownEdits, updateKnownEdits } from '../../../store/scans/known-edits.ts';
import { unlessDamaged } from '../../../table/damaged.ts';
import { ledgerPrefix, scopePartition } from '../../../table/keys.ts';
import type { InspectContext } from '../../inspect/ownership/context.ts';
import type { ResolvedStack } from '../job/job.ts';
import { listAddresses } from '../job/problem.ts';

type Context = Pick<InspectContext, 'ports' | 'run' | 'scope' | 'line'>;

/** Call it for a valid read, before an apply can save its state. Safe to repeat. */
export async function rememberEdits(job: Context, { identity }: ResolvedStack, plan: StackPlan): Promise<void> {
  if (!plan.edits) return;
  const found = await reportedEdits(job, identity.key, plan);
  // A scan may have read code that is never released, and a targeted plan has not read every resource.
  const forgets = !isScan(job.run.kind) && !isTargeted(job.run, job.line.spec.id);
  await updateKnownEdits(job.ports, { scope: job.scope, stack: identity.key }, (known) => {
    const all = new Map(known.map((edit) => [nameOfEdit(edit), edit]));
    for (const edit of found)
      if (all.has(nameOfEdit(edit)) || (edit.status === 'open' && isWorthKeeping(job, edit)))
        all.set(nameOfEdit(edit), edit);
    return [...all.values()].filter(({ status }) => status !== 'closed' || !forgets);
  });
}

/** A computed value often moves by itself, so it becomes a finding only if a scan reports it. */
const isWorthKeeping = ({ run }: Context, { kind }: KnownEdit): boolean =>
  kind !== 'echo' && (kind !== 'read-only' || isScan(run.kind));

/** Closes the edits that the policy ignores, and those of parts that another root manages. */
async function reportedEdits(job: Context, stack: string, plan: StackPlan): Promise<KnownEdit[]> {
  const { drift, changes } = await withPartsOfLedger(job, plan);
  const moved = new Map(changes.map(({ address, previousAddress = address }) => [address, previousAddress]));
  const records = drift
    .map((record) => withoutIgnored(record, stack, job.line.spec.ignores ?? []).record)
    .filter(hasDrifted);
  const reported = new Map(records.map((record) => [moved.get(record.address) ?? record.address, record]));
  return (plan.edits ?? []).map((edit) => {
    const record = reported.get(edit.address);
    const isReported = record && (record.attributes?.some(({ path }) => overlaps(path, edit.path)) ?? true);
    return edit.status === 'open' && !isReported ? { ...edit, status: 'closed' } : edit;
  });
}

/** Forgets what an apply has overwritten. Safe to repeat. */
export async function settleEdits(
  { ports, scope }: Context,
  { identity }: ResolvedStack,
  done: readonly StackChange[],
): Promise<void> {
  await updateKnownEdits(ports, { scope, stack: identity.key }, (known) => afterApply(known, done));
}

/** Names the edits that are still live, in the result of a line that the tool has applied or found unchanged. */
export async function withEditsLeft(
  job: Context,
  { identity }: ResolvedStack,
  outcome: JobOutcome,
): Promise<JobOutcome> {
  if (!('result' in outcome) || !['applied', 'unchanged'].includes(outcome.result.status)) return outcome;
  const known = await readKnownEdits(job.ports, { scope: job.scope, stack: identity.key });
  const left = known.filter(({ status, kind }) => status === 'open' && kind !== 'side-effect');
  if (left.length === 0) return outcome;
  const names = listAddresses([...new Set(left.map(({ address }) => address))]);
  return { ...outcome, result: { ...outcome.result, notes: { [notRevertedNote]: names, ...outcome.result.notes } } };
}

interface LineInScope {
  readonly ports: { readonly table: Table };
  readonly scope: string;
}

/**
 * A tool job knows one root, so it reports a part that another root manages as drift. The engine knows the other roots.
 * Sets apart what the scope's stacks managed after their last applies. An orphan does not count, because no scan would find edits of its parts.
 */
export async function withPartsOfLedger({ ports, scope }: LineInScope, plan: StackPlan): Promise<StackPlan> {
  if (!plan.drift.some(({ attributes }) => attributes?.some(({ part }) => part !== undefined))) return plan;
  // Another line's damaged item must not keep a finished apply from being recorded.
  const items = await ports.table.query(scopePartition(scope), ledgerPrefix);
  const entries = items.flatMap((item) => stackEntriesIn(unlessDamaged(() => ledgerLineOf(item))));
  const managed = new Set(entries.flatMap(({ orphan, record }) => (orphan ? [] : (record.observed?.parts ?? []))));
  return { ...plan, drift: plan.drift.map((record) => setPartsApart(record, 'sibling', (part) => managed.has(part))) };
}
