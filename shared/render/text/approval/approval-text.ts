/** Approval wording shared by all renderers. These functions return plain text, which the caller must escape. */

import type { Reader } from '../../../advice/reader.ts';
import type { Advice, Step } from '../../../errors/advice.ts';
import type { CiReport } from '../../../model/approval/decision.ts';
import { type ChangedValues, type PlanDifference, resourceOf } from '../../../model/approval/differences.ts';
import type { Freeze } from '../../../model/approval/freeze.ts';
import { type ApprovalChannel, allowsChannel } from '../../../model/config/policy.ts';
import { modeOf } from '../../../model/run/mode.ts';
import type { PlanStale, ReportedApprovalRequest, ReportedDecision, RunReport } from '../../../model/run/report.ts';
import { type AskedApprovals, candidatesOf, stillNeeded } from '../../../model/run/status/possible-approvers.ts';
import { capitalize } from '../../../text/quoted.ts';
import { formatUtc } from '../labels.ts';
import type { ShownReport } from '../shown-report.ts';
import { shownValueText } from '../shown-value.ts';
import { hotfixTexts } from './hotfix-text.ts';
import { placeText } from './review-text.ts';

export const shortDigest = (digest: string): string => digest.slice(0, 12);

export function approversText(request: ReportedApprovalRequest): string {
  const { approvers, barred, allowSelf, channels, unreleased } = request;
  if (approvers?.length === 0) return 'none configured in lockkeeper.yaml';
  const candidates = candidatesOf(request);
  const people = candidates ? candidates.join(', ') || 'nobody' : 'repository maintainers and admins';
  const others = barred
    ? exceptText(candidates, barred)
    : ', except the commit author and the user who started the run';
  const perChange = unreleased?.changeAuthors.length
    ? '. The newest commit and each plan change need approval from others than their authors. Whoever started the release counts as an author'
    : '';
  const who = allowSelf ? people : `${people}${barred || !perChange ? others : ''}${perChange}`;
  return channels ? `${who}; allowed channels: ${channels.join(', ') || 'none'}` : who;
}

/** For example `, except ada`. Empty for a list of only names, which leaves those people out. */
export function exceptText(candidates: readonly string[] | undefined, barred: readonly string[] = []): string {
  const isOpenList = candidates?.some((name) => name.startsWith('team ')) ?? true;
  return isOpenList && barred.length > 0 ? `, except ${barred.join(', ')}` : '';
}

/** Whether to offer a channel's buttons or instructions. */
export const offersChannel = (
  { approvalRequest }: Pick<RunReport, 'approvalRequest'>,
  channel: ApprovalChannel,
): boolean => !needsNobody({ approvalRequest }) && allowsChannel(approvalRequest?.channels, channel);

/** Whether the run changes nothing protected, and only waits for a release window. */
export const needsNobody = ({
  approvalRequest,
}: {
  readonly approvalRequest?: ReportedApprovalRequest | undefined;
}): boolean => approvalRequest?.required === 0 && !approvalRequest.allowedBy;

/** Heads a run that needs no further approval but cannot start. Undefined unless a release window is the reason. */
export const windowTitle = (report: Pick<RunReport, 'status' | 'frozen' | 'approvalRequest'>): string | undefined =>
  blockingFreeze(report)?.window &&
  `${needsNobody(report) ? 'Waiting' : 'Approved, and waiting'} for the release window`;

/** For example `1 of 2 (ada)` or `by rule "banners"`. Undefined if any one approver's approval is enough. */
export function approvalsText(request: ReportedApprovalRequest): string | undefined {
  const { required = 1, approvedBy = [], allowedBy } = request;
  if (allowedBy) return `by ${ruleNames(allowedBy)}`;
  const missing = missingApprovalsText(request);
  if (required <= 1 && missing === undefined) return undefined;
  const given = `${approvedBy.length} of ${required}${approvedBy.length === 0 ? '' : ` (${approvedBy.join(', ')})`}`;
  return missing === undefined ? given : `${given}; still needed: ${missing}`;
}

/** For example `2 from team acme/security (rule "access")`. Undefined unless a review rule asks for particular approvals. */
function missingApprovalsText(request: AskedApprovals): string | undefined {
  const texts = (request.waitsFor ? stillNeeded(request) : []).map(
    ({ rule, approvers, missing }) =>
      `${missing} from ${approvers ? approvers.join(' or ') || 'nobody who is left' : 'the environment’s approvers'}${rule === undefined ? '' : ` (${ruleNames([rule])})`}`,
  );
  return texts.length === 0 ? undefined : texts.join(', and ');
}

/** `rule "banners"`, or `rules "banners", "flags"`. */
export const ruleNames = (names: readonly string[]): string =>
  `${names.length === 1 ? 'rule' : 'rules'} ${names.map((name) => `"${name}"`).join(', ')}`;

const allowedTexts = ({ digest, allowedBy }: Pick<ReportedApprovalRequest, 'digest' | 'allowedBy'>): string[] =>
  allowedBy ? [`Plan ${shortDigest(digest)} was allowed by ${ruleNames(allowedBy)}`] : [];

/** The freeze that blocks a fully approved plan, if any. */
export function blockingFreeze(report: Pick<RunReport, 'status' | 'frozen' | 'approvalRequest'>): RunReport['frozen'] {
  const { status, frozen, approvalRequest } = report;
  const { required = 1, approvedBy = [] } = approvalRequest ?? {};
  return status === 'awaiting' && approvedBy.length >= required ? frozen : undefined;
}

/** Whether the approval request expires before the freeze ends. */
export const expiresDuringFreeze = ({
  frozen,
  approvalRequest,
}: Pick<RunReport, 'frozen' | 'approvalRequest'>): boolean =>
  frozen !== undefined &&
  frozen.window === undefined &&
  approvalRequest !== undefined &&
  Date.parse(frozen.until) > Date.parse(approvalRequest.expiresAt);

/** An installation resumes runs by itself. Local runs advance only while a command is running. */
export function afterFreezeAdvice(reader: Reader, freeze: Freeze | undefined): Advice {
  const when = freeze?.window ? 'once the window is open' : 'after the freeze';
  const { hasTimers, runsInJobs } = modeOf(reader);
  if (hasTimers) return [`The run resumes automatically ${when}.`];
  if (!runsInJobs) return [`${capitalize(when)}, the next apply in this folder resumes the run.`];
  const isRepeatable = reader.channel === 'job' && reader.command !== 'hotfix' && reader.command !== 'withdraw';
  return [
    'Nothing resumes the run by itself.',
    isRepeatable ? `${capitalize(when)}, run this job again.` : { verb: 'retry', when },
  ];
}

/** For a request that expires before the freeze ends. */
export const outlastSteps = ({ environment }: Freeze): Step[] => [
  { verb: 'unfreeze', scope: { environment }, to: 'end the freeze early' },
  { verb: 'retry', when: 'Otherwise', how: 'after the freeze' },
];

export const windowConsequenceText = ({ window }: NonNullable<RunReport['frozen']>): string =>
  window?.opens
    ? 'A plan that needs no further approval waits until then, and does not expire meanwhile.'
    : 'Unless `windows` in lockkeeper.yaml changes, the request expires.';

/**
 * The next step after an approval request expired, unless the run's problem gives one, or after a rejection that every later commit would
 * inherit. The dashboard gives it for its own requests.
 */
export function expirySteps({ status, decisions, problem, dashboardRequest }: RunReport): Step[] {
  const isInherited = decisions?.some(({ verdict, from }) => verdict === 'reject' && from !== undefined);
  const isDue = (status === 'expired' || isInherited) && !problem && !dashboardRequest;
  return isDue ? [{ verb: 'retry', to: 'request approval again' }] : [];
}

/** Lists visible values that changed since the previous approval request, such as `db, Neon branch live, parent: "main", now "base"`. */
export const changedValueTexts = ({ approvalRequest, commit, isBrief }: ShownReport): string[] =>
  (approvalRequest?.earlier?.literals ?? [])
    // A brief request has named its own commit twice already.
    .filter(({ path, after }) => !(isBrief && path === 'commit' && after.state === 'literal' && after.value === commit))
    .map(
      ({ line, label, path, before, after }) =>
        `${line}, ${label}, ${path}: ${shownValueText(before, after)}, now ${shownValueText(after, before)}`,
    );

const ciRoles: Readonly<Record<CiReport['role'], string>> = {
  reviewer: 'the job’s reviewer',
  starter: 'the user who started the job',
  actor: 'the pipeline’s user, who may not be the reviewer',
};

/** `kim (unverified, self) approved plan 3f2a9c81e4d0 at 2026-01-05 10:00 UTC`. */
export function decisionText(
  { verdict, person, verification, ci, at, reason, from }: ReportedDecision,
  request: Pick<ReportedApprovalRequest, 'digest'> | undefined,
): string {
  const caveat = ci ? `reported by ${ci.host} as ${ciRoles[ci.role]}; not verified by Lockkeeper` : verification;
  const who = verification === 'verified' ? person : `${person} (${caveat})`;
  const place = from ?? request;
  const plan = place ? placeText(place) : 'the plan';
  return `${who} ${verdict === 'approve' ? 'approved' : 'rejected'} ${plan} at ${formatUtc(at)}${reason ? `: ${reason}` : ''}`;
}

/** Maps resource keys to display names. */
interface ResourceLabels {
  readonly label: (key: string) => string;
  /** Labels of the resources applied in earlier rounds. */
  readonly done: readonly string[];
}

export function resourceLabelsOf({
  lines = [],
  done = [],
  drift = [],
}: Partial<Pick<RunReport, 'lines' | 'done' | 'drift'>> = {}): ResourceLabels {
  const seen = drift.map(({ resource: { key, label = key } }) => ({ key, label }));
  const labels = new Map([...seen, ...lines.flatMap(({ changes }) => changes)].map(({ key, label }) => [key, label]));
  const earlier = lines.flatMap((line) => line.earlier ?? []);
  return { label: (key) => labels.get(key) ?? key, done: [...done, ...earlier] };
}

/** Names the resources that changed since the approval, excluding those that the run itself applied. */
export function changedResourceNames(
  { different = [], changedValues = [] }: Pick<PlanStale, 'different' | 'changedValues'>,
  { label, done }: ResourceLabels,
): string[] {
  const names = [
    ...changedValues.map(({ address }) => label(resourceOf({ address }))),
    ...different.map(({ resource }) => label(resource)),
  ];
  return [...new Set(names)].filter((name) => !done.includes(name));
}

export const orphanNames = ({ drift }: Pick<RunReport, 'drift'>): string[] =>
  drift.filter(({ kind }) => kind === 'orphan').map(({ resource: { key, label = key } }) => label);

/** One sentence per decision, preceded by the dashboard request that started the run, if any. */
export function decisionTexts(
  report: Pick<RunReport, 'decisions' | 'approvalRequest' | 'dashboardRequest' | 'stops' | 'hotfixes'> &
    Partial<Pick<RunReport, 'status'>>,
): string[] {
  const { decisions = [], approvalRequest, dashboardRequest, stops = [] } = report;
  // Each stage that an approval covers has a copy of it.
  const all = new Set([
    ...stops.flatMap((stop) => [
      ...allowedTexts({ ...stop, digest: stop.approved }),
      ...(stop.decisions ?? []).map((decision) => decisionText(decision, { digest: stop.approved })),
    ]),
    ...(approvalRequest ? allowedTexts(approvalRequest) : []),
    ...decisions.map((decision) => decisionText(decision, approvalRequest)),
    ...hotfixTexts(report),
  ]);
  if (!dashboardRequest) return [...all];
  const box = dashboardRequest.box === 'repair' ? 'Repair' : 'Apply';
  const requested = `${dashboardRequest.by} requested ${box} (${shortDigest(dashboardRequest.digest)}) on the dashboard at ${formatUtc(dashboardRequest.at)}`;
  return [requested, ...all];
}

const differenceLabels: Readonly<Record<PlanDifference['what'], string>> = {
  new: 'is new',
  // The change may have been applied, or may no longer be wanted.
  gone: 'no longer needs a change',
  changed: 'needs a different action',
};

const maxDifferences = 5;

/** For example `: branch:main of line db is new; …`. Empty if there are no differences. */
function differencesText(different: readonly PlanDifference[] = [], { label, done }: ResourceLabels): string {
  const parts = different.slice(0, maxDifferences).map(({ line, resource, what }) => {
    const name = label(resource);
    const subject = name === line ? line : `${name} of line ${line}`;
    return `${subject} ${what === 'gone' && done.includes(name) ? 'was applied' : differenceLabels[what]}`;
  });
  return parts.length === 0 ? '' : `: ${[...parts, ...(different.length > maxDifferences ? ['…'] : [])].join('; ')}`;
}

/** Lists the changed resources and attributes, such as `: HOST, value; PORT`. */
function changedValuesText(moved: readonly ChangedValues[], { label }: ResourceLabels): string {
  const parts = moved.slice(0, maxDifferences).map(({ address, paths }) => {
    const name = label(resourceOf({ address }));
    // Omit an attribute that only repeats the resource name.
    return [name, ...paths.filter((path) => !name.includes(path.replace(/^values\./, '')))].join(', ');
  });
  return `: ${[...parts, ...(moved.length > maxDifferences ? ['…'] : [])].join('; ')}`;
}

/** Describes how the new plan differs from the approved one. */
function replannedText(
  { differs, different, changedValues = [] }: PlanStale,
  known: ResourceLabels = resourceLabelsOf(),
): string {
  const values = changedValues.length === 0 ? '' : changedValuesText(changedValues, known);
  if (differs)
    return `the actions differ${differencesText(different, known)}${values === '' ? '' : `. Other values also changed${values}`}.`;
  return values === ''
    ? 'the same changes, based on the new state.'
    : `the same actions, with different values${values}.`;
}

/** Explains a stop after a newer scan. The caller may pass names and a digest with markup. */
export function unseenEditsText(names: readonly string[], digest: string): string {
  const listed = [...names.slice(0, maxDifferences), ...(names.length > maxDifferences ? ['…'] : [])].join(', ');
  return `A newer scan found that plan ${digest} would overwrite changes made outside Lockkeeper that its request did not show: ${listed}`;
}

/** Explains why a run stopped and what happened next. @param round the run's latest round. A stop in an earlier round was followed by replanning. */
export function stopText(stop: PlanStale, round: number, known: ResourceLabels = resourceLabelsOf()): string {
  const { round: stopped, step, cause, approved, replanned } = stop;
  if (stop.waited) {
    const planned =
      replanned === null ? 'No further plan was completed.' : `It was then planned as ${shortDigest(replanned)}.`;
    return `Line ${step} waited for its dependencies in plan ${shortDigest(approved)}. ${planned}`;
  }
  const line = step === 'guard' ? 'The live state' : `The resources of line ${step}`;
  const state = step === 'guard' ? 'The ledger' : `The state or saved plan of line ${step}`;
  const moved = {
    state: stop.recipe ? 'A recipe' : state,
    drift: stop.files ? `The uncommitted files of line ${step}` : line,
  }[cause];
  const next =
    replanned === null
      ? round > stopped
        ? 'The new plan cannot be applied.'
        : 'No new plan was created.'
      : `Planned again as ${shortDigest(replanned)}: ${replannedText(stop, known)}`;
  if (stop.edited) return `${unseenEditsText(stop.edited, shortDigest(approved))}. ${next}`;
  return `${moved} changed after plan ${shortDigest(approved)} was approved. ${next}`;
}
