import { renderAfterMerge } from '../surfaces/after-merge.ts';
import { checkName, LONGEST_TEXT, type OpenCheck, renderCheck, renderInProgress } from '../surfaces/check.ts';
import { prunedMarkerOf, renderComment } from '../surfaces/comment.ts';
import { prose } from '../surfaces/escape.ts';
import { lockWaits } from '../surfaces/lock-waits.ts';
import { waitsForPerson } from '../surfaces/outcome.ts';
import { shorten } from '../surfaces/shorten.ts';
import { showEnd } from './card.ts';
import type { Run, RunLine } from './items.ts';
import { readAsked } from './read-asked.ts';
import type { RunReport } from './report.ts';
import { readRun } from './run-store.ts';
import { attempt, readShown, type Shown, saveShown } from './shown.ts';
import { shownBy } from './shown-by.ts';
import { tellMerged } from './tell-merged.ts';
import type { ControlWorld } from './world.ts';

/**
 * Publishes a report as a commit check, a pull request comment (one per plan and environment) and a Slack card update. Publishing errors never
 * fail the run.
 */
export async function publish(world: ControlWorld, run: Run, report: RunReport): Promise<void> {
  if (run.options.afterMerge) return showAfterMerge(world, run, report);
  await showEnd(world, run, report);
  if (!isShown(world, run)) return;
  if (run.options.ticked) return showTicked(world, run, report);
  if (report.kind === 'prune') return showPruned(world, run, report);
  await tellMerged(world, run, report);
  const known = await readShown(world, run);
  if (saysNothing(report)) return hasBegun(run, known) ? endCheck(world, run, report, known) : undefined;
  await showComment(world, run, report, known);
  await showCheck(world, run, report, known);
}

/** Plans, recoveries, scans and runs of uncommitted plan files are not published to GitHub. */
const isShown = (world: ControlWorld, run: Run): boolean =>
  world.codeHost.surfaces !== undefined && run.intent !== 'plan' && run.intent !== 'recover' && run.intent !== 'drift' && run.plan.object === undefined;

/** Such runs post no comment and only complete a check they already started. */
const saysNothing = (report: RunReport): boolean =>
  report.status === 'superseded' || report.status === 'stale' || (report.status === 'complete' && report.kind === 'destroy' && report.lines.length === 0);

/** Whether this run, or the run it retries, started the check and no other run has taken it over. */
function hasBegun(run: Run, { check }: Shown): boolean {
  if (check?.commit === run.commit) return check.run === undefined || check.run === run.id || check.run === run.retryOf;
  return run.kind === 'apply' || run.retryOf !== undefined;
}

/** A prune posts its own comment, and its own check if it requires approval. The scope's comment and check are unchanged. */
async function showPruned(world: ControlWorld, run: Run, report: RunReport): Promise<void> {
  const { pullRequest } = run;
  if (run.gated)
    await attempt(world, run, async () => {
      const check = { ...renderCheck(shownBy(world, report)), status: 'completed' as const, commit: run.commit, externalId: run.id };
      await world.codeHost.surfaces?.upsertCheck(run.repository, check);
    });
  if (pullRequest === undefined) return;
  await attempt(world, run, async () => {
    const { marker, body } = renderComment(shownBy(world, report), { marker: prunedMarkerOf(report.plan.name, report.environment) });
    await world.codeHost.surfaces?.upsertComment(run.repository, pullRequest, marker, body);
  });
}

/** Dashboard requests report on the dashboard. Those that require approval also get their own check. */
async function showTicked(world: ControlWorld, run: Run, report: RunReport): Promise<void> {
  const { ticked } = run.options;
  if (!ticked || run.question === undefined || run.protects?.length === 0) return;
  await attempt(world, run, async () => {
    const check = { ...renderCheck(shownBy(world, report)), name: nameOf(run), status: 'completed' as const, commit: run.commit, externalId: run.id };
    await world.codeHost.surfaces?.upsertCheck(run.repository, check);
  });
}

/** A merge preview has its own check, which is not recorded on the scope. */
async function showAfterMerge(world: ControlWorld, run: Run, report: RunReport): Promise<void> {
  await attempt(world, run, async () => {
    const check = { ...renderAfterMerge(shownBy(world, report)), commit: run.commit, externalId: run.id, status: 'completed' as const };
    await world.codeHost.surfaces?.upsertCheck(run.repository, check);
  });
}

async function showComment(world: ControlWorld, run: Run, report: RunReport, known: Shown): Promise<void> {
  const { pullRequest } = run;
  if (pullRequest === undefined) return;
  await attempt(world, run, async () => {
    const { marker, body } = renderComment(shownBy(world, report));
    const comment = await world.codeHost.surfaces?.upsertComment(run.repository, pullRequest, marker, body, known.comment);
    if (comment !== undefined && comment !== known.comment) await saveShown(world, run, { comment });
  });
}

async function showCheck(world: ControlWorld, run: Run, report: RunReport, known: Shown): Promise<void> {
  await attempt(world, run, async () => upsertCheck(world, run, checkOfReport(world, run, report), known));
}

/** Branch protection accepts `neutral`, so the check of an apply that waits for a provider stays in progress. */
function checkOfReport(world: ControlWorld, run: Run, report: RunReport, note?: string): ShownCheck {
  const { conclusion, ...shown } = renderCheck(shownBy(world, report), note);
  if (report.kind === 'apply' && report.status === 'partial' && !waitsForPerson(report) && !hasOwnCheck(run)) return { ...shown, status: 'in_progress' };
  // The commit can still be the pull request's head, or become it again.
  const abandoned = report.status === 'superseded' && run.pullRequest !== undefined && run.kind === 'apply';
  return { ...shown, status: 'completed', conclusion: abandoned ? 'cancelled' : conclusion };
}

/** Prunes and dashboard requests report under another name, and leave the environment's check alone. */
const hasOwnCheck = (run: Run): boolean => run.kind === 'prune' || run.options.ticked !== undefined;

/** Completes the check of a waiting run that was superseded, unless its successor has taken that check over. */
export async function publishSuperseded(world: ControlWorld, run: Run, report: RunReport): Promise<void> {
  if (!isShown(world, run) || hasOwnCheck(run)) return;
  const known = await readShown(world, run);
  if (hasBegun(run, known)) await endCheck(world, run, report, known);
}

/** Marks the commit's check as in progress. */
export async function publishStart(world: ControlWorld, run: Run): Promise<void> {
  if (!isShown(world, run) || hasOwnCheck(run)) return;
  const known = await readShown(world, run);
  await attempt(world, run, async () => {
    await upsertCheck(world, run, { ...inProgress(run), status: 'in_progress' }, known);
  });
}

/** Names on the run's check who holds the locks that its lines wait for, and removes the note afterwards. */
export async function publishLockWaits(world: ControlWorld, run: Run, lines: readonly RunLine[]): Promise<void> {
  if (!isShown(world, run) || hasOwnCheck(run) || !lines.some(({ lockWait }) => lockWait)) return;
  const known = await readShown(world, run);
  // A destroy opens no check at its start. For any other run, another run's check means that a newer one has taken over.
  if (known.check && known.check.run !== run.id && run.kind !== 'destroy') return;
  const items = lockWaits(lines)
    .slice(0, 20)
    .map((text) => `${prose(text)}\n`);
  const note = shorten([{ head: '', items, tail: '', left: String, rank: 0 }], LONGEST_TEXT).text;
  const shown = note === '' ? inProgress(run) : { ...withNote(inProgress(run), note), title: 'Waiting for a state lock' };
  await attempt(world, run, () => upsertCheck(world, run, { ...shown, status: 'in_progress' }, known));
}

/** Adds a note to a check in response to a button click. The run's next update replaces it. */
export async function publishNote(world: ControlWorld, run: Run, note: string, check: number): Promise<void> {
  if (!isShown(world, run)) return;
  const rests = run.phase === 'awaiting' || run.phase === 'waiting' || run.phase === 'done';
  await attempt(world, run, async () => {
    const fixed = { name: nameOf(run), commit: run.commit, externalId: run.id };
    const shown = rests
      ? { ...checkOfReport(world, run, await readAsked(world, run), note), ...fixed }
      : { ...withNote(inProgress(run), note), ...fixed, status: 'in_progress' as const };
    await world.codeHost.surfaces?.upsertCheck(run.repository, shown, check);
  });
}

function nameOf({ plan, environment, kind, options }: Run): string {
  const name = checkName(plan.name, environment, kind);
  return options.ticked ? `${name} · ${options.ticked.box}` : name;
}

const withNote = (shown: OpenCheck, note: string): OpenCheck => ({ ...shown, summary: `${note}\n${shown.summary}` });

const inProgress = (run: Run): OpenCheck =>
  renderInProgress({ plan: run.plan.name, environment: run.environment, kind: run.kind ?? 'apply', run: run.id, commit: run.commit });

type ShownCheck = Omit<Parameters<NonNullable<ControlWorld['codeHost']['surfaces']>['upsertCheck']>[1], 'commit' | 'externalId'>;

async function upsertCheck(world: ControlWorld, run: Run, shown: ShownCheck, { check: known }: Shown): Promise<void> {
  const ofCommit = known?.commit === run.commit ? known : undefined;
  const id = await world.codeHost.surfaces?.upsertCheck(run.repository, { ...shown, commit: run.commit, externalId: run.id }, ofCommit?.id);
  if (id !== undefined && (id !== ofCommit?.id || ofCommit.run !== run.id)) await saveShown(world, run, { check: { commit: run.commit, id, run: run.id } });
}

/** Completes the check of a run that lost its lease, unless the new holder runs the same commit and so owns the check. */
export async function publishFencedOut(world: ControlWorld, run: Run, report: RunReport, holder: string): Promise<void> {
  if (!isShown(world, run) || (run.kind !== 'apply' && !run.gated)) return;
  if ((await readRun(world.table, holder))?.commit === run.commit) return;
  await endCheck(world, run, report, {});
}

/** Completes an overtaken run's check without changing the scope's stored ids, which now belong to the newer run. */
async function endCheck(world: ControlWorld, run: Run, report: RunReport, { check: known }: Shown): Promise<void> {
  const check = { ...checkOfReport(world, run, report), commit: run.commit, externalId: run.id };
  const id = known?.commit === run.commit ? known.id : undefined;
  await attempt(world, run, async () => void (await world.codeHost.surfaces?.upsertCheck(run.repository, check, id)));
}
