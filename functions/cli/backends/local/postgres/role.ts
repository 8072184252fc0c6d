/** Keeps a command to the environments of the database role that it uses (P16). */
import { advised, type Step } from '../../../../../shared/errors/advice.ts';
import type { Problem } from '../../../../../shared/errors/error.ts';
import type { Policy } from '../../../../../shared/model/config/policy.ts';
import { gitCodeHost } from '../../../../../shared/platform/git/code-host.ts';
import { isProtected, policyOf } from '../../../../../shared/policy/policy.ts';
import { loadPolicy } from '../../../../../shared/store/repositories/load-policy.ts';
import { checkSide, type EnvironmentUse } from '../../../../../shared/store/sides/environment-side.ts';
import type { Store } from '../../../../queries/reader.ts';
import type { Checkout } from '../../../checkout/release.ts';
import type { Session } from '../../../model/session.ts';

interface RoleTarget extends Checkout {
  readonly environment: string;
  readonly intent?: string;
}

/** A policy that cannot be read stops the run later. Until then, the state tells which environments are production's. */
const policyAt = ({ repository, folder }: RoleTarget): Promise<Policy> =>
  loadPolicy({ codeHost: gitCodeHost(folder) }, repository).catch(() => policyOf());

/** Does nothing unless the state has roles. @throws LockkeeperError STATE_ROLE */
export async function checkRole(store: Store, place: RoleTarget, access: EnvironmentUse['access']): Promise<void> {
  if (!store.table.otherSide) return;
  const { repository, environment } = place;
  const use = { repository: repository.id, environment, access, isPlan: place.intent === 'plan' };
  await checkSide(store, { ...use, isProtected: isProtected(await policyAt(place), environment) });
}

export const accessOf = (intent: string): EnvironmentUse['access'] =>
  intent === 'destroy' || intent === 'forget' || intent === 'prune' ? 'remove' : 'write';

/** Warns a run of a protected environment that a pull request's job could write its state. */
export async function sharedRoleWarnings({ runner, store }: Session, place: RoleTarget): Promise<Problem[]> {
  if (!runner || store.table.otherSide || !isProtected(await policyAt(place), place.environment)) return [];
  const message = `${place.environment} shares its database role and key with previews, so a pull request’s job can read and change its state.`;
  const step: Step = { verb: 'state-init', to: 'give it its own', how: 'with the URL of the database’s administrator' };
  return [{ code: 'STATE_SHARED', message, ...advised(step) }];
}
