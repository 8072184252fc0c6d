import { type Problem, problemOf } from '../../errors/error.ts';
import { RetryLater } from '../../errors/retry-later.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { endRun } from '../../lifecycle/finish/end-run.ts';
import { leaseHeld } from '../../lifecycle/start/take-lease.ts';
import { countManaged } from '../../model/ledger/entry.ts';
import type { HeldLease } from '../../model/ledger/held-lease.ts';
import { ledgerForReceipt } from '../../model/ledger/previous-value.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import type { Recovery } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { runAddress, runScope } from '../../model/run/run-scope.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import { deadline } from '../../runtime/deadline.ts';
import type { Ports } from '../../runtime/ports.ts';
import { grantLease, isLeaseDamaged, replaceDamagedLease } from '../../store/lease/lease.ts';
import { finalizedBy, type Head, readHead, saveHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { countManagedResources } from '../../store/ledger/managed.ts';
import { receiptKey, storeReceipt } from '../../store/receipts/chain.ts';
import type { Receipt } from '../../store/receipts/receipt.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { inBatches } from '../../table/in-batches.ts';
import { scopePath } from '../../table/keys.ts';
import { isoNow } from '../../time/timestamps.ts';
import { findReadableReceipt, type ReadableReceipt } from './readable-receipt.ts';
import {
  keptLineOutcome,
  previewLineRecovery,
  type RecoveryContext,
  recoverHead,
  recoverLine,
} from './rebuild-items.ts';
import { type Survey, surveyScope } from './survey.ts';

/**
 * Rebuilds a scope's lost table items from its newest readable receipt. Without confirmation this is a dry run. With it, recovery takes the
 * lease with a fence above all recorded ones and writes its own receipt.
 */
export async function recover(ports: Ports, run: Run): Promise<void> {
  let hasNewLease = false;
  try {
    // A scope's first run may have left no receipt, and the lease needs none.
    if (hasPurpose(run, 'recover')) hasNewLease = await repairLease(ports, run);
    const good = await findReadableReceipt(ports, runAddress(run));
    await (hasPurpose(run, 'recover') ? rebuild(ports, run, good, hasNewLease) : previewRecovery(ports, run, good));
  } catch (error) {
    const problem = problemOf(error);
    if (!['NOT_FOUND', 'RECEIPT_CORRUPT', 'RECEIPT_VERSION'].includes(problem.code)) throw error;
    const message = hasNewLease ? `The damaged lease was replaced. ${problem.message}` : problem.message;
    await closeEarly(ports, run, 'failed', message, { ...problem, message });
  }
}

function repairLease(ports: Ports, run: Run): Promise<boolean> {
  const scope = runScope(run);
  return replaceDamagedLease(ports, scope, run.id, async () => (await surveyScope(ports.table, scope)).fence);
}

async function previewRecovery(ports: Ports, run: Run, good: ReadableReceipt): Promise<void> {
  const surviving = await surveyScope(ports.table, runScope(run), good.receipt.ledger);
  const lines = await inBatches(linesToRecover(good, surviving), (line) =>
    previewLineRecovery({ ports, at: runAddress(run) }, line, surviving.lines.get(line.line) ?? { is: 'gone' }),
  );
  const recovery: Recovery = {
    dry: true,
    ...((await isLeaseDamaged(ports, runScope(run))) && { lease: 'replace' }),
    ...recoveryOf(good, surviving),
    lines: [...lines, ...linesNotInReceipt(good, surviving)],
  };
  const report = buildReport(withChainWarning(run, good), {
    status: 'complete',
    lines: [],
    managed: await countManagedResources(ports, run),
    finishedAt: isoNow(ports.clock),
    recovery,
  });
  await endRun(ports, run, report, await storeReport(ports, ports.redactor.maskJson(report)));
}

async function rebuild(ports: Ports, run: Run, good: ReadableReceipt, hasNewLease: boolean): Promise<void> {
  const scope = runScope(run);
  const { fence } = await surveyScope(ports.table, scope);
  const grant = await grantLease(ports, scope, run.id, { floor: Math.max(good.receipt.fence, fence) });
  if (!grant.granted)
    return closeEarly(ports, run, 'failed', 'Another run holds the lease on this scope.', leaseHeld(grant.current));
  const surviving = await surveyScope(ports.table, scope, good.receipt.ledger);
  const guard = deadline(ports.clock, run.progress.step?.until ?? 0, grant.lease.deadline);
  const job: RecoveryContext = { ports, run: run.id, at: runAddress(run), lease: grant.lease, guard };
  await recoverHead(job, good.receipt, surviving.head);
  const lines: Recovery['lines'][number][] = [];
  for (const line of linesToRecover(good, surviving))
    lines.push(await recoverLine(job, line, surviving.lines.get(line.line) ?? { is: 'gone' }));
  const recovery: Recovery = {
    dry: false,
    ...(hasNewLease && { lease: 'replace' }),
    ...recoveryOf(good, surviving),
    lines: [...lines, ...linesNotInReceipt(good, surviving)],
  };
  await record(ports, run, good, grant.lease, recovery);
}

/** Links the recovery's receipt to the newest version, even a damaged one. Throws without a receipt if the ledger is still unreadable. */
async function record(
  ports: Ports,
  run: Run,
  good: ReadableReceipt,
  lease: HeldLease,
  recovery: Recovery,
): Promise<void> {
  const [scope, path] = [runScope(run), scopePath(runAddress(run))];
  const ledger = ledgerForReceipt(await readLedger(ports.table, scope));
  const head = await readHead(ports.table, scope);
  if (!head) throw new RetryLater('the restored scope head is missing', 1);
  const managed = countManaged(ledger);
  const report = ports.redactor.maskJson(
    buildReport(withChainWarning(run, good), {
      status: 'complete',
      lines: [],
      managed,
      finishedAt: isoNow(ports.clock),
      recovery,
    }),
  );
  const stored = await storeReceipt(
    ports,
    { path, scope, overDamaged: true },
    { ...report, fence: lease.fence, ledger, ...headFieldsOf(head) },
  );
  if (stored === 'lost') throw new RetryLater('the lease expired', 1);
  const key = receiptKey(path, run.id, run.round);
  await saveHead(ports, scope, lease, head, { ...finalizedBy(head, run.id, lease.fence), receipt: key });
  await logEvent(ports, run, 'settled', { detail: `recovered from the receipt of run ${good.receipt.run}` });
  await endRun(ports, run, report, key);
}

/** Head fields to copy into the receipt, so that a later recovery can restore them. */
function headFieldsOf({
  history,
  tombstone,
  supersededBy,
}: Head): Pick<Receipt, 'history' | 'tombstone' | 'supersededBy'> {
  return {
    history,
    ...(tombstone ? { tombstone } : {}),
    ...(supersededBy?.hasReceipt ? { supersededBy: supersededBy.scope } : {}),
  };
}

/** Skips lines that were empty in the receipt and have since been deleted. */
const linesToRecover = ({ receipt }: ReadableReceipt, { lines }: Survey) =>
  receipt.ledger.filter(({ line, entries }) => entries.length > 0 || lines.has(line));

const recoveryOf = (
  { receipt, skipped }: ReadableReceipt,
  { head }: Survey,
): Pick<Recovery, 'from' | 'skipped' | 'head'> => ({
  from: { run: receipt.run, round: receipt.round, at: receipt.finishedAt, fence: receipt.fence },
  skipped,
  head: head.is === 'there' ? 'keep' : 'restore',
});

/** Lines missing from the receipt are kept if readable, and reported as lost if damaged. */
function linesNotInReceipt({ receipt }: ReadableReceipt, { lines }: Survey): Recovery['lines'] {
  const known = new Set(receipt.ledger.map(({ line }) => line));
  return [...lines].flatMap(([line, found]): Recovery['lines'] => {
    if (known.has(line)) return [];
    return found.is === 'there' ? [keptLineOutcome(found.value)] : [{ line, does: 'lost', resources: [], foreign: [] }];
  });
}

function withChainWarning(run: Run, { broken }: ReadableReceipt): Run {
  const warning: Problem[] =
    broken === undefined ? [] : [{ code: 'RECEIPT_CORRUPT', message: `The receipt chain is broken: ${broken}.` }];
  return {
    ...run,
    kind: 'recover',
    progress: { ...run.progress, warnings: [...(run.progress.warnings ?? []), ...warning] },
  };
}
