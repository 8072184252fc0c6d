import { readerAt, topicOfRun } from '../../advice/reader.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { leadingItems } from '../../json/leading-items.ts';
import { type Effect, isWrite } from '../../model/approval/effect.ts';
import { findEffects } from '../../model/approval/plan-document.ts';
import type { RowCheckboxKind } from '../../model/dashboard/requested-changes.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import type { Remedy } from '../../render/drift-advice.ts';
import { type DriftNotice, renderDriftNotice, slackDriftNotice } from '../../render/drift-notice.ts';
import { driftNotice } from '../../render/notice.ts';
import type { Ports } from '../../runtime/ports.ts';
import { offeredChanges } from '../../store/dashboard/offered-checkboxes.ts';
import type { Row } from '../../store/dashboard/row.ts';
import { readRowsOfPlan } from '../../store/dashboard/row-store.ts';
import type { Findings, LineFinding } from '../../store/scans/findings.ts';
import { aboutRun, tryPublishEvent } from '../publish/notifications/announce.ts';
import { type PublishedEvent, queueNotification, wantsNotification } from '../publish/notifications/notification.ts';
import { findDashboardIssue, postScanMessage } from './scan-channel.ts';

/** The share of an event's 256 KB that the resources of all stacks may take. */
const maxStackBytes = 200 * 1024;

/**
 * Publishes a `drift.found` event, which consumers can deduplicate by the scan's id. Also notifies users in Slack or, without a channel, on
 * the dashboard issue.
 * @returns whether delivery succeeded. If not, the next scan reports the drift again.
 */
export async function notifyNewDrift(
  ports: Ports,
  run: Run,
  findings: Findings,
  newDrift: readonly LineFinding[],
): Promise<boolean> {
  const issue = await findDashboardIssue(ports, run.repository);
  const dashboardUrl = run.scan.onDashboard && issue?.url;
  const rows = dashboardUrl === undefined ? [] : await readRowsOfPlan(ports.table, findings);
  const reader = readerAt(ports, 'notification', { ...topicOfRun(run), branch: run.repository.defaultBranch });
  const at = { reader, dashboardUrl };
  const drift = { findings, lines: newDrift, remedies: await findRemedies(ports, newDrift, rows), at };
  const event = driftEvent(ports, run, drift);
  const published = await tryPublishEvent(ports, run.id, event);
  if (wantsNotification(ports, run, 'drift')) {
    const notice = driftNotice(drift);
    await queueNotification(ports, run, { topic: 'drift', event, notice, once: identityOf(run, newDrift) });
  }
  const notified = await postScanMessage(ports, {
    id: run.id,
    purpose: 'drift',
    scan: run,
    run: run.id,
    channel: run.settings.slack?.channel,
    issue: issue && { number: issue.number, ...definedFields({ url: dashboardUrl }) },
    slack: (blockId) => slackDriftNotice(blockId, drift),
    comment: () => renderDriftNotice(drift),
  });
  return notified ?? published;
}

/** The same in the next scan, which reports the drift again if Slack or the bus refused it. */
const identityOf = (run: Run, newDrift: readonly LineFinding[]): unknown[] => [
  runScope(run),
  ...newDrift.map(({ id, resources, news }) => {
    const isNew = new Set<string | undefined>(news);
    return [id, resources.filter((one) => isNew.has(one.fingerprint)).map((one) => [one.fingerprint, one.firstSeen])];
  }),
];

function driftEvent(
  ports: Pick<Ports, 'consoleUrl'>,
  run: Run,
  { findings, lines: newDrift, at }: DriftNotice,
): PublishedEvent {
  const { repository, plan, environment, scope, commit } = findings;
  const { id, owner, name } = repository;
  const stacks = newDrift.filter(({ stack }) => stack).length;
  const lines = newDrift.map((line) => {
    const news = new Set(line.news);
    const all = line.resources
      .filter(({ fingerprint }) => fingerprint !== undefined && news.has(fingerprint))
      .map(({ key, label, drifted, fingerprint }) => ({ key, label, drifted, fingerprint }));
    const resources = line.stack ? leadingItems(all, maxStackBytes / stacks) : all;
    return { line: line.id, resources, ...(resources.length < all.length && { more: all.length - resources.length }) };
  });
  const { url } = aboutRun(ports, run);
  const about = { id: run.id, run: run.id, repository: { id, owner, name }, plan, environment, scope, commit };
  const detail = { ...about, ...definedFields({ url, dashboardUrl: at.dashboardUrl }), lines };
  return { type: 'drift.found', detail };
}

/**
 * How each drifted resource can be reverted, by fingerprint: with the checkbox whose stored effects write it, or else with a command.
 * @param rows those of the scan's plan and environment, after the scan has updated them. Empty without a dashboard.
 */
async function findRemedies(
  { objects }: Pick<Ports, 'objects'>,
  lines: readonly LineFinding[],
  rows: readonly Row[],
): Promise<ReadonlyMap<string, Remedy>> {
  const checkboxes = new Map<string, RowCheckboxKind>();
  for (const row of rows.filter(({ line }) => line === undefined || lines.some(({ id }) => id === line)))
    for (const box of ['apply', 'repair'] as const) {
      const digest = offeredChanges(row, box)?.digest;
      for (const { id, effects } of digest === undefined ? [] : await findEffects(objects, digest))
        for (const effect of effects) checkboxes.set(keyOf(id, effect), box);
    }
  const remedies = new Map<string, Remedy>();
  for (const { id, resources } of lines)
    for (const { fingerprint, effect, stays } of resources)
      if (fingerprint && effect && isWrite(effect) && stays !== 'all')
        remedies.set(fingerprint, checkboxes.get(keyOf(id, effect)) ?? 'reconcile');
  return remedies;
}

const keyOf = (line: string, { address }: Effect): string => JSON.stringify([line, address]);
