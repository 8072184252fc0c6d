import { type Run, runScope } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type DriftState, deleteDriftState, readDriftStates, updateDriftState } from '../../store/scans/drift-state.ts';
import type { Findings, LineFinding } from '../../store/scans/findings.ts';
import { recordScanEnd } from '../../store/scans/update-schedule.ts';
import { inBatches } from '../../table/write.ts';
import { rescanIfOvertaken } from '../dashboard/overtaken-scan.ts';
import { recordScanOnDashboard } from '../dashboard/record-scan.ts';
import { nextDriftState } from './line-finding.ts';
import { notifyNewDrift } from './notify-drift.ts';
import { scanDocument, scanDocumentKey } from './scan-document.ts';

/**
 * Updates the dashboard and the drift states. Where scans are enabled, also stores the drift document and sends notifications. Drift is marked as
 * notified afterwards, so a crash repeats the notification with the same id rather than losing it.
 */
export async function publishFindings(ports: Ports, run: Run, findings: Findings): Promise<void> {
  await recordScanOnDashboard(ports, run, findings);
  await rescanIfOvertaken(ports, run, findings);
  if (!findings.problem) await storeDriftStates(ports, run, findings);
  if (!run.scan.watched) return;
  if (!findings.problem)
    await ports.objects.put(scanDocumentKey(findings), JSON.stringify(scanDocument(findings)), { ifAbsent: true });
  const scope = runScope(run);
  const news = await findUnnotified(ports, scope, findings.lines);
  if (news.length > 0 && (run.scan.silent || (await notifyNewDrift(ports, run, findings, news)))) {
    const now = await readDriftStates(ports, scope);
    await inBatches(news, (line) =>
      updateDriftState(ports, scope, line.id, now.get(line.id), (before) => markNotified(line, before)),
    );
  }
  await recordScanEnd(ports, run, findings.endedAt);
}

async function storeDriftStates(ports: Ports, run: Run, findings: Findings): Promise<void> {
  const scope = runScope(run);
  const known = await readDriftStates(ports, scope);
  await inBatches(findings.lines, (line) =>
    updateDriftState(ports, scope, line.id, known.get(line.id), (before) => nextDriftState(run, line, before)),
  );
  // A draft of the plan file may lack a line that is still released.
  if (!findings.partial && !findings.lines.some(({ draft }) => draft))
    await deleteRemovedLines(ports, scope, known, findings);
}

/** Rereads the drift states, because a concurrent scan or run may have notified or resolved the drift. */
async function findUnnotified(
  ports: Pick<Ports, 'table' | 'objects'>,
  scope: string,
  lines: readonly LineFinding[],
): Promise<LineFinding[]> {
  if (lines.every(({ news }) => news === undefined)) return [];
  const now = await readDriftStates(ports, scope);
  return lines.flatMap((line) => {
    const { drifted = [], notified = [] } = now.get(line.id) ?? {};
    const [current, sent] = [new Set(drifted.map(({ fingerprint }) => fingerprint)), new Set(notified)];
    const news = (line.news ?? []).filter((one) => !sent.has(one) && current.has(one));
    return news.length > 0 ? [{ ...line, news }] : [];
  });
}

/** Deletes the drift state of lines that are no longer in the plan. */
async function deleteRemovedLines(
  ports: Pick<Ports, 'table' | 'ids'>,
  scope: string,
  known: ReadonlyMap<string, DriftState>,
  { lines, startedAt }: Findings,
): Promise<void> {
  const current = new Set(lines.map(({ id }) => id));
  const removed = [...known.values()].filter(({ line, at }) => !current.has(line) && at <= startedAt);
  await inBatches(removed, (one) => deleteDriftState(ports, scope, one));
}

/** Marks the fingerprints that are still present as notified, even if a newer scan wrote the state. */
function markNotified(
  { news = [] }: LineFinding,
  before: DriftState | undefined,
): Omit<DriftState, 'line' | 'version'> | undefined {
  const current = new Set((before?.drifted ?? []).map(({ fingerprint }) => fingerprint));
  const notified = new Set(before?.notified);
  const more = news.filter((one) => current.has(one) && !notified.has(one));
  if (!before || more.length === 0) return undefined;
  const { line: _line, version: _version, ...state } = before;
  return { ...state, notified: [...(before.notified ?? []), ...more] };
}
