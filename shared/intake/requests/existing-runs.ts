import { detailsOf } from '../../errors/details.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { isWithheld } from '../../model/run/preview-state.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isPartialRun } from '../../model/run/purpose/selection.ts';
import { followsBranch, type Run, runScope } from '../../model/run/run.ts';
import type { Table } from '../../ports/table.ts';
import { readHead } from '../../store/ledger/head.ts';
import type { NewRun } from '../../store/runs/create-run.ts';
import { takesBack } from '../../store/runs/open-runs.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';

type PlanScope = Pick<NewRun, 'repository' | 'plan' | 'environment' | 'scope'>;

const runsAt = (runs: readonly Run[], { plan, environment, scope }: PlanScope): Run[] =>
  runs.filter((run) => run.scope === scope && run.plan.name === plan.name && run.environment === environment);

/** The applies and destroys that count in a scope, newest first. A run that failed or was rejected counts: only a person repeats it. */
export const effectiveRuns = (runs: readonly Run[], place: PlanScope): Run[] =>
  runsAt(runs, place).filter(
    (run) =>
      ['follow', 'apply', 'destroy'].includes(run.request.intent) &&
      !traitsOf(run).isPartial &&
      // A preview check may yet find that it has nothing to do.
      !(hasPurpose(run, 'preview-check') && run.kind === undefined) &&
      (run.outcome !== 'superseded' || wasRolledBack(run, runs)) &&
      run.outcome !== 'stale',
  );

/** Such a release has no successor. Its push would look lost, and the sweep would bring the fault back. */
function wasRolledBack({ progress }: Run, runs: readonly Run[]): boolean {
  const problem = progress.problem ?? progress.stopping?.problem;
  const by = problem && detailsOf(problem, 'SUPERSEDED').by;
  return runs.some((run) => run.id === by && hasPurpose(run, 'rollback'));
}

/** Whether the commit already has this run, and no later event has undone it. */
export async function hasRun(table: Table, runs: readonly Run[], wanted: NewRun): Promise<boolean> {
  const { commit, branch } = wanted;
  if (wanted.purpose.name === 'merge-preview')
    return runsAt(runs, wanted).some((run) => hasPurpose(run, 'merge-preview') && run.commit === commit);
  if (runs.some((run) => takesBack(run, runScope(wanted), commit))) return true;
  // An unfinished run of a former default branch, or one of another commit that has not started, is about to be superseded.
  const isObsolete = (run: Run): boolean =>
    (run.pullRequest === undefined && run.branch !== branch && !hasEnded(run)) ||
    (run.phase === 'preparing' && run.commit !== commit);
  const effective = effectiveRuns(runs, wanted).filter((run) => !isObsolete(run));
  const [newest] = effective;
  if (!newest) return hasOlderRun(table, wanted);
  // What a person applied or destroyed after the commit's run stays.
  const decisive = followsBranch(newest) || newest.commit === commit ? newest : effective.find(followsBranch);
  return decisive?.commit === commit && !wasClosed(decisive);
}

/** A destroy for which the policy gave the reason leaves the commit handled. */
function wasClosed(run: Run): boolean {
  const { previewState: preview } = run.settings;
  const isByPolicy = isWithheld(preview) && !(preview.state === 'skipped' && preview.reason === 'closed');
  return followsBranch(run) && run.kind === 'destroy' && !isByPolicy;
}

/** For a run that has expired or is too old to be listed. */
async function hasOlderRun(table: Table, wanted: NewRun): Promise<boolean> {
  const head = await readHead(table, runScope(wanted));
  const last = head?.history.at(-1);
  if (last?.sha === wanted.commit && !last.partial && (!head?.tombstone || wanted.pullRequest === undefined))
    return true;
  const open = await Promise.all((head?.openRuns ?? []).map((id) => readIntactRun(table, id)));
  return open.some(
    (run) =>
      run?.commit === wanted.commit &&
      run.branch === wanted.branch &&
      run.kind === 'apply' &&
      !isPartialRun(run) &&
      !hasEnded(run),
  );
}

/** Whether a closed pull request's scope has its destroy. A run that has not started will find the pull request closed. */
export function hasDestroy(runs: readonly Run[], place: PlanScope): boolean {
  const [newest] = effectiveRuns(runs, place);
  if (!newest) return false;
  if (newest.kind !== 'destroy') return followsBranch(newest) && newest.kind === undefined && !hasEnded(newest);
  // A partial release since then may have created resources again.
  const later = runsAt(runs.slice(0, runs.indexOf(newest)), place);
  return !later.some((run) => run.kind === 'apply' && traitsOf(run).isPartial);
}
