/** `drift.notify_after_failures`: counts consecutive failed scans, and notifies users once per streak. */
import { readerAt, type Topic } from '../../advice/reader.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { type FailureNoticeSettings, nextStreaks, type ScanOutcome } from '../../model/scan/failure-streak.ts';
import type { Repository } from '../../ports/code-host.ts';
import {
  renderScanFailure,
  type ScanFailureNotice,
  scanFailureSummary,
  slackScanFailure,
} from '../../render/scan-failure-notice.ts';
import { consolePage, inConsole } from '../../render/text/console-page.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { updateFailingScans } from '../../store/scans/failing-scans.ts';
import { failingScansKey } from '../../table/keys.ts';
import { notificationOutboxKey } from '../../table/outbox-keys.ts';
import { eventIdOf, tryPublishEvent } from '../publish/notifications/announce.ts';
import { deferWith } from '../publish/outbox/outbox.ts';
import { findDashboardIssue, postScanMessage } from './scan-channel.ts';

/** A scan, or an attempt to start one. */
export interface AttemptedScan {
  /** The same when the step is repeated. */
  readonly id: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly repository: Repository;
  readonly environment: string;
  /** Absent if the failure concerns every plan. */
  readonly plan?: string;
  /** Has the id of the scan's run, if there is one. */
  readonly topic?: Topic;
}

/**
 * Counts a scan once, unless a newer one has been counted. A streak is marked as sent afterwards, so a crash repeats the notice with the
 * same id, and the next failure repeats one that Slack refused.
 * @param settings undefined if the scan had no failure, or the policy asks for no notice. Every streak of the scanned lines then ends.
 */
export async function countScan(
  ports: Ports,
  scan: AttemptedScan,
  outcome: ScanOutcome,
  settings: FailureNoticeSettings | undefined,
): Promise<void> {
  const { id, startedAt, repository, environment, plan } = scan;
  const key = failingScansKey(repository.id, environment, plan);
  const counted = await updateFailingScans(ports, key, (before) => {
    if (before && (before.scan === id || before.at > startedAt)) return undefined;
    const streaks = nextStreaks(before?.streaks ?? [], settings ? outcome : { ...outcome, failures: [] }, startedAt);
    return streaks.length > 0 || before?.streaks.length ? { scan: id, at: startedAt, streaks } : undefined;
  });
  if (!settings || counted?.scan !== id) return;
  const due = outcome.failures.flatMap(({ line, problem }) =>
    counted.streaks
      .filter((streak) => streak.line === line && streak.times >= settings.after && !streak.sent)
      .map((streak) => ({ ...streak, problem: maskProblem(ports, problem) })),
  );
  if (due.length === 0 || !(await notify(ports, scan, due, settings))) return;
  await updateFailingScans(ports, key, (before) => {
    const streaks = before?.streaks.map((streak) =>
      due.some(({ line, since }) => line === streak.line && since === streak.since)
        ? { ...streak, sent: true as const }
        : streak,
    );
    return before && streaks && { ...before, streaks };
  });
}

const maxListed = 200;

/** Returns whether delivery succeeded. The notice has the id of its streaks, so each channel gets it once, even if a later scan repeats it. */
async function notify(
  ports: Ports,
  { id, repository, environment, plan, topic }: AttemptedScan,
  failures: ScanFailureNotice['failures'],
  { channel, hasReceivers }: FailureNoticeSettings,
): Promise<boolean> {
  const run = topic?.run;
  const issue = await findDashboardIssue(ports, repository);
  const reader = readerAt(ports, 'notification', { ...topic, environment, branch: repository.defaultBranch });
  const type = 'scan.failed';
  const streaks = failures.flatMap(({ line = '', since }) => [line, since]);
  const eventId = eventIdOf(type, [repository.id, environment, plan ?? '', ...streaks]);
  const notice = { id: eventId, repository, environment, plan, failures, reader, dashboardUrl: issue?.url };
  const url = consolePage(inConsole(ports, repository), run)?.url;
  const about = {
    repository: { id: repository.id, owner: repository.owner, name: repository.name },
    environment,
    ...definedFields({ plan, run, url, dashboardUrl: issue?.url }),
  };
  const listed = failures
    .slice(0, maxListed)
    .map(({ line, times, since, problem }) => definedFields({ line, code: problem.code, times, since }));
  const truncated = listed.length < failures.length && { truncated: true };
  const detail = { id: eventId, ...about, failures: listed, ...truncated };
  const published = await tryPublishEvent(ports, id, { type, detail });
  if (hasReceivers && ports.receivers) {
    const item = {
      type: 'notification' as const,
      topic: 'drift',
      repository,
      environment,
      ...definedFields({ run }),
      eventType: type,
      detail: JSON.stringify({ ...detail, url: url ?? ports.jobUrl }),
      notice: scanFailureSummary(notice),
    };
    await deferWith(ports, notificationOutboxKey(repository.id, detail.id), undefined, item, true);
  }
  const posted = await postScanMessage(ports, {
    id: eventId,
    purpose: 'failing-scans',
    scan: { id, round: 1, repository },
    run,
    channel,
    issue,
    slack: (blockId) => slackScanFailure(blockId, notice),
    comment: () => renderScanFailure(notice),
  });
  return posted ?? published;
}
