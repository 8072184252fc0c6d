import { topicOfRun } from '../../advice/reader.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { scanOf } from '../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import type { FailureNoticeSettings, ScanOutcome } from '../../model/scan/failure-streak.ts';
import { mainScope } from '../../plan/scope.ts';
import { failureNoticeSettings } from '../../policy/notify.ts';
import type { Ports } from '../../runtime/ports.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import type { Findings } from '../../store/scans/findings.ts';
import { readFindings } from '../../store/scans/store-findings.ts';
import { readScanSchedule } from '../../store/scans/update-schedule.ts';
import { countScan } from './notify-failing-scans.ts';

/** Counts a scan of the default branch as failed or not, however far it got. A cancelled one does not count. Idempotent. */
export async function countEndedScan(ports: Ports, run: Run, report: RunReport): Promise<void> {
  if (!scanOf(run) || run.scope !== mainScope || (!run.scan.watched && report.status !== 'failed')) return;
  const outcome = outcomeOf(await readFindings(ports, run), report);
  if (!outcome) return;
  const { id, repository, environment, plan, request } = run;
  const scan = {
    id,
    startedAt: request.startedAt,
    repository,
    environment,
    plan: plan.name,
    topic: topicOfRun(run),
  };
  await countScan(ports, scan, outcome, outcome.failures.length > 0 ? await settingsOf(ports, run) : undefined);
}

function outcomeOf(findings: Findings | undefined, { status, problem }: RunReport): ScanOutcome | undefined {
  const lines = new Map(findings?.lines.map((line) => [line.id, line]));
  const failures = [...lines.values()].flatMap(({ id, looked, failed }) =>
    looked === 'failed' && failed ? [{ line: id, problem: failed.problem }] : [],
  );
  if (failures.length === 0 && status === 'failed' && problem) return { failures: [{ problem }], skipped: () => true };
  if (!findings) return undefined;
  return {
    failures,
    skipped: (line) => (lines.has(line) ? lines.get(line)?.looked === 'busy' : findings.partial === true),
  };
}

/** An unreadable policy may be why the scan failed, so the schedule remembers what the last readable one said. */
async function settingsOf(ports: Ports, { repository, environment }: Run): Promise<FailureNoticeSettings | undefined> {
  try {
    return failureNoticeSettings(await loadPolicy(ports, repository), environment);
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    return (await readScanSchedule(ports, repository.id, environment))?.failureNotice;
  }
}
