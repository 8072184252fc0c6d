import { hasEnded, isAwaitingApproval, phaseLabels } from '../../model/phase/phase.ts';
import { hasPurpose } from '../../model/run/purpose.ts';
import { isDashboardRun, type Run } from '../../model/run/run.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { latestRuns } from '../runs/latest-runs.ts';
import { readStaleRecords } from './stale-plans.ts';

type Reads = Pick<BasePorts, 'table'>;

const short = (id: string): string => id.slice(0, 12);

/** Explains why a recent approval request is closed and what to do next. Returns undefined if no recent run made it. */
export async function explainClosedRequest(
  store: Reads,
  repository: string,
  prefix: string,
): Promise<{ message: string; hint?: string } | undefined> {
  for (const run of await latestRuns(store, repository)) {
    const message = await explainClosedRequestInRun(store, run, prefix);
    if (message === undefined) continue;
    const hint = run.approval.review ? closedPreviewHint : nextStepHint(run);
    return { message, ...(hint === undefined ? {} : { hint }) };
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

const closedPreviewHint =
  'Use the plan on its latest “after merge” check or, once it is merged, run `lockkeeper run list` to list pending approvals.';

function supersededReason({ outcome, progress }: Run): string {
  const why = progress.problem ?? progress.stopping?.problem;
  return outcome === 'superseded' && why ? ` ${why.message}` : '';
}

export function nextStepHint(run: Pick<Run, 'id' | 'phase' | 'outcome' | 'request'>): string | undefined {
  const id = short(run.id);
  if (isAwaitingApproval(run)) return undefined;
  if (!hasEnded(run)) return `Run \`lockkeeper run cancel ${id}\` to stop the run before its next write.`;
  switch (run.outcome) {
    case 'rejected':
    case 'expired':
    case 'cancelled':
    case 'failed':
      return isDashboardRun(run)
        ? 'Select the checkbox on the dashboard again.'
        : `Run \`lockkeeper run retry ${id}\` to plan again and request a new approval.`;
    case 'superseded':
    case 'stale':
      return 'Run `lockkeeper run list` to list pending approvals.';
    default:
      if (hasPurpose(run, 'rollback')) return 'Run `lockkeeper status` to see what is live.';
      return `Run \`lockkeeper run receipt ${id}\` to see its changes, or \`lockkeeper run undo ${id}\` to remove what it created. With \`--restore\`, that also takes back its updates.`;
  }
}
