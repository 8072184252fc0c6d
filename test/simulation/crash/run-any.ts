import { runCase } from './cases/case.ts';
import { cases } from './cases/cases.ts';
import { runById } from './enumerate.ts';
import { isPair, playPair } from './pairs.ts';
import type { SimulationResult } from './result.ts';
import { playSeed, seedOf } from './seeds.ts';

export const caseId = (name: string): string => `case/${name}`;

/** Classifies ids for the extra rows of the summary. */
export const kinds: Readonly<Record<string, (id: string) => boolean>> = {
  pairs: isPair,
  cases: (id) => id.startsWith(caseId('')),
  seeds: (id) => seedOf(id) !== undefined,
};

/** Runs a scenario, pair, case or seed. @throws Error if the id is unknown. */
export async function runAny(id: string): Promise<SimulationResult> {
  const seed = seedOf(id);
  if (seed !== undefined) return playSeed(seed);
  if (isPair(id)) return playPair(id);
  if (!kinds['cases']?.(id)) return runById(id);
  const found = cases.find((candidate) => [candidate.id, candidate.name].map(caseId).includes(id));
  if (!found)
    throw new Error(
      `there is no case of that name; there are:\n  ${cases.map((known) => `${known.id}: ${known.name}`).join('\n  ')}`,
    );
  return runCase(found);
}
