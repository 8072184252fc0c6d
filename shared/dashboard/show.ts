import { LockkeeperError, problemOf } from '../errors/error.ts';
import { hasDashboard } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import type { HostIssues, Issue, Repository } from '../ports/code-host.ts';
import { Again } from '../run/again.ts';
import { loadPolicy } from '../run/load-policy.ts';
import { claimMargin } from '../run/run-store.ts';
import type { ControlWorld } from '../run/world.ts';
import { renderDashboard } from '../surfaces/dashboard/dashboard.ts';
import { renderTurnedOff } from '../surfaces/dashboard/turned-off.ts';
import { all, equal, has, present } from '../table/condition.ts';
import { issueKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { findIssue, makeIssue } from './find-issue.ts';
import { gather } from './gather.ts';
import { type IssueItem, issueItemOf } from './issue-item.ts';
import { gatherSeconds, markDashboard } from './mark.ts';
import { markerVersion, versionOf } from './marker.ts';
import { closeTicks, readTicks } from './move-tick.ts';
import { expireNameless } from './nameless.ts';
import { mayWriteAt, written } from './pace.ts';
import { takeTicks } from './take-ticks.ts';
import { tellTickers } from './tell-tickers.ts';
import { isStanding } from './tick.ts';

/**
 * Updates a dirty dashboard issue: claims it, collects checkbox requests from its edit history, writes the body and clears the dirty flag if
 * nothing changed meanwhile.
 * A checkbox checked between the read and the write stays in the history, and its webhook triggers another update. A lost response is
 * harmless, because an up-to-date body is not rewritten.
 * @throws RetryLater if another writer has the claim or the rate limit applies.
 */
export async function showDashboard(world: ControlWorld, repositoryId: string): Promise<void> {
  const item = issueItemOf(await world.table.get(issueKey(repositoryId)));
  if (item?.dirty === undefined) return;
  const now = world.clock.now();
  const due = Math.max(mayWriteAt(item, now), item.writing === undefined ? 0 : item.writing + 2 * world.timing.skew);
  if (due > now) throw new Again('a dashboard update is in progress or has just finished', (due - now) / 1000, 'claimed');
  const claimed = await claim(world, item, now);
  try {
    const shown = await show(world, claimed);
    await finish(world, claimed, item.dirty, shown);
  } catch (error) {
    await free(world, claimed);
    throw error;
  }
}

/** Stops a stalled writer from overwriting a newer body. @throws RetryLater if the claim could expire during the write. */
function refuseLate({ clock, timing }: ControlWorld, { writing = 0 }: IssueItem): void {
  if (clock.now() + timing.httpTimeout > writing) throw new Again('the claim on the dashboard update is about to expire', 0);
}

/** Delay before checking an unattributed or unfinished request again. */
const namelessSeconds = 60;
/** How long a dashboard that was turned off polls for the end of a request, ms. Then it stays marked for the sweep. */
const longestTickPoll = 60 * 60_000;

type Shown = Partial<Pick<IssueItem, 'number' | 'looked' | 'problem' | 'wroteAt' | 'hour' | 'writes' | 'off'>> & {
  readonly comeBack?: 'soon' | 'with the sweep';
};

async function claim(world: ControlWorld, item: IssueItem, now: number): Promise<IssueItem> {
  const writing = now + world.timing.functionTimeout + claimMargin;
  const unmoved = item.version === undefined ? present : equal('version', item.version);
  // mutation-point: dashboard.claim
  const result = await write(world, issueKey(item.repository.id), (version) => ({ set: { writing, version } }), all(has('dirty'), unmoved));
  if (!result.won) throw new Again('another worker claimed the dashboard update', 1, 'claimed');
  return { ...item, writing, version: result.writeId };
}

async function show(world: ControlWorld, item: IssueItem): Promise<Shown> {
  const { issues } = world.codeHost;
  const repository = await world.codeHost.repository(item.repository);
  if (!issues || repository?.id !== item.repository.id) return {};
  const policy = await policyOrNone(world, repository);
  if (!policy) return {};
  const isOn = hasDashboard(policy);
  if (!isOn && (item.number === undefined || item.off !== undefined)) return {};
  try {
    const finding = { issues, repository, policy: policy.dashboard, known: item.number };
    const issue = isOn ? await findIssue(finding) : await issues.read(repository, item.number as number);
    const off = new Date(world.clock.now()).toISOString();
    if (!isOn && !issue) return { off };
    if (issue && (await isNewer(issues, repository, issue))) {
      world.log.warn('skipping the dashboard update: a newer Lockkeeper version wrote the issue', { repository: repository.id, issue: issue.number });
      return { number: issue.number };
    }
    const { ticks, looked } =
      isOn && issue
        ? await takeTicks(world, { issues, repository, issue, item })
        : { ticks: issue ? await readTicks(world.table, repository.id) : [], looked: undefined };
    const { ticks: standing, waits } = await expireNameless(world, ticks);
    // A disabled dashboard accepts no new requests but finishes the existing ones.
    const isOver = !isOn && !standing.some(isStanding);
    const body = isOver ? renderTurnedOff({ at: off, branch: repository.defaultBranch }) : renderDashboard(await gather(world, repository, policy, standing));
    refuseLate(world, item);
    const made = issue ? await rewrite(issues, repository, issue, { body, title: policy.dashboard.title }) : await makeIssue(finding, body);
    const number = issue?.number ?? (made as Issue).number;
    await tellTickers(world, { repository, number }, standing);
    await closeTicks(world, standing);
    const hasRecentTick = standing.some(({ at }) => world.clock.now() - Date.parse(at) < longestTickPoll);
    return {
      number,
      ...(looked === undefined ? {} : { looked }),
      ...(made ? written(item, world.clock.now()) : {}),
      ...(isOver ? { off } : {}),
      ...(waits || (!isOn && !isOver) ? { comeBack: waits || hasRecentTick ? 'soon' : 'with the sweep' } : {}),
    };
  } catch (error) {
    return cannotBeShown(world, item, error);
  }
}

/** Returns undefined if the policy is invalid. The run for the commit that fixes it marks the dashboard dirty again. */
async function policyOrNone(world: ControlWorld, repository: Repository): Promise<Policy | undefined> {
  try {
    const policy = await loadPolicy(world, repository);
    return policy;
  } catch (error) {
    const { code } = problemOf(error);
    if (code !== 'POLICY_INVALID') throw error;
    world.log.warn('skipping the dashboard update: lockkeeper.yaml is invalid', { repository: repository.id, code });
  }
  return undefined;
}

/** Whether a newer Lockkeeper version wrote the issue. Users can edit the marker, so only the App's own last edit is trusted. */
async function isNewer(issues: HostIssues, repository: Repository, { number, body }: Issue): Promise<boolean> {
  if (!isNewerBody(body)) return false;
  const edits = await issues.edits(repository, number);
  // Without an edit history, the body is the one that the App created.
  return edits.length === 0 || isNewerBody(edits.find((edit) => edit.by?.ours && edit.body !== null)?.body ?? '');
}

const isNewerBody = (body: string): boolean => (versionOf(body) ?? 0) > markerVersion;

/** Writes the body and title if they changed. If the issue was deleted, the retry creates a new one. */
async function rewrite(issues: HostIssues, repository: Repository, issue: Issue, wanted: { readonly body: string; readonly title: string }): Promise<boolean> {
  const change = { ...(issue.body === wanted.body ? {} : { body: wanted.body }), ...(issue.title === wanted.title ? {} : { title: wanted.title }) };
  if (Object.keys(change).length === 0) return false;
  if (await issues.write(repository, issue.number, change)) return true;
  throw new Again(`issue #${issue.number} no longer exists`, gatherSeconds);
}

/** Records ISSUES_OFF instead of failing. The next change tries again. */
function cannotBeShown(world: ControlWorld, item: IssueItem, error: unknown): Shown {
  const { code, message } = problemOf(error);
  if (!(error instanceof LockkeeperError) || code !== 'ISSUES_OFF') throw error;
  world.log.warn('cannot write the dashboard issue', { repository: item.repository.id, code, why: world.redactor.mask(message) });
  return { problem: { code, since: item.problem?.since ?? new Date(world.clock.now()).toISOString() } };
}

/**
 * Releases the claim and clears the dirty flag, or queues another update if more has changed. A writer that lost its claim may have
 * overwritten a newer body or created a duplicate issue, so it marks the dashboard dirty again.
 */
async function finish(world: ControlWorld, claimed: IssueItem, mark: string, { comeBack, ...shown }: Shown): Promise<void> {
  const key = issueKey(claimed.repository.id);
  const over = [...(shown.problem ? [] : ['problem']), ...(shown.off === undefined && shown.number !== undefined ? ['off'] : [])];
  const ours = equal('version', claimed.version as string);
  if (!comeBack) {
    const done = await write(
      world,
      key,
      (version) => ({ set: { ...shown, version }, remove: ['writing', 'dirty', 'status', 'since', ...over] }),
      // mutation-point: dashboard.clear-dirty
      all(equal('dirty', mark), ours),
    );
    if (done.won) return;
  }
  const freed = await write(world, key, (version) => ({ set: { ...shown, version }, remove: ['writing', ...over] }), ours);
  if (!freed.won) return lookAnew(world, claimed);
  if (comeBack === 'with the sweep') return;
  await world.queues.control({ format: 5, look: 'dashboard', group: claimed.repository.id }, comeBack ? namelessSeconds : gatherSeconds);
}

async function free(world: ControlWorld, claimed: IssueItem): Promise<void> {
  const freed = await write(world, issueKey(claimed.repository.id), { remove: ['writing'] }, equal('version', claimed.version as string));
  if (!freed.won) await lookAnew(world, claimed);
}

/** Forgets the issue number only if a duplicate may have been created. Otherwise the number is kept, since it works even if the label was removed. */
async function lookAnew(world: ControlWorld, { repository, number }: IssueItem): Promise<void> {
  if (number === undefined) await write(world, issueKey(repository.id), { remove: ['number'] }, present);
  await markDashboard(world, repository);
}
