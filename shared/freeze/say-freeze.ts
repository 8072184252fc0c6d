import { type MarkWorld, markIfThere } from '../dashboard/mark.ts';
import { LockkeeperError } from '../errors/error.ts';
import { didYouMean } from '../errors/nearest.ts';
import { listed, quoted } from '../errors/quoted.ts';
import { environmentsIn } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import { queueStep } from '../run/phase.ts';
import { openQuestions } from '../run/questions.ts';
import { type Freeze, freeze, unfreeze, type Word } from './freeze.ts';

/** A freeze's unparsed end time and reason, or `thaw` to unfreeze. */
export type Said = { readonly until: string; readonly reason: string } | 'thaw';

/**
 * Freezes or unfreezes an environment, then updates the dashboard and wakes the affected runs that await approval. After a crash, the sweep
 * wakes them.
 * @throws LockkeeperError ENV_UNKNOWN; USAGE for an invalid end or reason.
 */
export async function sayFreeze(
  world: MarkWorld,
  { policy, repository, environment }: { readonly policy: Policy; readonly repository: { readonly id: string }; readonly environment: string },
  said: Said,
  word: Word,
): Promise<Freeze | undefined> {
  judgeEnvironment(policy, environment);
  const made = said === 'thaw' ? undefined : await freeze(world, repository.id, environment, word, said.until, said.reason);
  if (said === 'thaw') await unfreeze(world, repository.id, environment, word);
  await markIfThere(world, repository.id);
  for (const { run } of await openQuestions(world, repository.id)) {
    if (run.environment === environment || run.protects?.includes(environment)) await queueStep(world, run);
  }
  return made;
}

/** A typo would otherwise silently leave the intended environment unfrozen. */
function judgeEnvironment(policy: Policy, environment: string): void {
  const known = environmentsIn(policy);
  if (known.includes(environment)) return;
  const message = `Unknown environment ${quoted(environment)}${didYouMean(environment, known)}. Known environments: ${listed(known)}.`;
  throw new LockkeeperError({ code: 'ENV_UNKNOWN', message, hint: 'Use a known environment, or add this one under `environments` in lockkeeper.yaml.' });
}
