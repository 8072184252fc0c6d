/** The event `run.settled`, and which of a run's endings are notifications. */

import { definedFields } from '../../../json/defined-fields.ts';
import type { NotifyTopic } from '../../../model/config/notify.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import { appliesPlan, hasPurpose } from '../../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { type Run, runScope } from '../../../model/run/run.ts';
import { receiversOf } from '../../../policy/notify.ts';
import { runNotice, waitNotice } from '../../../render/notice.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { writtenByLine } from '../../../store/ledger/written-by.ts';
import { withInstallationName } from '../outbox/published.ts';
import { aboutRun, eventIdOf, tryPublishEvent } from './announce.ts';
import { type PublishedEvent, queueNotification, wantsNotification } from './notification.ts';
import { loadNotifyPolicy } from './notify-policy.ts';

function settledEvent(ports: Pick<Ports, 'consoleUrl'>, run: Run, report: RunReport): PublishedEvent {
  const { kind, status, selection } = report;
  const type = 'run.settled';
  const id = eventIdOf(type, [run.id, run.round, status]);
  const detail = { id, ...aboutRun(ports, run), kind, status, ...(selection && { only: selection.only }) };
  return { type, detail };
}

/** The event is informational, so bus errors are only logged. */
export async function announceRunEnd(ports: Ports, run: Run, report: RunReport): Promise<void> {
  await tryPublishEvent(ports, run.id, settledEvent(ports, run, report));
}

export async function notifyRunEnd(ports: Ports, run: Run, ended: RunReport): Promise<void> {
  const topic = isRelease(run, ended) ? 'released' : isFailure(ports, run, ended) ? 'failed' : undefined;
  if (topic === undefined || !(await hasReceivers(ports, run, ended, topic))) return;
  const isCancelled = ended.status === 'cancelled';
  const report = topic === 'released' || isCancelled ? await withEarlierWrites(ports, run, ended) : ended;
  // A run that changed nothing, such as a repeated CI job, is no news.
  if (topic === 'released' && !hasChanged(report)) return;
  if (isCancelled && !mayHaveChanged(report)) return;
  // A destroy that failed is repeated in later rounds, and then every night.
  const subject = report.kind === 'destroy' && run.pullRequest !== undefined ? [runScope(run), run.commit] : run.id;
  const notice = runNotice(withInstallationName(ports, run, ports.redactor.maskJson(report)), run.request.triggeredBy);
  await queueNotification(ports, run, {
    topic,
    event: settledEvent(ports, run, report),
    notice,
    once: [topic, subject],
  });
}

/** A repair or verification releases no commit. */
function isRelease(run: Run, { kind, status }: RunReport): boolean {
  const { releasesCommit, recordsHistory } = traitsOf(run);
  const releases = (releasesCommit && recordsHistory) || hasPurpose(run, 'rollback');
  return releases && appliesPlan(kind) && status === 'complete';
}

const hasChanged = ({ lines, done = [] }: RunReport): boolean =>
  done.length > 0 || lines.some(({ status, earlier }) => status === 'applied' || earlier);

/** Also counts removals, and lines that were stopped in the middle. */
const mayHaveChanged = (report: RunReport): boolean =>
  hasChanged(report) ||
  report.stays !== undefined ||
  report.lines.some(
    ({ status, problem }) =>
      ['failed', 'rollback_failed', 'destroyed', 'destroy_failed'].includes(status) ||
      problem?.code === 'COMMAND_INTERRUPTED',
  );

/** A line whose worker crashed after its write reads as unchanged on the next attempt, so the run's writes are read from the ledger. */
async function withEarlierWrites({ table }: Pick<Ports, 'table'>, run: Run, report: RunReport): Promise<RunReport> {
  if (hasChanged(report)) return report;
  const written = writtenByLine(run.id, await readLedger(table, runScope(run)));
  return {
    ...report,
    lines: report.lines.map((line) => ({ ...line, ...definedFields({ earlier: written.get(line.id) }) })),
  };
}

/** Errors that only refuse a command. Its user sees them, so they are not notified as failures. */
const refusals: readonly string[] = ['LOCK_HELD', 'ENV_NOT_APPROVED', 'PROMOTION_PENDING', 'USAGE'];

function isFailure(ports: Ports, run: Run, report: RunReport): boolean {
  const { status, problem } = report;
  if (traitsOf(run).onlyReads || refusals.includes(problem?.code ?? '')) return false;
  // A cancelled run may have written in an earlier round. The caller checks the ledger, which is worth a read only if there are receivers.
  if (status === 'cancelled') return mayHaveChanged(report) || wantsNotification(ports, run, 'failed');
  return status === 'failed' || status === 'fenced-out' || ranOutOfTime(report);
}

/** The run expired while it waited for a deployment or a manual step, not for approval. */
export const ranOutOfTime = ({ status, problem }: RunReport): boolean =>
  status === 'expired' && problem?.code === 'EXPIRED';

/** Only a prepared apply has the topics in its settings, so other runs read the policy. True if that fails: the outbox reads it again. */
async function hasReceivers(ports: Ports, run: Run, report: RunReport, topic: NotifyTopic): Promise<boolean> {
  if (wantsNotification(ports, run, topic)) return true;
  const isPrepared = appliesPlan(report.kind) && (report.lines.length > 0 || topic === 'released');
  if (!ports.receivers || isPrepared) return false;
  return loadNotifyPolicy(ports, run.repository).then(
    (policy) => receiversOf(policy, run.environment, topic).length > 0,
    () => true,
  );
}

const manualStep = { topic: 'approval', reason: 'manual-step' } as const;
const interruptedCommand = { topic: 'failed', reason: 'interrupted-command' } as const;

/**
 * The notification `run.waiting`: a run has stopped until a person acts.
 * Sends each step once for a commit, however many rounds or repeated jobs wait for it.
 */
export async function notifyWaits(ports: Ports, run: Run, report: RunReport, lines: readonly RunLine[]): Promise<void> {
  for (const line of report.lines.filter(({ status, manual }) => status === 'waiting' && manual)) {
    const { topic, reason } = line.problem?.code === 'COMMAND_INTERRUPTED' ? interruptedCommand : manualStep;
    if (!(await hasReceivers(ports, run, report, topic))) continue;
    const type = 'run.waiting';
    const step = lines.find(({ spec }) => spec.id === line.id)?.result?.manual?.shown;
    const id = eventIdOf(type, [runScope(run), run.commit, line.id, JSON.stringify(step ?? null)]);
    const detail = { id, ...aboutRun(ports, run), line: line.id, reason };
    const shown = { ...ports.redactor.maskJson(report), ...definedFields({ installation: ports.installation }) };
    const notice = waitNotice(shown, line.id, run.request.triggeredBy);
    await queueNotification(ports, run, { topic, event: { type, detail }, notice });
  }
}
