import { play } from './interleave.ts';

export interface Searched {
  /** One text for each interleaving that broke, with the command that reproduces it. */
  readonly broken: readonly string[];
  readonly tally: Readonly<Record<string, number>>;
}

export interface SearchOptions {
  readonly seeds: readonly number[];
  /** Goes on after a violation. */
  readonly all?: boolean | undefined;
  readonly onTrace?: ((trace: readonly string[]) => void) | undefined;
}

/** Plays the seeds until one breaks. */
export async function search({ seeds, all, onTrace }: SearchOptions): Promise<Searched> {
  const tally: Record<string, number> = {};
  const broken: string[] = [];
  for (const seed of seeds) {
    const played = await play(seed);
    for (const [name, times] of Object.entries(played.tally)) tally[name] = (tally[name] ?? 0) + times;
    onTrace?.(played.trace);
    if (played.broken.length === 0) continue;
    broken.push(
      `interleaving ${seed} broke:\n  ${played.broken.join('\n  ')}\nreproduce with: node test/simulation/interleaving/run.ts --seed ${seed}`,
    );
    if (!all) break;
  }
  return { broken, tally };
}
