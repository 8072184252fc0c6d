import { dashboardMessage } from '../../../events/control/control-codec.ts';
import { failedRequest } from '../../errors/details.ts';
import { LockkeeperError, problemOf, RetryLater } from '../../errors/error.ts';
import { markerVersion, parseDashboardVersion } from '../../model/dashboard/marker.ts';
import { waitKinds } from '../../model/run/status/environment-status.ts';
import { hasDashboard } from '../../policy/policy.ts';
import type { HostIssues, Issue, Repository } from '../../ports/code-host.ts';
import { all, equal, has, present } from '../../ports/table.ts';
import { renderDashboard, renderDisabledDashboard } from '../../render/dashboard/dashboard.ts';
import type { DashboardData } from '../../render/dashboard/dashboard-data.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { isActiveRequest } from '../../store/dashboard/dashboard-request.ts';
import {
  type DashboardPorts,
  debounceSeconds,
  type IssueItem,
  issueItemOf,
  markDashboardDirty,
} from '../../store/dashboard/issue-item.ts';
import { closeDashboardRequests, readDashboardRequests } from '../../store/dashboard/request-store.ts';
import { policyIfValid } from '../../store/repositories/load-policy.ts';
import { claimMargin } from '../../store/runs/run-store.ts';
import { issueKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { isoNow } from '../../time/timestamps.ts';
import { republishForMs } from '../publish/outbox/outbox.ts';
import { collectDashboardRequests, expireUnattributed } from './collect-requests.ts';
import { createDashboardIssue, findIssue } from './find-issue.ts';
import { loadDashboard } from './load-dashboard.ts';
import { notifyRequesters } from './notify-requesters.ts';
import { countIssueWrite, nextWriteAt } from './rate-limit.ts';

/**
 * Updates a dirty dashboard issue: claims it, collects checkbox requests from its edit history, writes the body and clears the dirty flag if
 * nothing changed meanwhile.
 * A checkbox checked between the read and the write stays in the history, and its webhook triggers another update. A lost response is
 * harmless, because an up-to-date body is not rewritten.
 * @throws RetryLater if another writer has the claim or the rate limit applies.
 */
export async function updateDashboardIssue(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'installation' | 'objects' | 'redactor'>,
  repositoryId: string,
): Promise<void> {
  const item = issueItemOf(await ports.table.get(issueKey(repositoryId)));
  if (item?.dirty === undefined) return markIfOutOfDate(ports, item);
  const now = ports.clock.now();
  const due = Math.max(nextWriteAt(item, now), item.writing === undefined ? 0 : item.writing + 2 * ports.timing.skew);
  if (due > now)
    throw new RetryLater('a dashboard update is in progress or has just finished', (due - now) / 1000, 'claimed');
  const claimed = await claim(ports, item, now);
  try {
    const shown = await publish(ports, claimed);
    await finish(ports, claimed, item.dirty, shown);
  } catch (error) {
    await releaseClaim(ports, claimed);
    throw error;
  }
}

/** Stops a stalled writer from overwriting a newer body. @throws RetryLater if the claim could expire during the write. */
function assertClaimValid({ clock, timing }: Pick<Ports, 'clock' | 'timing'>, { writing = 0 }: IssueItem): void {
  if (clock.now() + timing.httpTimeout > writing)
    throw new RetryLater('the claim on the dashboard update is about to expire', 0);
}

/** Delay before checking an unattributed or unfinished request again. */
const pollSeconds = 60;
/** How long a dashboard that was turned off polls for the end of a request, ms. Then it stays marked for the sweep. */
const maxRequestPollMs = 60 * 60_000;

type UpdateResult = Partial<
  Pick<IssueItem, 'number' | 'looked' | 'problem' | 'wroteAt' | 'hour' | 'writes' | 'off'>
> & { readonly retry?: 'soon' | 'sweep'; readonly outOfDateAt?: string | undefined };

async function claim(ports: Pick<Ports, 'table' | 'ids' | 'timing'>, item: IssueItem, now: number): Promise<IssueItem> {
  const writing = now + ports.timing.functionTimeout + claimMargin;
  const unmoved = item.version === undefined ? present : equal('version', item.version);
  // mutation-point: dashboard.claim
  const result = await write(
    ports,
    issueKey(item.repository.id),
    (version) => ({ set: { writing, version } }),
    all(has('dirty'), unmoved),
  );
  if (!result.won) throw new RetryLater('another worker claimed the dashboard update', 1, 'claimed');
  return { ...item, writing, version: result.writeId };
}

async function publish(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'installation' | 'objects' | 'redactor'>,
  item: IssueItem,
): Promise<UpdateResult> {
  const { issues } = ports.codeHost;
  const repository = await ports.codeHost.repository(item.repository);
  if (!issues) return {};
  if (repository?.id !== item.repository.id) return whileAccessIsLost(ports, item);
  const policy = await policyIfValid(ports, repository);
  if (!policy) {
    // The run for the commit that fixes the policy marks the dashboard dirty again.
    const fields = { repository: repository.id, code: 'POLICY_INVALID' };
    ports.log.warn('skipping the dashboard update: lockkeeper.yaml is invalid', fields);
    return {};
  }
  const isOn = hasDashboard(policy);
  if (!isOn && (item.number === undefined || item.off !== undefined)) return {};
  try {
    const finding = { issues, repository, policy: policy.dashboard, known: item.number };
    const issue = isOn ? await findIssue(finding) : await issues.read(repository, item.number as number);
    const off = isoNow(ports.clock);
    if (!isOn && !issue) return { off };
    if (issue && (await isNewer(issues, repository, issue))) {
      const message = 'skipping the dashboard update: a newer Lockkeeper version wrote the issue';
      ports.log.warn(message, { repository: repository.id, issue: issue.number });
      return { number: issue.number };
    }
    const { requests, looked } =
      isOn && issue
        ? await collectDashboardRequests(ports, { issues, repository, issue, item })
        : { requests: issue ? await readDashboardRequests(ports.table, repository.id) : [], looked: undefined };
    const { requests: current, waits } = await expireUnattributed(ports, requests);
    // A disabled dashboard accepts no new requests but finishes the existing ones.
    const isOver = !isOn && !current.some(isActiveRequest);
    const shown = isOver ? undefined : await loadDashboard(ports, repository, policy, current);
    const body = shown
      ? renderDashboard(shown)
      : renderDisabledDashboard({ at: off, branch: repository.defaultBranch, installation: ports.installation });
    assertClaimValid(ports, item);
    const savedIssue = issue
      ? await rewrite(issues, repository, issue, { body, title: policy.dashboard.title })
      : await createDashboardIssue(finding, body);
    const number = issue?.number ?? (savedIssue as Issue).number;
    await notifyRequesters(ports, { repository, number }, current);
    await closeDashboardRequests(ports, current);
    const hasRecentRequest = current.some(({ at }) => ports.clock.now() - Date.parse(at) < maxRequestPollMs);
    return {
      number,
      ...(looked === undefined ? {} : { looked }),
      ...(savedIssue ? countIssueWrite(item, ports.clock.now()) : {}),
      ...(shown ? { outOfDateAt: outOfDateAt(shown, ports.clock) } : { off }),
      ...(waits || (!isOn && !isOver) ? { retry: waits || hasRecentRequest ? 'soon' : 'sweep' } : {}),
    };
  } catch (error) {
    return handleIssuesDisabled(ports, item, error);
  }
}

/** Whether a newer Lockkeeper version wrote the issue. Users can edit the marker, so only the App's own last edit is trusted. */
async function isNewer(issues: HostIssues, repository: Repository, { number, body }: Issue): Promise<boolean> {
  if (!isNewerBody(body)) return false;
  const edits = await issues.edits(repository, number);
  // Without an edit history, the body is the one that the App created.
  return edits.length === 0 || isNewerBody(edits.find((edit) => edit.by?.ours && edit.body !== null)?.body ?? '');
}

const isNewerBody = (body: string): boolean => (parseDashboardVersion(body) ?? 0) > markerVersion;

/** Writes the body and title if they changed. If the issue was deleted, the retry creates a new one. */
async function rewrite(
  issues: HostIssues,
  repository: Repository,
  issue: Issue,
  wanted: { readonly body: string; readonly title: string },
): Promise<boolean> {
  const change = {
    ...(issue.body === wanted.body ? {} : { body: wanted.body }),
    ...(issue.title === wanted.title ? {} : { title: wanted.title }),
  };
  if (Object.keys(change).length === 0) return false;
  if (await issues.write(repository, issue.number, change)) return true;
  throw new RetryLater(`issue #${issue.number} no longer exists`, debounceSeconds);
}

/** Access may return, so the issue stays marked for the sweep. */
const whileAccessIsLost = ({ clock }: Pick<Ports, 'clock'>, { since }: IssueItem): UpdateResult =>
  since !== undefined && clock.now() - Date.parse(since) <= republishForMs ? { retry: 'sweep' } : {};

/** Records ISSUES_OFF instead of failing. If issues are turned off, only the next change tries again. */
function handleIssuesDisabled(
  ports: Pick<Ports, 'redactor' | 'clock' | 'log'>,
  item: IssueItem,
  error: unknown,
): UpdateResult {
  const { code, message } = problemOf(error);
  if (!(error instanceof LockkeeperError) || code !== 'ISSUES_OFF') throw error;
  const warning = 'cannot write the dashboard issue';
  ports.log.warn(warning, { repository: item.repository.id, code, why: ports.redactor.mask(message) });
  const problem = { code, since: item.problem?.since ?? isoNow(ports.clock) };
  return { problem, ...(failedRequest(error).status === 403 && whileAccessIsLost(ports, item)) };
}

/**
 * Releases the claim and clears the dirty flag, or queues another update if more has changed. A writer that lost its claim may have
 * overwritten a newer body or created a duplicate issue, so it marks the dashboard dirty again.
 */
async function finish(
  ports: BasePorts,
  claimed: IssueItem,
  mark: string,
  { retry, outOfDateAt: since, ...shown }: UpdateResult,
): Promise<void> {
  const key = issueKey(claimed.repository.id);
  const over = [
    ...(shown.problem ? [] : ['problem']),
    ...(shown.off === undefined && shown.number !== undefined ? ['off'] : []),
  ];
  const ours = equal('version', claimed.version as string);
  if (!retry) {
    const [later, unlisted] = since === undefined ? [{}, ['status', 'since']] : [{ since }, []];
    const done = await write(
      ports,
      key,
      (version) => ({ set: { ...shown, ...later, version }, remove: ['writing', 'dirty', ...unlisted, ...over] }),
      // mutation-point: dashboard.clear-dirty
      all(equal('dirty', mark), ours),
    );
    if (done.won) return;
  }
  const freed = await write(
    ports,
    key,
    (version) => ({ set: { ...shown, version }, remove: ['writing', ...over] }),
    ours,
  );
  if (!freed.won) return recoverFromLostClaim(ports, claimed);
  if (retry === 'sweep') return;
  await ports.queues.control(dashboardMessage(claimed.repository.id), retry ? pollSeconds : debounceSeconds);
}

async function releaseClaim(ports: BasePorts, claimed: IssueItem): Promise<void> {
  const freed = await write(
    ports,
    issueKey(claimed.repository.id),
    { remove: ['writing'] },
    equal('version', claimed.version as string),
  );
  if (!freed.won) await recoverFromLostClaim(ports, claimed);
}

/** Forgets the issue number only if a duplicate may have been created. Otherwise the number is kept, since it works even if the label was removed. */
async function recoverFromLostClaim(ports: BasePorts, { repository, number }: IssueItem): Promise<void> {
  if (number === undefined) await write(ports, issueKey(repository.id), { remove: ['number'] }, present);
  await markDashboardDirty(ports, repository);
}

/**
 * When the dashboard goes out of date without a write, as when a freeze ends. Until then it stays in the sweep's index.
 * A run that is shown as running may move on at any moment, or may have just done so.
 */
function outOfDateAt({ environments = [] }: DashboardData, clock: DashboardPorts['clock']): string | undefined {
  const waits = environments.flatMap(({ holds, next }) => [...holds, ...next.flatMap((run) => run.waits)]);
  if (waits.some(({ reason }) => waitKinds[reason] === 'running')) return isoNow(clock);
  // mutation-point: dashboard.out-of-date
  return waits.flatMap(({ until }) => until ?? []).sort()[0];
}

async function markIfOutOfDate(ports: DashboardPorts, item: IssueItem | undefined): Promise<void> {
  if (item?.since !== undefined && item.since <= isoNow(ports.clock)) await markDashboardDirty(ports, item.repository);
}
