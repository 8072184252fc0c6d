import { playCase } from '../../simulation/crash/cases/case.ts';
import { cases } from '../../simulation/crash/cases/cases.ts';
import { runWithFaultAt } from '../../simulation/crash/enumerate.ts';

/** Runs a crash case or scenario and returns its violations. Each starts with an invariant id or `thrown`. */
export async function simulate(
  target: { readonly case: string } | { readonly scenario: string },
): Promise<readonly string[]> {
  if ('scenario' in target) return (await runWithFaultAt(target.scenario)).broken;
  const crashCase = cases.find(({ id }) => id === target.case);
  if (!crashCase) throw new Error(`Unknown crash case: ${target.case}`);
  return playCase(crashCase);
}
