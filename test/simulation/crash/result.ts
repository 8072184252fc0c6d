import { coverageOf, type InvariantCoverage } from './coverage.ts';
import type { Simulator } from './simulator.ts';

/** The result of one scenario, pair, case or seed. */
export interface SimulationResult {
  /** Violations, each starting with an invariant id or `thrown`. */
  readonly broken: readonly string[];
  readonly trace: Simulator['trace'];
  readonly deliveries: number;
  /** Whether the fault was actually injected. */
  readonly befell: boolean;
  readonly judged: InvariantCoverage;
}

/** Prefixes an error with `thrown` unless it names an invariant. */
export function violationOf(error: unknown): string {
  const said = error instanceof Error ? error.message : String(error);
  return /^I\d+: /.test(said) ? said : `thrown: ${(error instanceof Error && error.stack) || said}`;
}

export async function collectResult(
  simulator: Simulator,
  story: () => Promise<readonly string[]>,
  befell: () => boolean = () => true,
): Promise<SimulationResult> {
  const broken = await story().catch((error: unknown) => [violationOf(error)]);
  return {
    broken,
    trace: simulator.trace,
    deliveries: simulator.deliveries,
    befell: befell(),
    judged: coverageOf(simulator),
  };
}
