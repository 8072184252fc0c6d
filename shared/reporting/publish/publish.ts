import { isAwaitingApproval, isIdle } from '../../model/phase/phase.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { isDashboardRun } from '../../model/run/run.ts';
import { appliesPlan, hasSeparateCheck, initialKind, kindTraits } from '../../model/run/run-kind.ts';
import type { RunLine } from '../../model/run/run-line.ts';
import { renderAfterMerge } from '../../render/github/after-merge.ts';
import type { OpenCheck } from '../../render/github/check.ts';
import { checkName, MAX_CHECK_TEXT_BYTES, renderCheck, renderInProgress } from '../../render/github/check.ts';
import { pruneCommentMarker, renderComment } from '../../render/github/comment.ts';
import { prose } from '../../render/text/escape.ts';
import { lockWaits } from '../../render/text/lock-waits.ts';
import { waitsForManualStep } from '../../render/text/outcome.ts';
import { shorten } from '../../render/text/shorten.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { watchCodeHost } from '../../store/runs/host-outage.ts';
import { readCurrentReport } from '../../store/runs/reports.ts';
import { readRun, saveRun } from '../../store/runs/run-store.ts';
import { commentOnMergedPullRequest } from './merged-comment.ts';
import type { PublishedIds } from './published.ts';
import { readPublishedIds, savePublishedIds, tryPublish, withInstallationName } from './published.ts';
import { showResultOnCard } from './slack-card.ts';

/**
 * Publishes a report as a commit check, a pull request comment (one per plan and environment) and a Slack card update. Publishing errors never
 * fail the run.
 */
export async function publish(ports: Ports, run: Run, report: RunReport): Promise<void> {
  if (run.options.afterMerge) return showAfterMerge(ports, run, report);
  await showResultOnCard(ports, run, report);
  if (!isPublished(ports, run)) return;
  if (isDashboardRun(run)) return showDashboardRequest(ports, run, report);
  if (report.kind === 'prune') return showPruned(ports, run, report);
  await commentOnMergedPullRequest(ports, run, report);
  const known = await readPublishedIds(ports, run);
  if (hasNothingToReport(report)) return ownsCheck(run, known) ? endCheck(ports, run, report, known) : undefined;
  await showComment(ports, run, report, known);
  await showCheck(ports, run, report, known);
}

/** Plans, recoveries, scans and runs of uncommitted plan files are not published to GitHub. */
const isPublished = (ports: Pick<Ports, 'codeHost'>, run: Run): boolean =>
  ports.codeHost.surfaces !== undefined && kindTraits[initialKind(run.intent)].check !== 'none' && run.plan.object === undefined;

/** Such runs post no comment and only complete a check they already started. */
const hasNothingToReport = (report: RunReport): boolean =>
  report.status === 'superseded' || report.status === 'stale' || (report.status === 'complete' && report.kind === 'destroy' && report.lines.length === 0);

/** Whether this run, or the run it retries, started the check and no other run has taken it over. */
function ownsCheck(run: Run, { check }: PublishedIds): boolean {
  if (check?.commit === run.commit) return check.run === undefined || check.run === run.id || check.run === run.retryOf;
  return appliesPlan(run.kind) || run.retryOf !== undefined;
}

/** A prune posts its own comment, and its own check if it requires approval. The scope's comment and check are unchanged. */
async function showPruned(ports: BasePorts & Pick<Ports, 'codeHost' | 'stackName' | 'redactor'>, run: Run, report: RunReport): Promise<void> {
  const { pullRequest } = run;
  if (run.gated)
    await tryPublish(ports, run, async () => {
      const check = { ...renderCheck(withInstallationName(ports, report)), status: 'completed' as const, commit: run.commit, externalId: run.id };
      await ports.codeHost.surfaces?.upsertCheck(run.repository, check);
    });
  if (pullRequest === undefined) return;
  await tryPublish(ports, run, async () => {
    const { marker, body } = renderComment(withInstallationName(ports, report), { marker: pruneCommentMarker(report.plan.name, report.environment) });
    await ports.codeHost.surfaces?.upsertComment(run.repository, pullRequest, marker, body);
  });
}

/** Dashboard requests report on the dashboard. Those that require approval also get their own check. */
async function showDashboardRequest(ports: BasePorts & Pick<Ports, 'codeHost' | 'stackName' | 'redactor'>, run: Run, report: RunReport): Promise<void> {
  const { ticked } = run.options;
  if (!ticked || run.question === undefined || run.protects?.length === 0) return;
  await tryPublish(ports, run, async () => {
    const check = {
      ...renderCheck(withInstallationName(ports, report)),
      name: checkNameOf(run),
      status: 'completed' as const,
      commit: run.commit,
      externalId: run.id,
    };
    await ports.codeHost.surfaces?.upsertCheck(run.repository, check);
  });
}

/** A merge preview has its own check, which is not recorded on the scope. */
async function showAfterMerge(ports: BasePorts & Pick<Ports, 'codeHost' | 'stackName' | 'redactor'>, run: Run, report: RunReport): Promise<void> {
  await tryPublish(ports, run, async () => {
    const check = { ...renderAfterMerge(withInstallationName(ports, report)), commit: run.commit, externalId: run.id, status: 'completed' as const };
    await ports.codeHost.surfaces?.upsertCheck(run.repository, check);
  });
}

async function showComment(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'stackName' | 'redactor'>,
  run: Run,
  report: RunReport,
  known: PublishedIds,
): Promise<void> {
  const { pullRequest } = run;
  if (pullRequest === undefined) return;
  await tryPublish(ports, run, async () => {
    const { marker, body } = renderComment(withInstallationName(ports, report));
    const comment = await ports.codeHost.surfaces?.upsertComment(run.repository, pullRequest, marker, body, known.comment);
    if (comment !== undefined && comment !== known.comment) await savePublishedIds(ports, run, { comment });
  });
}

async function showCheck(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'stackName' | 'redactor'>,
  run: Run,
  report: RunReport,
  known: PublishedIds,
): Promise<void> {
  await tryPublish(ports, run, async () => upsertCheck(ports, run, checkOfReport(ports, run, report), known));
}

/** Branch protection accepts `neutral`, so the check of an apply that waits for a provider stays in progress. */
function checkOfReport(ports: Pick<Ports, 'stackName'>, run: Run, report: RunReport, note?: string): ShownCheck {
  const { conclusion, ...shown } = renderCheck(withInstallationName(ports, report), note);
  if (appliesPlan(report.kind) && report.status === 'partial' && !waitsForManualStep(report) && !hasOwnCheck(run)) return { ...shown, status: 'in_progress' };
  // The commit can still be the pull request's head, or become it again.
  const abandoned = report.status === 'superseded' && run.pullRequest !== undefined && appliesPlan(run.kind);
  return { ...shown, status: 'completed', conclusion: abandoned ? 'cancelled' : conclusion };
}

/** Prunes and dashboard requests report under another name, and leave the environment's check alone. */
const hasOwnCheck = (run: Run): boolean => hasSeparateCheck(run.kind) || isDashboardRun(run);

/** Completes the check of a waiting run that was superseded, unless its successor has taken that check over. */
export async function publishSuperseded(ports: BasePorts & Pick<Ports, 'codeHost' | 'stackName' | 'redactor'>, run: Run, report: RunReport): Promise<void> {
  if (!isPublished(ports, run) || hasOwnCheck(run)) return;
  const known = await readPublishedIds(ports, run);
  if (ownsCheck(run, known)) await endCheck(ports, run, report, known);
}

/** Marks the commit's check as in progress. */
export async function publishStart(ports: BasePorts & Pick<Ports, 'codeHost' | 'redactor'>, run: Run): Promise<void> {
  if (!isPublished(ports, run) || hasOwnCheck(run)) return;
  const known = await readPublishedIds(ports, run);
  await tryPublish(ports, run, async () => {
    await upsertCheck(ports, run, { ...inProgress(run), status: 'in_progress' }, known);
  });
}

/** Names on the run's check who holds the locks that its lines wait for, and removes the note afterwards. */
export async function publishLockWaits(ports: BasePorts & Pick<Ports, 'codeHost' | 'redactor'>, run: Run, lines: readonly RunLine[]): Promise<void> {
  if (!isPublished(ports, run) || hasOwnCheck(run) || !lines.some(({ lockWait }) => lockWait)) return;
  const known = await readPublishedIds(ports, run);
  // A destroy opens no check at its start. For any other run, another run's check means that a newer one has taken over.
  if (known.check && known.check.run !== run.id && run.kind !== 'destroy') return;
  const items = lockWaits(lines)
    .slice(0, 20)
    .map((text) => `${prose(text)}\n`);
  const note = shorten([{ head: '', items, tail: '', left: String, rank: 0 }], MAX_CHECK_TEXT_BYTES).text;
  const shown = note === '' ? inProgress(run) : { ...withNote(inProgress(run), note), title: 'Waiting for a state lock' };
  await tryPublish(ports, run, () => upsertCheck(ports, run, { ...shown, status: 'in_progress' }, known));
}

/** Adds a note to a check in response to a button click. The run's next update replaces it. */
export async function publishNote(ports: Ports, run: Run, note: string, check: number): Promise<void> {
  if (!isPublished(ports, run)) return;
  const hasReport = isAwaitingApproval(run) || isIdle(run);
  await tryPublish(ports, run, async () => {
    const fixed = { name: checkNameOf(run), commit: run.commit, externalId: run.id };
    const shown = hasReport
      ? { ...checkOfReport(ports, run, await readCurrentReport(ports, run), note), ...fixed }
      : { ...withNote(inProgress(run), note), ...fixed, status: 'in_progress' as const };
    await ports.codeHost.surfaces?.upsertCheck(run.repository, shown, check);
  });
}

function checkNameOf({ plan, environment, kind, options }: Run): string {
  const name = checkName(plan.name, environment, kind);
  return options.ticked ? `${name} · ${options.ticked.box}` : name;
}

const withNote = (shown: OpenCheck, note: string): OpenCheck => ({ ...shown, summary: `${note}\n${shown.summary}` });

const inProgress = (run: Run): OpenCheck =>
  renderInProgress({ plan: run.plan.name, environment: run.environment, kind: run.kind ?? 'apply', run: run.id, commit: run.commit });

type ShownCheck = Omit<Parameters<NonNullable<Ports['codeHost']['surfaces']>['upsertCheck']>[1], 'commit' | 'externalId'>;

async function upsertCheck(ports: Pick<Ports, 'codeHost' | 'table' | 'ids'>, run: Run, shown: ShownCheck, { check: known }: PublishedIds): Promise<void> {
  const ofCommit = known?.commit === run.commit ? known : undefined;
  const id = await ports.codeHost.surfaces?.upsertCheck(run.repository, { ...shown, commit: run.commit, externalId: run.id }, ofCommit?.id);
  if (id !== undefined && (id !== ofCommit?.id || ofCommit.run !== run.id))
    await savePublishedIds(ports, run, { check: { commit: run.commit, id, run: run.id } });
}

/** Completes the check of a run that lost its lease, unless the new holder runs the same commit and so owns the check. */
export async function publishFencedOut(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'stackName' | 'redactor'>,
  run: Run,
  report: RunReport,
  holder: string,
): Promise<void> {
  if (!isPublished(ports, run) || (!appliesPlan(run.kind) && !run.gated)) return;
  if ((await readRun(ports.table, holder))?.commit === run.commit) return;
  await endCheck(ports, run, report, {});
}

/** Completes an overtaken run's check without changing the scope's stored ids, which now belong to the newer run. */
async function endCheck(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'stackName' | 'redactor'>,
  run: Run,
  report: RunReport,
  { check: known }: PublishedIds,
): Promise<void> {
  const check = { ...checkOfReport(ports, run, report), commit: run.commit, externalId: run.id };
  const id = known?.commit === run.commit ? known.id : undefined;
  await tryPublish(ports, run, async () => void (await ports.codeHost.surfaces?.upsertCheck(run.repository, check, id)));
}

/** Publishes the result of a run that ended during a GitHub outage. The sweep retries until GitHub responds. */
export async function publishAfterOutage(ports: Ports, run: Run): Promise<void> {
  if (!run.untold) return;
  const watched = watchCodeHost(ports);
  await publish(watched.ports, run, await readCurrentReport(ports, run));
  if (!watched.sawOutage()) await saveRun(ports, run, { ...(run.outcome ? { status: run.outcome } : {}) }, ['untold', 'since']);
}
