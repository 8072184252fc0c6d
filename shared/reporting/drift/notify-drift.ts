import { problemOf } from '../../errors/error.ts';
import { leadingItems } from '../../json/leading-items.ts';
import { contextOfRun } from '../../model/run/complete-commands.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { renderDriftNotice, slackDriftNotice } from '../../render/drift-notice.ts';
import { driftNotice } from '../../render/notice.ts';
import { linkedMessage } from '../../render/slack/console-links.ts';
import { consolePage, inConsole } from '../../render/text/console-page.ts';
import type { Ports } from '../../runtime/ports.ts';
import { issueItemOf } from '../../store/dashboard/issue-item.ts';
import { blockIdOf, postOnce } from '../../store/runs/post-once.ts';
import type { Findings, LineFinding } from '../../store/scans/findings.ts';
import { issueKey } from '../../table/keys.ts';
import { aboutRun } from '../publish/announce.ts';
import { type PublishedEvent, queueNotification, wantsNotification } from '../publish/notification.ts';
import { postComment } from '../publish/outbox-comment.ts';
import { tryPublish } from '../publish/published.ts';

const purpose = 'drift';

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
  const event = driftEvent(ports, run, findings, newDrift);
  const published = await announce(ports, run, event);
  if (wantsNotification(ports, run, 'drift')) {
    const notice = driftNotice(findings, newDrift);
    await queueNotification(ports, run, { topic: 'drift', event, notice, once: identityOf(run, newDrift) });
  }
  const notified = await notifyUsers(ports, run, findings, newDrift);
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
  { repository, plan, environment, scope, commit }: Findings,
  newDrift: readonly LineFinding[],
): PublishedEvent {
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
  const detail = { ...about, ...(url !== undefined && { url }), lines };
  return { type: 'drift.found', detail };
}

async function announce(
  ports: Pick<Ports, 'bus' | 'log'>,
  run: Run,
  { type, detail }: PublishedEvent,
): Promise<boolean> {
  try {
    await ports.bus.publish(type, detail);
    return true;
  } catch (error) {
    ports.log.warn('could not publish the drift.found event', { run: run.id, code: problemOf(error).code });
    return false;
  }
}

/** Returns undefined if there is no Slack channel and no dashboard issue. */
async function notifyUsers(
  ports: Ports,
  run: Run,
  findings: Findings,
  newDrift: readonly LineFinding[],
): Promise<boolean | undefined> {
  const { chat } = ports;
  const channel = run.settings.slack?.channel;
  const at = { installation: ports.installation, plan: run.plan.path, planName: contextOfRun(run).planName };
  let sent = false;
  if (chat && channel !== undefined) {
    await tryPublish(ports, run, async () => {
      const blockId = blockIdOf(run, purpose);
      const page = consolePage(inConsole(ports, run.repository), run.id);
      const notice = linkedMessage(slackDriftNotice(blockId, findings, newDrift, at), page);
      await postOnce(ports, chat, run, purpose, channel, notice);
      sent = true;
    });
    return sent;
  }
  const issue = issueItemOf(await ports.table.get(issueKey(run.repository.id)))?.number;
  if (issue === undefined || !ports.codeHost.channels) return undefined;
  await postComment(ports, run.repository, issue, renderDriftNotice(findings, newDrift, at), run.id);
  return true;
}
