import { createHash } from 'node:crypto';
import type * as z from 'zod/mini';
import { answerIn } from '../../events/answer-in.ts';
import { isRetry, pruneIn, saidIn } from '../../events/comment-in.ts';
import {
  type Around,
  checkRunPayload,
  checkSuitePayload,
  deploymentStatusPayload,
  issueCommentPayload,
  issuesPayload,
  mergeGroupPayload,
  pullRequestPayload,
  pushPayload,
} from '../../events/github.ts';
import type { Intake, IntakeOf } from '../../events/intake.ts';
import { pressedOf } from '../../events/pressed.ts';
import { wishIn } from '../../events/wish-in.ts';
import { versionOf } from '../../shared/dashboard/marker.ts';

type Recorded = 'kind' | 'id' | 'source' | 'deliveryId' | 'receivedAt' | 'status' | 'since' | 'writeId' | 'ttl';
type Happened<One> = One extends Intake ? Omit<One, Recorded> : never;
/** An inbound event without the fields added when it is stored. */
export type Happening = Happened<Intake>;
type HappeningOf<Event extends Intake['event']> = Happened<IntakeOf<Event>>;

/** `nothing` means the event requires no action. Undefined means the payload is malformed. */
export type Reading = Happening | 'nothing' | undefined;

interface Handled {
  /** Actions to handle. Absent for events that have no action. */
  readonly actions?: readonly string[];
  readonly read: (payload: unknown) => Reading;
}

const reads =
  <T>(shape: z.ZodMiniType<T>, happening: (payload: T) => Happening | 'nothing') =>
  (payload: unknown): Reading => {
    const read = shape.safeParse(payload);
    return read.success ? happening(read.data) : undefined;
  };

/** All other events and actions are acknowledged and ignored. */
const handled: ReadonlyMap<string, Handled> = new Map<string, Handled>([
  ['pull_request', { actions: ['opened', 'reopened', 'synchronize', 'closed', 'edited'], read: reads(pullRequestPayload, ofPullRequest) }],
  ['deployment_status', { actions: ['created'], read: reads(deploymentStatusPayload, ofDeployment) }],
  ['push', { read: reads(pushPayload, ofPush) }],
  ['check_run', { actions: ['rerequested', 'requested_action'], read: reads(checkRunPayload, ofCheckRun) }],
  ['check_suite', { actions: ['rerequested'], read: reads(checkSuitePayload, ofCheckSuite) }],
  ['issue_comment', { actions: ['created'], read: reads(issueCommentPayload, ofComment) }],
  ['issues', { actions: ['edited', 'closed', 'deleted', 'transferred', 'unlabeled'], read: reads(issuesPayload, ofIssue) }],
  ['merge_group', { actions: ['checks_requested'], read: reads(mergeGroupPayload, ofMergeGroup) }],
]);

export const startingEvents: readonly string[] = [...handled.keys()];

export function readEvent(event: string, payload: Readonly<Record<string, unknown>>): Reading {
  const known = handled.get(event);
  if (!known || (known.actions && !known.actions.some((one) => one === payload['action']))) return 'nothing';
  return known.read(payload);
}

/** Derived from the delivery id, so a redelivery gets the same event id (P6). */
export const intakeIdOf = (deliveryId: string): string => createHash('sha256').update(`github:${deliveryId}`).digest('hex').slice(0, 32);

function ofPullRequest(payload: z.infer<typeof pullRequestPayload>): HappeningOf<'pull_request'> | 'nothing' {
  const { action, pull_request: pull, changes, ...around } = payload;
  const { number, head, base } = pull;
  const fork = head.repo === null || head.repo.id !== base.repo.id;
  const what = { event: 'pull_request', ...whereAndWho(around), pullRequest: { number, headSha: head.sha, headBranch: head.ref, fork } } as const;
  if (action !== 'edited') return { format: 1, ...what, action };
  // A change of base branch is the only edit that affects what a merge would do.
  return changes?.base === undefined ? 'nothing' : { format: 6, ...what, action };
}

function ofDeployment(payload: z.infer<typeof deploymentStatusPayload>): HappeningOf<'deployment_status'> {
  const { action, deployment, deployment_status: status } = payload;
  const targetUrl = addressOf(status.target_url);
  const happened = { sha: deployment.sha, environment: deployment.environment, state: status.state, ...(targetUrl === undefined ? {} : { targetUrl }) };
  return { format: 1, event: 'deployment_status', action, ...whereAndWho(payload), deployment: happened };
}

/**
 * Ignores tags, deleted branches and non-default branches. Trusting the payload to skip an event is safe. The controller confirms the default
 * branch with GitHub before acting.
 */
function ofPush({ ref, after, deleted, ...around }: z.infer<typeof pushPayload>): HappeningOf<'push'> | 'nothing' {
  const branch = /^refs\/heads\/(.+)$/.exec(ref)?.[1];
  if (branch === undefined || deleted || branch !== around.repository.default_branch) return 'nothing';
  return { format: 2, event: 'push', ...whereAndWho(around), push: { branch, sha: after } };
}

function ofMergeGroup({ action, merge_group: group, ...around }: z.infer<typeof mergeGroupPayload>): HappeningOf<'merge_group'> {
  const branch = group.head_ref.replace(/^refs\/heads\/(?=.)/, '');
  return { format: 8, event: 'merge_group', action, ...whereAndWho(around), mergeGroup: { branch, sha: group.head_sha } };
}

function ofCheckRun({ action, check_run, requested_action, ...around }: z.infer<typeof checkRunPayload>): HappeningOf<'check_run'> | 'nothing' {
  const { id, head_sha: sha, external_id: externalId } = check_run;
  if (!externalId) return 'nothing';
  const where = { event: 'check_run', action, ...whereAndWho(around) } as const;
  if (action === 'rerequested') return { format: 2, ...where, check: { sha, externalId } };
  const pressed = pressedOf(requested_action?.identifier ?? '');
  return pressed === undefined ? 'nothing' : { format: 4, ...where, check: { sha, externalId, id, pressed } };
}

function ofCheckSuite({ action, check_suite: suite, ...around }: z.infer<typeof checkSuitePayload>): HappeningOf<'check_suite'> {
  return { format: 2, event: 'check_suite', action, ...whereAndWho(around), suite: { sha: suite.head_sha } };
}

function ofComment({ action, issue, comment, ...around }: z.infer<typeof issueCommentPayload>): HappeningOf<'issue_comment'> | 'nothing' {
  const onPullRequest = issue.pull_request !== undefined && issue.pull_request !== null;
  if (!onPullRequest || around.sender.type === 'Bot') return 'nothing';
  const where = { event: 'issue_comment', action, ...whereAndWho(around) } as const;
  const open = issue.state === 'open';
  const at = { pullRequest: issue.number, id: comment.id };
  if (isRetry(comment.body)) return !open ? 'nothing' : { format: 2, ...where, comment: at };
  const prune = pruneIn(comment.body);
  if (prune) return !open ? 'nothing' : { format: 3, ...where, comment: { ...at, prune } };
  // Closed pull requests accept decisions, because a merge commit is approved on its merged pull request.
  const answered = answerIn(comment.body);
  if (answered) return { format: 4, ...where, comment: { ...at, answered } };
  const wished = wishIn(comment.body);
  if (wished) return { format: 5, ...where, comment: { ...at, wished } };
  const said = saidIn(comment.body);
  // Cleanup after closing may wait for a manual step, so `confirm` also works on a closed pull request.
  return said && (open || said.verb === 'confirm') ? { format: 3, ...where, comment: { ...at, said } } : 'nothing';
}

/**
 * Recognizes the dashboard: an issue opened by an app whose current or previous body starts with the root marker. Ignores that app's own
 * edits. The body is not stored, because GitHub's edit history shows who selected each checkbox.
 */
function ofIssue({ action, issue, changes, ...around }: z.infer<typeof issuesPayload>): HappeningOf<'issues'> | 'nothing' {
  const bodies = [issue.body, changes?.body?.from];
  const isDashboard = issue.user?.type === 'Bot' && bodies.some((body) => typeof body === 'string' && versionOf(body) !== undefined);
  if (!isDashboard || around.sender.login === issue.user?.login) return 'nothing';
  return { format: 7, event: 'issues', action, ...whereAndWho(around), issue: { number: issue.number } };
}

function whereAndWho({ repository, sender }: Around): Pick<Happening, 'repository' | 'sender'> {
  return {
    repository: { id: String(repository.id), owner: repository.owner.login, name: repository.name, defaultBranch: repository.default_branch },
    sender: { login: sender.login, type: sender.type },
  };
}

/** Keeps only the origin and path, because the query, fragment and user info can contain tokens. */
function addressOf(url: string | null | undefined): string | undefined {
  const parsed = url ? URL.parse(url) : null;
  if (parsed?.protocol !== 'https:' && parsed?.protocol !== 'http:') return undefined;
  const address = `${parsed.origin}${parsed.pathname}`;
  return address.length <= 2048 ? address : undefined;
}
