import { LockkeeperError, type Problem, problemOf, RetryLater } from '../../errors/error.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { endRun } from '../../lifecycle/finish/end-run.ts';
import { leaseHeld } from '../../lifecycle/start/take-lease.ts';
import { countManaged, type HeldLease } from '../../model/ledger/entry.ts';
import { ledgerForReceipt } from '../../model/ledger/previous-value.ts';
import { modeOf } from '../../model/run/mode.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import type { Recovery } from '../../model/run/report.ts';
import { type Run, runAddress, runScope } from '../../model/run/run.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import { deadline } from '../../runtime/deadline.ts';
import type { Ports } from '../../runtime/ports.ts';
import { grantLease, isLeaseDamaged, replaceDamagedLease } from '../../store/lease/lease.ts';
import { finalizedBy, type Head, readHead, readReceiptKey, saveHead } from '../../store/ledger/head.ts';
import { countManagedResources, readLedger } from '../../store/ledger/ledger-line.ts';
import { latestKey, receiptKey, storeReceipt } from '../../store/receipts/chain.ts';
import { parseReceipt, tryParseOwnReceipt } from '../../store/receipts/codec.ts';
import type { LatestReceipt, Receipt } from '../../store/receipts/receipt.ts';
import { findChainFault } from '../../store/receipts/verify-chain.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { type ScopeAddress, scopeKey, scopePath } from '../../table/keys.ts';
import { inBatches } from '../../table/write.ts';
import { isoNow, isoTime } from '../../time/timestamps.ts';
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
    await closeEarly(ports, run, 'failed', { ...problem, message });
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
  if (!grant.granted) return closeEarly(ports, run, 'failed', leaseHeld(grant.current));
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

type Reads = Pick<Ports, 'objects' | 'table' | 'mode'>;

/** The receipt that a scope can be rebuilt from. */
interface ReadableReceipt {
  readonly receipt: LatestReceipt;
  /** Newer versions that are damaged, newest first. */
  readonly skipped: Recovery['skipped'];
  /** A fault in the chain at or before this receipt. */
  readonly broken?: string;
}

/**
 * Finds the newest readable version of a scope's `latest.json`. Never skips a version with a newer format, since its data is valid.
 * If newer versions are damaged, prefers the write-once receipt that the head names.
 * @throws LockkeeperError NOT_FOUND if the scope has no receipt; RECEIPT_CORRUPT if none is readable; RECEIPT_VERSION.
 */
export async function findReadableReceipt(ports: Reads, at: ScopeAddress): Promise<ReadableReceipt> {
  const { objects } = ports;
  const key = latestKey(scopePath(at));
  const versions = await objects.versions(key);
  if (versions.length === 0)
    throw new LockkeeperError({ code: 'NOT_FOUND', message: 'This scope has no receipt to recover from.' });
  const skipped: { version: string; at: string; why: string }[] = [];
  for (const [index, { version, at: storedAt }] of versions.entries()) {
    const body = (await objects.get(key, version))?.body;
    const read =
      body === undefined ? { why: 'The version was deleted while it was being read.' } : parseOrExplain(body);
    if ('receipt' in read) {
      const older = await Promise.all(
        versions.slice(index).map(async (older) => (await objects.get(key, older.version))?.body),
      );
      const broken = findChainFault(older);
      const own = skipped.length > 0 ? await recordedReceipt(ports, at) : undefined;
      const receipt = own && own.fence > read.receipt.fence ? own : read.receipt;
      return { receipt, skipped, ...(broken === undefined ? {} : { broken }) };
    }
    skipped.push({ version, at: isoTime(storedAt), why: read.why });
  }
  const own = await recordedReceipt(ports, at);
  if (own) return { receipt: own, skipped };
  const backup = modeOf(ports).store;
  throw new LockkeeperError({
    code: 'RECEIPT_CORRUPT',
    message: `No version of the receipt ${key} can be read, and the scope’s head names no readable copy.`,
    hint: `Restore that object from a backup of ${backup}.`,
  });
}

async function recordedReceipt({ objects, table }: Reads, at: ScopeAddress): Promise<LatestReceipt | undefined> {
  const key = await readReceiptKey(table, scopeKey(at));
  const stored = key?.startsWith(`receipts/${scopePath(at)}/`) ? await objects.get(key) : undefined;
  return stored && tryParseOwnReceipt(stored.body);
}

function parseOrExplain(body: string): { readonly receipt: LatestReceipt } | { readonly why: string } {
  try {
    return { receipt: parseReceipt(body) };
  } catch (error) {
    const { code, message } = problemOf(error);
    if (code !== 'RECEIPT_CORRUPT') throw error;
    return { why: message };
  }
}
