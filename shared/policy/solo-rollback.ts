import type { Policy } from '../model/config/policy.ts';
import { hasPurpose, purposeIf, type WithPurpose } from '../model/run/purpose/purpose.ts';
import { environmentPolicy } from './policy.ts';

/** With `--include`, a rollback may delete data or run a migration, which no policy leaves to one person by this key. */
export const isPlainRollback = (run: WithPurpose): boolean =>
  hasPurpose(run, 'rollback') && purposeIf(run, 'rollback')?.include === undefined;

/** The quorum of a plain rollback, if all of these environments have `solo_rollback`. */
export const soloQuorum = (
  policy: Policy,
  environments: readonly string[],
): { readonly required: 1; readonly allowSelf: true } | undefined =>
  environments.length > 0 && environments.every((one) => environmentPolicy(policy, one).soloRollback)
    ? { required: 1, allowSelf: true }
    : undefined;
