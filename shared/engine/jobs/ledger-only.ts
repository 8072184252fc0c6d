/** The line jobs of `forget` and `move`. They change only the ledger, so they work without credentials, tools or the op itself. */

import { sortEffects } from '../../model/approval/effect.ts';
import { type Entry, isOneTimeEntry, type LedgerLine } from '../../model/ledger/entry.ts';
import type { ShownChange } from '../../model/op/resource.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { hasPurpose, purposeIf } from '../../model/run/purpose/purpose.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { deadline } from '../../runtime/deadline.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { dropClaim } from '../../store/lease/claim.ts';
import { enterLease } from '../../store/lease/lease.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { endAcceptance } from '../../store/overrides/acceptance.ts';
import { pruneFilter } from '../../store/runs/undo.ts';
import { type LedgerUpdateContext, previousUndoOutcome, replaceEntry } from '../apply/intents.ts';
import { asAdopted, releaseHold } from '../remove/release.ts';
import { entryEffect } from '../remove/removal-effects.ts';
import { emptyResult, leaseLost } from '../values/job-outcomes.ts';

const actionFor = (run: Run): 'forget' | 'move' => (hasPurpose(run, 'move') ? 'move' : 'forget');

export async function planLedgerOnly(ports: WorkerPorts, run: Run, line: RunLine): Promise<JobOutcome> {
  if (run.progress.stopping) return { result: { ...emptyResult, status: 'skipped' } };
  const entries =
    (await readLedgerLine(ports.table, runScope(run), line.spec.id))?.entries.filter(pruneFilter(run)) ?? [];
  const { to: moveTo, line: only = line.spec.id } = purposeIf(run, 'move') ?? {};
  const target = moveTo && `line ${(only === line.spec.id && moveTo.line) || line.spec.id} of plan ${moveTo.plan.name}`;
  const as = actionFor(run);
  const effects = sortEffects(
    entries.map((entry) => ({ ...entryEffect(entry, as), paths: target ? [{ path: `to ${target}` }] : [] })),
  );
  const suffix = target ? `, to ${target}` : '';
  const changes = entries.map(
    ({ key, label }): ShownChange => ({ key, label: label + suffix, kind: 'update', as, fields: [] }),
  );
  return { result: { ...emptyResult, status: entries.length > 0 ? 'update' : 'unchanged', effects, changes } };
}

/** The controller has already transferred a moved line, since that takes both plans' leases. The approval check has compared the ledger. */
export async function applyLedgerOnly(ports: WorkerPorts, run: Run, line: RunLine): Promise<JobOutcome> {
  const scope = runScope(run);
  const entered = await enterLease(ports, scope, run.id);
  if (!entered.ours) return leaseLost(entered.current?.holder);
  let ledger = await readLedgerLine(ports.table, scope, line.spec.id);
  if (!ledger) return { result: { ...emptyResult, status: 'destroyed' } };
  if (hasPurpose(run, 'move') && ledger.entries.length > 0) {
    const message = `Line ${line.spec.id} was not moved: its resources do not fit in the target line's record.`;
    const problem = { code: 'LINE_TOO_LARGE', message, hint: 'Choose another line with --as.' } as const;
    return { result: { ...emptyResult, status: 'destroy_failed', problem } };
  }
  const guard = deadline(ports.clock, line.until, entered.lease.deadline);
  for (const entry of ledger.entries.filter(pruneFilter(run))) {
    guard.beforeWrite(2 * ports.timing.storeTimeout);
    ledger = await forgetEntry({ ports, run, scope, lease: entered.lease, ledger }, entry);
  }
  if (ledger.entries.length === 0) await endAcceptance(ports, scope, run.id, line.spec.id);
  return { result: { ...emptyResult, status: 'destroyed', kept: previousUndoOutcome({ run, ledger }).kept } };
}

/** A remaining user gets the resource as adopted, so that it is never deleted. */
async function forgetEntry(context: LedgerUpdateContext, entry: Entry): Promise<LedgerLine> {
  const hold = isOneTimeEntry(entry) ? undefined : await releaseHold(context, entry, asAdopted);
  const earlier = previousUndoOutcome(context);
  const kept = [...earlier.kept, `${entry.label} (forgotten)`];
  const ledger = await replaceEntry(context, entry, undefined, { ...earlier, kept });
  if (hold?.claim && hold.owns && !hold.heir) await dropClaim(context.ports, entry, hold.claim);
  return ledger;
}
