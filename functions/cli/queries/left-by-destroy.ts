/** What a `destroy` did not cover although its user may have meant it. */

import { say } from '../../../shared/advice/sentences.ts';
import type { StepScope } from '../../../shared/errors/advice.ts';
import { storedPlans } from '../../../shared/intake/requests/stored-plans.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import { latestRuns } from '../../../shared/store/runs/latest-runs.ts';
import { readerOf } from '../../queries/reader.ts';
import type { State } from '../../queries/view.ts';
import { chosenPlan } from '../model/chosen-plan.ts';
import type { Selector, Target } from '../model/input.ts';

/** A local destroy names the other plans itself. */
export async function leftByDestroy(
  { store, repository: { id } }: State,
  input: Selector & Target,
  { environment, scope, branch, pullRequest, plan }: RunReport,
): Promise<string[]> {
  const plansIn = async (one: string): Promise<string[]> =>
    (await storedPlans(store, { repository: id, environment, scope: one }))
      .filter(({ lines }) => lines.length > 0)
      .map(({ name }) => name);
  const destroy = (note: string, to: string, place: StepScope): string =>
    say(readerOf(input), note, { verb: 'destroy', scope: { environment, ...place }, to });
  const others = input.installation !== undefined && chosenPlan(input) === undefined ? await plansIn(scope) : [];
  const notes = others
    .filter((name) => name !== plan.name)
    .map((name) =>
      destroy(`Plan ${name} keeps its resources.`, 'delete them too', { pullRequest, branch, plan: name }),
    );
  if (pullRequest !== undefined || scope === mainScope) return notes;
  const runs = await latestRuns(store, id);
  for (const number of new Set(runs.flatMap((run) => (run.branch === branch ? (run.pullRequest ?? []) : []))))
    if ((await plansIn(`pr-${number}`)).includes(plan.name))
      notes.push(
        destroy(`Pull request #${number} of this branch keeps its resources.`, 'delete them', { pullRequest: number }),
      );
  return notes;
}
