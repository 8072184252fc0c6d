import { type Judged, judgedOf } from './judged.ts';
import type { Simulator } from './simulator.ts';

/** The result of one scenario, pair, case or seed. */
export interface Told {
  /** Violations, each starting with an invariant id or `thrown`. */
  readonly broken: readonly string[];
  readonly trace: Simulator['trace'];
  readonly deliveries: number;
  /** Whether the fault was actually injected. */
  readonly befell: boolean;
  readonly judged: Judged;
}

/** Prefixes an error with `thrown` unless it names an invariant. */
export function sentenceOf(error: unknown): string {
  const said = error instanceof Error ? error.message : String(error);
  return /^I\d+: /.test(said) ? said : `thrown: ${(error instanceof Error && error.stack) || said}`;
}

export async function toldOf(simulator: Simulator, story: () => Promise<readonly string[]>, befell: () => boolean = () => true): Promise<Told> {
  const broken = await story().catch((error: unknown) => [sentenceOf(error)]);
  return { broken, trace: simulator.trace, deliveries: simulator.deliveries, befell: befell(), judged: judgedOf(simulator) };
}
