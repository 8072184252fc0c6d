import type { Invariant } from '../coverage.ts';
import { collectResult, type SimulationResult, violationOf } from '../result.ts';
import { runFinalChecks } from '../scenario.ts';
import { openSimulator, type Simulator, type SimulatorOptions } from '../simulator.ts';

/** A model's counterexample, replayed against the real code by pausing and crashing workers at chosen calls. */
export interface Case {
  /** Stable identifier, used by mutants and `--case`. */
  readonly id: string;
  /** Describes what happens. */
  readonly name: string;
  /** Ids from `counterexamples.ts`, such as `m3-phase 3-A`. */
  readonly source: string;
  /** The invariants that this case tests. */
  readonly guards: readonly Invariant[];
  readonly options?: SimulatorOptions;
  /** May stop at any point. Reports extra violations by throwing an error that starts with the invariant's id. */
  play(simulator: Simulator): Promise<void>;
}

/** Runs a case until idle, checks the invariants, then runs the common final checks. */
export async function runCase({ options, play }: Pick<Case, 'options' | 'play'>): Promise<SimulationResult> {
  const simulator = openSimulator(options);
  return collectResult(simulator, async () => {
    const broken: string[] = [];
    const said = (error: unknown): void => void broken.push(violationOf(error));
    await play(simulator).catch(said);
    await simulator.runUntilIdle().catch(said);
    broken.push(...simulator.violations());
    return broken.length > 0 ? broken : finishCase(simulator);
  });
}

/** Clears provider faults and completes the deployment, so that the final release can succeed. */
async function finishCase(simulator: Simulator): Promise<readonly string[]> {
  const { code, provider } = simulator.harness;
  const pull = code.pulls.get(7);
  const commit = pull?.head.sha ?? code.tips.get('main') ?? '';
  provider.faults.clear();
  provider.deploy(commit, 'success');
  return runFinalChecks(simulator, { commit, ...(pull ? { pull: 7 } : {}) });
}

/** Runs a case and returns its violations. */
export const playCase = async (one: Pick<Case, 'options' | 'play'>): Promise<readonly string[]> =>
  (await runCase(one)).broken;
