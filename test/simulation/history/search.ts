/** Plays the history of a seed, and explains a failure. */
import { generateDriftHistory } from './model/drift-history.ts';
import { generateHistory, type History, type Profile } from './model/generate.ts';
import { type Outcome, playHistory } from './play.ts';
import { shrink } from './shrink.ts';
import { type VariantName, variants } from './variants.ts';

export function historyOf(variant: VariantName, seed: number, changes: Partial<Profile> = {}): History {
  const profile = { ...variants[variant].profile, ...changes };
  return (profile.drift ? generateDriftHistory : generateHistory)(seed, profile);
}

export const play = (variant: VariantName, history: History): Promise<Outcome> =>
  playHistory(history, variants[variant].open);

export const traceText = ({ violation, trace }: Outcome): string =>
  [...trace, violation ? `${violation.rule}: ${violation.message}` : 'No rule was broken.'].join('\n');

/** Shrinks a history that has failed. Returns the smallest one and its outcome. */
export async function minimize(
  variant: VariantName,
  history: History,
  failed: Outcome,
): Promise<{ history: History; outcome: Outcome }> {
  let outcome = failed;
  const smallest = await shrink(history, async (simpler) => {
    const tried = await play(variant, simpler);
    const fails = tried.violation?.rule === failed.violation?.rule;
    if (fails) outcome = tried;
    return fails;
  });
  return { history: smallest, outcome };
}

export const replayCommand = (variant: VariantName, seed: number): string =>
  `npm run test:history -- --on ${variant} --seed ${seed}`;

/** Plays the seeds, and returns how often each situation came up. @throws Error with the shrunk history and a replay command. */
export async function searchHistories(variant: VariantName, seeds: Iterable<number>): Promise<Outcome['seen']> {
  const seen: Record<string, number> = {};
  for (const seed of seeds) {
    const history = historyOf(variant, seed);
    const outcome = await play(variant, history);
    if (outcome.violation)
      throw new Error(
        `${traceText((await minimize(variant, history, outcome)).outcome)}\nReplay: ${replayCommand(variant, seed)}`,
      );
    addCounts(seen, outcome.seen);
  }
  return seen;
}

export function addCounts(total: Record<string, number>, more: Outcome['seen']): void {
  for (const [what, count] of Object.entries(more)) total[what] = (total[what] ?? 0) + count;
}

export const seedsFrom = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => first + index);
