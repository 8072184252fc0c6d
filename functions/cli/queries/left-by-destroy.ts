/** What a `destroy` did not cover although its user may have meant it. */
import { storedPlans } from '../../../shared/intake/requests/stored-plans.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import { latestRuns } from '../../../shared/store/runs/latest-runs.ts';
import { shellQuote } from '../../../shared/text/shell-quote.ts';
import type { State } from '../backends/backend.ts';
import { chosenPlan } from '../model/chosen-plan.ts';
import type { Selector, Target } from '../model/input.ts';

/** Notes whose commands lack the flags that select the state. A local destroy names the other plans itself. */
export async function leftByDestroy(
  { store, repository: { id } }: State,
  input: Selector & Target,
  { environment, scope, branch, pullRequest, plan }: RunReport,
): Promise<string[]> {
  const plansIn = async (one: string): Promise<string[]> =>
    (await storedPlans(store, { repository: id, environment, scope: one }))
      .filter(({ lines }) => lines.length > 0)
      .map(({ name }) => name);
  const destroy = (flags: string): string => `\`lockkeeper destroy --env ${shellQuote(environment)} ${flags}\``;
  const own = pullRequest === undefined ? `--branch ${shellQuote(branch ?? '')}` : `--pr ${pullRequest}`;
  const others = input.installation !== undefined && chosenPlan(input) === undefined ? await plansIn(scope) : [];
  const notes = others
    .filter((name) => name !== plan.name)
    .map(
      (name) =>
        `Plan ${name} keeps its resources. To delete them too: ${destroy(`${own} --plan ${shellQuote(name)}`)}.`,
    );
  if (pullRequest !== undefined || scope === mainScope) return notes;
  const runs = await latestRuns(store, id);
  for (const number of new Set(runs.flatMap((run) => (run.branch === branch ? (run.pullRequest ?? []) : []))))
    if ((await plansIn(`pr-${number}`)).includes(plan.name))
      notes.push(
        `Pull request #${number} of this branch keeps its resources. To delete them: ${destroy(`--pr ${number}`)}.`,
      );
  return notes;
}
