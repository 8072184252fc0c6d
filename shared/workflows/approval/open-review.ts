/** Lets approvers decide on a merge preview's plan before the merge (P7). */

import { assessPlan } from '../../approvals/assess-plan.ts';
import { storeTerms } from '../../approvals/plan-terms.ts';
import { describePull } from '../../lifecycle/prepare/describe-release.ts';
import { recordFacts } from '../../lifecycle/rules/gather-facts.ts';
import { wouldWrite } from '../../model/approval/plan-document.ts';
import type { PullRequestReview } from '../../model/approval/review.ts';
import { asStackSpec } from '../../model/kinds/stack.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { plannedBranch, selectionOf } from '../../model/run/purpose/purpose.ts';
import { isSkippedStack, type RunReport } from '../../model/run/report.ts';
import { hasRequest, type Run } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import { secretsIn } from '../../plan/references.ts';
import type { PullRequest } from '../../ports/code-host.ts';
import { buildAndStorePlan } from '../../reporting/report/build-plan-document.ts';
import { reportedRequest } from '../../reporting/report/request-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import { openReviewRequest, readReview, replaceReview } from '../../store/approvals/review.ts';
import { recordPlanDiffs } from '../../store/runs/lines/plan-diffs.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readCurrentReport, storeReport } from '../../store/runs/reports.ts';
import { saveRunOrRetry } from '../../store/runs/run-store.ts';

interface Reviewed {
  readonly run: Run;
  readonly report: RunReport;
}

/**
 * Opens the preview's approval request, or adds to its report why there is none. Withdraws the pull request's earlier
 * preview.
 */
export async function openReview(
  ports: Ports,
  run: Run,
  lines: readonly RunLine[],
  report: RunReport,
): Promise<Reviewed> {
  if (!run.settings.reviewsOnce) return { run, report };
  const refused = (refusals: readonly string[]): Reviewed => ({
    run,
    report: { ...report, review: { refusals: refusals.slice(0, maxRefusals).map(ports.redactor.mask) } },
  });
  if (plannedBranch(run) !== undefined) return refused([selectionOf(run) ? partialText : notOnCheckText]);
  if (run.approval.review) return publishable(ports, run, run.approval.review);
  const pull = await pullRequestOf(ports, run);
  const revision = pull && (await ports.codeHost.pullRequestRevision?.(run.repository, pull.number));
  if (!pull || revision?.head !== run.commit) return refused([noPullRequestText]);
  const hasChannel = run.settings.channels?.some((one) => one !== 'slack' && one !== 'dashboard') ?? true;
  const gaps = hasChannel ? findGaps(report, lines) : [noChannelText];
  // mutation-point: once.incomplete
  const plan = gaps.length === 0 ? await buildAndStorePlan(ports, run, lines) : undefined;
  if (!plan || !wouldWrite(plan.document)) {
    await replaceReview(ports, run, pull.number);
    return plan ? { run, report } : refused(gaps);
  }
  await recordFacts(ports, run, lines, plan);
  await recordPlanDiffs(ports, plan.digest, lines);
  const review = { pullRequest: pull.number, resets: revision.resets, authors: await authorsOf(ports, run, pull) };
  // A repeated step must arrive at the report that was stored first.
  const expiresAt = Date.parse(run.request.startedAt) + (run.settings.expiresMs ?? 0);
  const request = { q: 1, digest: plan.digest, expiresAt };
  const shown = { ...report, approvalRequest: reportedRequest(run, request), review: { pullRequest: pull.number } };
  const { findings: gate } = await assessPlan(ports, changedRun(run, { approval: { review } }), request.q, plan);
  const approval = { request, review, gate, terms: (await storeTerms(ports, run, plan.document, lines)).digest };
  const progress = { report: await storeReport(ports, shown) };
  const settings = describePull(ports, pull);
  return publishable(ports, await saveRunOrRetry(ports, run, { approval, progress, settings }), review);
}

async function publishable(ports: Ports, run: Run, { pullRequest }: PullRequestReview): Promise<Reviewed> {
  if (hasRequest(run)) await openReviewRequest(ports, run);
  await replaceReview(ports, run, pullRequest);
  // That step adds whose approvals the rules ask for.
  if (run.settings.ruled) await queueStep(ports, run, 1);
  return { run, report: await readCurrentReport(ports, run) };
}

const maxRefusals = 20;
const partialText = 'It plans only some of the lines.';
const notOnCheckText = 'Only the preview on the pull request’s “after merge” check can.';
const noChannelText = 'approval_channels allows none of check, comment and aws.';
const secretsText =
  'Move lines with secrets to a plan of their own, or map a secret to itself in read_secrets if everyone who can push may read it.';
/** The report names the lines and outputs in a section of its own. */
const unknownText = 'An approval cannot cover what is not known yet.';
const noPullRequestText = 'Its commit is no longer the head of an open pull request into the default branch.';

/** Of several pull requests with the same head, the oldest. */
async function pullRequestOf({ codeHost }: Pick<Ports, 'codeHost'>, run: Run): Promise<PullRequest | undefined> {
  const { defaultBranch } = run.repository;
  return (await codeHost.pullRequestsAt(run.repository, run.commit))
    .filter(({ base = defaultBranch, head }) => base === defaultBranch && !head.fork)
    .sort((one, other) => one.number - other.number)[0];
}

/** What the preview does not show of the release, one sentence each. */
function findGaps(report: RunReport, lines: readonly RunLine[]): string[] {
  const denials = (report.ruling?.denials ?? []).map(({ message }) => message);
  const lacksSecrets = lines.some(({ spec }) => spec.deferred !== undefined && secretsIn(spec.params).length > 0);
  const gaps = [...denials, ...lines.flatMap((line) => gapOf(line) ?? []), ...(lacksSecrets ? [secretsText] : [])];
  return gaps.length === 0 && report.status !== 'complete' ? ['The plan failed.'] : [...new Set(gaps)];
}

function gapOf({ spec, result }: RunLine): string | undefined {
  const [{ id }, stack] = [spec, asStackSpec(spec)?.settings];
  const deferred = result?.notes?.['planned after merge'];
  if (deferred !== undefined) return `Line ${id} is planned only after the merge: ${deferred}.`;
  if (!result || result.problem || result.status === 'skipped') return `Line ${id} could not be planned.`;
  if (stack && result.status === 'pending') return `Line ${id} can be planned only once its dependencies are applied.`;
  if (stack && result.upstream?.unknown) return unknownText;
  if (stack?.inexact && !isSkippedStack(result))
    return `Line ${id} was planned without the real value of ${stack.inexact.join(', ')}.`;
  return undefined;
}

/** Re-running a preview makes nobody an author, and clears nobody. */
async function authorsOf(ports: Ports, run: Run, pull: PullRequest): Promise<string[]> {
  const { repository, commit, request } = run;
  const commits = (await ports.codeHost.commits?.(repository, { commit, since: repository.defaultBranch })) ?? [];
  const former = await readReview(ports.table, run, pull.number);
  const pushers = former?.commit === commit ? (former.approval.review?.authors ?? []) : [];
  const starter = request.retryOf === undefined ? request.triggeredBy : undefined;
  const all = [pull.openedBy?.login, starter, ...pushers, ...commits.flatMap(({ authors }) => authors)];
  return [...new Set(all.filter((login) => login !== undefined))];
}
