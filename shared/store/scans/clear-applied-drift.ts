import type { LedgerLine } from '../../model/ledger/entry.ts';
import { stackOpOf } from '../../model/op/line-kind.ts';
import { isSkippedStack, type LineReport, type RunReport } from '../../model/run/report.ts';
import { isDashboardRun, type Run } from '../../model/run/run.ts';
import { appliesPlan } from '../../model/run/run-kind.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { isTargeted } from '../../model/run/selection.ts';
import type { Ports } from '../../runtime/ports.ts';
import { inBatches } from '../../table/in-batches.ts';
import { lastWriterOf } from '../ledger/written-by.ts';
import { withApproved } from '../runs/line-detail.ts';
import { readLinesOfRound } from '../runs/run-store.ts';
import { type DriftState, readDriftStates, updateDriftState } from './drift-state.ts';

/**
 * Clears the drift state of applied and unchanged lines. No new scan is needed, because an apply reads each line just before writing it.
 * Blocked, accepted and skipped lines keep their findings. So does a resource with an undeclared part.
 */
export async function clearAppliedDrift(
  ports: Pick<Ports, 'registry' | 'table' | 'ids' | 'objects' | 'keys'>,
  run: Run,
  report: RunReport,
  ledger: readonly LedgerLine[],
): Promise<void> {
  if (!run.scan.watched || !appliesPlan(report.kind)) return;
  const scope = runScope(run);
  const clean = new Set(
    report.lines
      .filter((line) => isDone(line) && !isSkippedStack(line) && hasReadLiveState(ports, run, line))
      .map(({ id }) => id)
      .filter((id) => !isTargeted(run, id)),
  );
  const known = [...(await readDriftStates(ports, scope)).values()].filter(
    (one) => clean.has(one.line) && hasFindings(one),
  );
  if (known.length === 0) return;
  const wrote = new Map(ledger.map((line) => [line.line, lastWriterOf(line)]));
  const approved = await approvedAddresses(ports, run);
  await inBatches(known, (one) =>
    updateDriftState(ports, scope, one.line, one, (before) =>
      before ? stateAfterApply(before, run, report.finishedAt, wrote.get(one.line), approved) : undefined,
    ),
  );
}

const isDone = ({ status }: LineReport): boolean => status === 'applied' || status === 'unchanged';

/** A tool that plans from its state file reads live state only for a dashboard request. */
function hasReadLiveState(
  { registry }: Pick<Ports, 'registry'>,
  { request }: Run,
  { adapter, op }: LineReport,
): boolean {
  const stack = stackOpOf(registry.find(adapter, op));
  return stack === undefined || stack.readsLive || isDashboardRun({ request });
}

/** A dashboard request changes only these addresses, so other drift on the same lines remains. Undefined for runs that cover whole lines. */
async function approvedAddresses(
  ports: Pick<Ports, 'table' | 'objects'>,
  run: Run,
): Promise<ReadonlySet<string> | undefined> {
  if (!isDashboardRun(run)) return undefined;
  const lines = await inBatches(await readLinesOfRound(ports.table, run), (line) =>
    // With unreadable effects the drift stays until the next scan.
    withApproved(ports, line).catch(() => line),
  );
  return new Set(lines.flatMap(({ spec }) => (spec.approved ?? []).map(({ address }) => address)));
}

function stateAfterApply(
  before: DriftState,
  run: Run,
  at: string,
  wrote: string | undefined,
  approved: ReadonlySet<string> | undefined,
): Omit<DriftState, 'line' | 'version'> | undefined {
  if (before.at > at) return undefined;
  const lastRun = wrote ?? before.lastRun;
  const own = { run: run.id, at, ...(lastRun === undefined ? {} : { lastRun }) };
  const left = (before.drifted ?? []).filter(({ address, hasParts }) => hasParts || approved?.has(address) === false);
  if (left.length === 0) return { ...own, cleanAt: at };
  const current = new Set(left.map(({ fingerprint }) => fingerprint));
  const notified = (before.notified ?? []).filter((one) => current.has(one));
  const { cleanAt } = before;
  return {
    ...own,
    ...(cleanAt === undefined ? {} : { cleanAt }),
    drifted: left,
    ...(notified.length > 0 ? { notified } : {}),
  };
}

const hasFindings = ({ drifted, failed, notified }: DriftState): boolean =>
  drifted !== undefined || failed !== undefined || notified !== undefined;
