import type { LineCommandRequest } from '../../../../events/line-command.ts';
import { say, spellProblem } from '../../../../shared/advice/sentences.ts';
import type { StepScope } from '../../../../shared/errors/advice.ts';
import { usageError } from '../../../../shared/errors/error.ts';
import { storedPlans } from '../../../../shared/intake/requests/stored-plans.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { mainScope } from '../../../../shared/plan/scope.ts';
import { latestRuns } from '../../../../shared/store/runs/latest-runs.ts';
import { listed } from '../../../../shared/text/quoted.ts';
import { readerOf, type State } from '../../../queries/reader.ts';
import type { PlanChoice } from '../../backends/backend.ts';
import { namesScope } from '../../backends/find-pull-request.ts';
import {
  buildLineCommand,
  chosenPlan,
  type Input,
  type LineVerb,
  ledgerOptions,
  moveTarget,
  type RunCommand,
  type Selector,
  selectionOptions,
  type Target,
  worksFromLedger,
} from '../../model/input.ts';
import { runResult, withTimeout } from '../../output/run-result.ts';
import type { CommandHandler } from '../command.ts';
import { forEachPlan } from './each-plan.ts';

type RunInput = Input<
  never,
  | 'reconcile'
  | 'recreate'
  | 'wait'
  | 'waitTimeout'
  | 'line'
  | 'all'
  | 'orphans'
  | 'yes'
  | 'to'
  | 'as'
  | 'only'
  | 'target'
  | 'replace'
  | 'ifUnplanned'
>;

/** `plan`, `apply`, `destroy`, `prune`, `forget`, `move` and `recover`: starts a run and waits until it pauses or finishes. */
export function runCommand(intent: RunCommand, lineCommand?: LineCommandRequest): CommandHandler<RunInput> {
  return async ({ ifUnplanned, ...input }, context) => {
    if (ifUnplanned) {
      const { applyIfUnplanned } = await import('./if-unplanned.ts');
      return applyIfUnplanned(input, context, async () => runCommand(intent)(input, context));
    }
    const { backend } = context;
    const { reconcile = false, recreate } = input;
    const options = {
      reconcile,
      ...(recreate && { recreate: [...recreate] }),
      ...selectionOptions(input),
      ...ledgerOptions({ ...input, command: intent }),
    };
    const target = moveTarget(input);
    const plans = worksFromLedger(intent) ? coveredPlans(intent, input, await backend.plansInScope(input)) : [];
    return forEachPlan(input, plans, async (selected) => {
      const outcome = await backend.run({ ...selected, ...target, intent, options, lineCommand });
      const { report, facts, timeout, removals = [] } = outcome;
      // A local command that names no scope has already asked `gh` and reported the other scopes.
      if (intent === 'destroy' && (input.installation !== undefined || namesScope(input, context))) {
        const left = await backend.read((state) => leftByDestroy(state, selected, report)).catch(() => []);
        for (const note of left) context.reporter.note(note);
      }
      const result = { ...runResult(report, selected, facts), ...(removals.length > 0 && { removals }) };
      return timeout ? withTimeout(result, spellProblem(timeout, readerOf(input, report))) : result;
    });
  };
}

/** @throws LockkeeperError USAGE if a `forget` or `move` could mean several plans. */
function coveredPlans(intent: RunCommand, { line, to }: RunInput, all: readonly PlanChoice[]): string[] {
  const holders = all.filter(({ plan, lines }) => plan !== to && (line === undefined || lines.includes(line)));
  const plans = (holders.length > 0 ? holders : all.slice(0, 1)).map(({ plan }) => plan);
  if (plans.length <= 1 || (intent !== 'forget' && intent !== 'move')) return plans;
  throw usageError(`Several plans have such resources: ${listed(plans)}.`, 'Select one with --plan.');
}

/** What a `destroy` did not cover although its user may have meant it. A local destroy names the other plans itself. */
async function leftByDestroy(
  { store, repository: { id } }: State,
  input: Selector & Target,
  { environment, scope, branch, pullRequest, plan }: RunReport,
): Promise<string[]> {
  const plansIn = async (inScope: string): Promise<string[]> =>
    (await storedPlans(store, { repository: id, environment, scope: inScope }))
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

/** `adopt`, `accept`, `reconcile`, `recreate` and `confirm`: an apply with an instruction for one line. */
export function applyLineCommand(verb: LineVerb): CommandHandler<Input<'line', 'until' | 'reason'>> {
  return (input, context) => runCommand('apply', buildLineCommand(input, verb))(input, context);
}
