import { tellCase } from './cases/case.ts';
import { cases } from './cases/cases.ts';
import { tellId } from './enumerate.ts';
import { isPair, playPair } from './pairs.ts';
import { playSeed, seedOf } from './seeds.ts';
import type { Told } from './told.ts';

export const caseId = (name: string): string => `case/${name}`;

/** Classifies ids for the extra rows of the summary. */
export const kinds: Readonly<Record<string, (id: string) => boolean>> = {
  pairs: isPair,
  cases: (id) => id.startsWith(caseId('')),
  seeds: (id) => seedOf(id) !== undefined,
};

/** Runs a scenario, pair, case or seed. @throws Error if the id is unknown. */
export async function tellAny(id: string): Promise<Told> {
  const seed = seedOf(id);
  if (seed !== undefined) return playSeed(seed);
  if (isPair(id)) return playPair(id);
  if (!kinds['cases']?.(id)) return tellId(id);
  const found = cases.find((candidate) => [candidate.id, candidate.name].map(caseId).includes(id));
  if (!found) throw new Error(`there is no case of that name; there are:\n  ${cases.map((known) => `${known.id}: ${known.name}`).join('\n  ')}`);
  return tellCase(found);
}
