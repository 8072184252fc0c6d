import { hasEnded, isIdle } from '../../model/phase/phase.ts';
import { appliesPlan } from '../../model/run/purpose/run-kind.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { countManagedResources } from '../../store/ledger/managed.ts';
import { storeEndedRun } from '../../store/receipts/ended-run.ts';
import { withDetails } from '../../store/runs/lines/line-detail.ts';
import { readCurrentReport } from '../../store/runs/reports.ts';
import { readIntactLinesOfRound, saveRun } from '../../store/runs/run-store.ts';
import { clearUnpublished, markUnpublished, readUnpublished } from '../../store/runs/unpublished.ts';
import { ledgerPrefix, lineOfKey, scopePartition } from '../../table/keys.ts';
import { buildReport } from '../report/build-report.ts';
import { republishForMs } from './outbox/outbox.ts';
import { tryPublish } from './outbox/published.ts';
import { publishOnce } from './publish.ts';

/**
 * Publishes a paused or ended run again, if something was left undone (P12). Whatever a later run has published since stays.
 * @returns whether it was tried.
 */
export async function republish(ports: Ports, run: Run): Promise<boolean> {
  if (run.progress.unpublished && isIdle(run)) await convertOldMark(ports, run);
  const mark = await readUnpublished(ports.table, run.id);
  if (!mark) return false;
  let isDone = false;
  await tryPublish(ports, run, async () => {
    isDone = await publishOnce(ports, run, await currentReport(ports, run, mark.since));
  });
  const isAbandoned = !isDone && ports.clock.now() - Date.parse(mark.since) > republishForMs;
  if (isAbandoned) ports.log.error('gave up publishing to GitHub or Slack', { run: run.id });
  if (isDone || isAbandoned) await clearUnpublished(ports, mark);
  return true;
}

/** Older versions marked the run itself, after a break-glass approval. */
async function convertOldMark(ports: Ports, run: Run): Promise<void> {
  await markUnpublished(ports, run);
  // A run with a timer shares these attributes, and keeps them.
  const status = hasEnded(run) ? (run.outcome ?? 'failed') : 'waiting';
  await saveRun(
    ports,
    run,
    { status },
    run.timers.resumeAt === undefined && hasEnded(run) ? ['progress.unpublished', 'since'] : ['progress.unpublished'],
  );
}

/** A run that the dead-letter function ended has no report of its failure, and no record in the audit trail. */
async function currentReport(ports: Ports, run: Run, finishedAt: string): Promise<RunReport> {
  const stored =
    run.progress.report === undefined ? undefined : await readCurrentReport(ports, run).catch(() => undefined);
  if (!hasEnded(run) || !run.outcome || stored?.status === run.outcome) return stored ?? readCurrentReport(ports, run);
  if (stored && run.outcome !== 'failed') return { ...stored, status: run.outcome };
  const lines = await withDetails(ports, await readIntactLinesOfRound(ports.table, run));
  const [managed, notUndone] = [await countManagedResources(ports, run), await writtenLines(ports, run)];
  const report = ports.redactor.maskJson(
    buildReport(run, { status: run.outcome, lines, managed, notUndone, finishedAt }),
  );
  await storeEndedRun(ports, run, report);
  return report;
}

/** Taken from the ledger, because a run whose lines are damaged would seem to have changed nothing. */
async function writtenLines({ table }: Ports, run: Run): Promise<string[]> {
  if (!appliesPlan(run.kind) || run.progress.problem?.code !== 'RECEIPT_CORRUPT') return [];
  const written = (await table.query(scopePartition(runScope(run)), ledgerPrefix)).filter(
    ({ lastRun, entries }) => lastRun === run.id && Array.isArray(entries) && entries.length > 0,
  );
  return written.map((item) => `line ${lineOfKey(item, ledgerPrefix)} (it may have been applied)`);
}
