import { play } from './interleave.ts';

export interface Searched {
  /** One text for each interleaving that broke, with the command that reproduces it. */
  readonly broken: readonly string[];
  readonly tally: Readonly<Record<string, number>>;
}

export interface SearchOptions {
  readonly from: number;
  readonly count: number;
  /** Goes on after a violation. */
  readonly all?: boolean | undefined;
  readonly onTrace?: ((trace: readonly string[]) => void) | undefined;
}

/** How many interleavings a search plays unless it is told otherwise. */
export const defaultCount = 2_000;

/** Plays consecutive seeds until one breaks. */
export async function search({ from, count, all, onTrace }: SearchOptions): Promise<Searched> {
  const tally: Record<string, number> = {};
  const broken: string[] = [];
  for (let seed = from; seed < from + count && (all || broken.length === 0); seed += 1) {
    const played = await play(seed);
    for (const [name, times] of Object.entries(played.tally)) tally[name] = (tally[name] ?? 0) + times;
    onTrace?.(played.trace);
    if (played.broken.length === 0) continue;
    broken.push(
      `interleaving ${seed} broke:\n  ${played.broken.join('\n  ')}\nreproduce with: node test/simulation/interleaving/run.ts --seed ${seed}`,
    );
  }
  return { broken, tally };
}
