import { plain } from '../../../../shared/render/text/escape.ts';
import type { CommandResult } from '../../../queries/result.ts';
import type { Backend } from '../../backends/backend.ts';
import type { Selector } from '../../model/input.ts';

/** Runs a command for each plan in turn. The result is that of the first one to fail, else of the first, with all of them under `plans`. */
export async function forEachPlan<I extends Selector>(
  input: I,
  plans: readonly string[],
  run: (input: I) => Promise<CommandResult>,
): Promise<CommandResult> {
  if (plans.length <= 1) return run(plans[0] === undefined ? input : { ...input, plan: plans[0], planGiven: true });
  const results: { readonly plan: string; readonly result: CommandResult }[] = [];
  for (const plan of plans) results.push({ plan, result: await run({ ...input, plan, planGiven: true }) });
  const { result: leading } =
    results.find(({ result }) => result.exit !== 0) ?? (results[0] as (typeof results)[number]);
  return {
    ...leading,
    parts: results.map(({ result }) => result),
    document: { ...leading.document, plans: results.map(({ plan, result }) => ({ plan, ...result.document })) },
    text: (screen) => results.map(({ plan, result }) => `Plan ${plain(plan)}:\n${result.text(screen)}`).join('\n'),
  };
}

/** One plan for each ledger that a command without `--plan` shows. */
export async function plansToRead(selector: Selector, backend: Backend): Promise<string[]> {
  const choices = await backend.plansInScope(selector);
  return [...new Map(choices.map(({ ledger, plan }) => [ledger, plan])).values()];
}
