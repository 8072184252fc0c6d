import { type Advice, type Advised, adviceFrom, advised, type Step } from '../../errors/advice.ts';
import { detailsOf } from '../../errors/details.ts';
import { hasEnded, isAwaitingApproval, phaseLabels } from '../../model/phase/phase.ts';
import { appliesPlan, hasPurpose } from '../../model/run/purpose/purpose.ts';
import { isDashboardRun, kindOf, type Run, runScope } from '../../model/run/run.ts';
import type { Table } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { latestRuns, recentRuns } from '../runs/latest-runs.ts';
import { isNewer } from '../runs/open-runs.ts';
import { readIntactRun } from '../runs/run-store.ts';
import { readStaleRecords } from './stale-plans.ts';

type Reads = Pick<BasePorts, 'table'>;

const short = (id: string): string => id.slice(0, 12);

/** Explains why a recent approval request is closed and what to do next. Returns undefined if no recent run made it. */
export async function explainClosedRequest(
  store: Reads,
  repository: string,
  prefix: string,
): Promise<(Advised & { readonly message: string }) | undefined> {
  for (const run of await latestRuns(store, repository)) {
    const message = await explainClosedRequestInRun(store, run, prefix);
    if (message === undefined) continue;
    if (run.approval.review) return { message, ...advised(...closedPreviewAdvice) };
    const later = await laterRunOf(store.table, run);
    return { message, ...advised(...(later ? laterAdvice(later) : closedRequestAdvice(run))) };
  }
  return undefined;
}

export async function explainClosedRequestInRun(store: Reads, run: Run, prefix: string): Promise<string | undefined> {
  if (run.approval.request?.digest.startsWith(prefix)) {
    const name = short(run.approval.request.digest);
    if (run.approval.review)
      return `Plan ${name} was a preview of pull request #${run.approval.review.pullRequest}, which has a newer preview or a release now.`;
    return hasEnded(run)
      ? `Plan ${name} is no longer waiting for approval: run ${short(run.id)} has ended as ${run.outcome}.${supersededReason(run)}`
      : `Plan ${name} has already been decided: run ${short(run.id)} is ${phaseLabels[run.phase]}.`;
  }
  const stop =
    run.round > 1
      ? (await readStaleRecords(store, run.id)).find(({ approved }) => approved.startsWith(prefix))
      : undefined;
  if (!stop) return undefined;
  const next =
    stop.replanned === null ? 'and is being planned again' : `and was planned again as ${short(stop.replanned)}`;
  return `Plan ${short(stop.approved)} became stale ${next}: run ${short(run.id)} is ${run.outcome ?? phaseLabels[run.phase]}.`;
}

function laterAdvice(later: Run): Advice {
  const { id, approval, commit, pullRequest, request, settings } = later;
  if (!isAwaitingApproval(later) || !approval.request)
    return [{ verb: 'log', run: id, to: 'see the run that followed' }];
  const { digest } = approval.request;
  const shownOn = request.options.localUser === undefined && (pullRequest ?? settings.commits?.[commit]?.pullRequest);
  return adviceFrom(
    !!shownOn && `Plan ${short(digest)} waits in its place. Review and decide it on pull request ${shownOn}.`,
    { verb: 'show', digest, to: shownOn ? 'see it in a terminal' : 'see the plan that waits in its place' },
  );
}

const listPending: Step = { verb: 'list-runs', to: 'list pending approvals' };

const closedPreviewAdvice: Advice = [
  'Use the plan on its latest “after merge” check.',
  { ...listPending, when: 'Once it is merged' },
];

function supersededReason({ outcome, progress }: Run): string {
  const why = progress.problem ?? progress.stopping?.problem;
  return outcome === 'superseded' && why ? ` ${why.message}` : '';
}

/** Empty if the run waits for approval again. */
export function closedRequestAdvice(run: Pick<Run, 'id' | 'kind' | 'phase' | 'outcome' | 'request'>): Advice {
  if (isAwaitingApproval(run)) return [];
  if (!hasEnded(run)) return [cancelStep(run.id)];
  switch (run.outcome) {
    case 'rejected':
    case 'expired':
    case 'cancelled':
    case 'failed':
      return isDashboardRun(run)
        ? ['Select the checkbox on the dashboard again.']
        : [{ verb: 'retry', run: run.id, to: 'plan again and request a new approval' }];
    case 'superseded':
    case 'stale':
      return [listPending];
    default:
      if (hasPurpose(run, 'rollback')) return [{ verb: 'status', to: 'see what is live' }];
      return adviceFrom(
        { verb: 'receipt', run: run.id, to: 'see its changes' },
        appliesPlan(kindOf(run)) && undoStep(run.id),
      );
  }
}

export const cancelStep = (run: string): Step => ({ verb: 'cancel', run, to: 'stop the run before its next write' });

export const undoStep = (run: string): Step => ({
  verb: 'undo',
  run,
  when: 'If it created resources',
  to: 'remove them',
  note: 'With `--restore`, that also takes back its updates.',
});

const maxSteps = 10;

/** The run that has taken the place of one that ended: the one that superseded it, or else the scope's newest later run of its kind. */
export async function laterRunOf(table: Table, run: Run): Promise<Run | undefined> {
  if (!hasEnded(run) || run.outcome === 'complete') return undefined;
  let later = run;
  for (let step = 0; step < maxSteps; step++) {
    const { by } = detailsOf(later.progress.problem ?? later.progress.stopping?.problem, 'SUPERSEDED');
    const next = by === undefined ? undefined : await readIntactRun(table, by);
    if (!next) break;
    later = next;
  }
  if (later !== run) return later;
  const newest = (await recentRuns(table, run.repository.id)).find(
    (other) => runScope(other) === runScope(run) && other.request.intent === run.request.intent && isNewer(other, run),
  );
  return newest && readIntactRun(table, newest.id);
}
