import { codedError } from '../errors/error.ts';
import type { Policy } from '../model/config/policy.ts';
import { didYouMean } from '../text/nearest.ts';
import { listed, quoted } from '../text/quoted.ts';
import { environmentsIn } from './policy.ts';

/** A typo would otherwise leave the intended environment open without a word. @throws LockkeeperError ENV_UNKNOWN */
export function assertKnownEnvironment(policy: Policy, environment: string): void {
  const known = environmentsIn(policy);
  if (known.includes(environment)) return;
  throw codedError(
    'ENV_UNKNOWN',
    `Unknown environment ${quoted(environment)}${didYouMean(environment, known)}. Known environments: ${listed(known)}.`,
    'Use a known environment, or add this one under `environments` in lockkeeper.yaml.',
  );
}
