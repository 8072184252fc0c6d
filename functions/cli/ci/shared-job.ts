import type { HintFlags } from '../../queries/reader.ts';
import { inCi } from '../checkout/git/ci-variables.ts';
import { stateUrlOf } from '../checkout/state-variables.ts';
import type { Context } from '../model/context.ts';
import type { Target } from '../model/input.ts';

/** Where a command runs whose state is in PostgreSQL. Undefined for any other state. */
export function sharingOf(target: Target, environment: Context['environment']): HintFlags['sharing'] {
  if (stateUrlOf(target, environment) === undefined) return undefined;
  return inCi(environment) ? 'job' : 'terminal';
}

/** Whether the command runs in a CI job with PostgreSQL state. Its decisions are then those of the host's user. */
export const isSharedJob = (target: Target, environment: Context['environment']): boolean =>
  sharingOf(target, environment) === 'job';
