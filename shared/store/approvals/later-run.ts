import { detailsOf } from '../../errors/details.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Table } from '../../ports/table.ts';
import { recentRuns } from '../runs/latest-runs.ts';
import { isNewer } from '../runs/open-runs.ts';
import { readIntactRun } from '../runs/run-store.ts';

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
    (one) => runScope(one) === runScope(run) && one.request.intent === run.request.intent && isNewer(one, run),
  );
  return newest && readIntactRun(table, newest.id);
}
