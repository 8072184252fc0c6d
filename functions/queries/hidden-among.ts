/** With two database roles, the other role's environments would read as empty (P16). */

import type { Policy } from '../../shared/model/config/policy.ts';
import { isProtected } from '../../shared/policy/policy.ts';
import { sideRefusal } from '../../shared/store/sides/environment-side.ts';
import type { State } from './view.ts';

/**
 * Those of `names` whose state belongs to the other role.
 * @throws LockkeeperError STATE_ROLE if that of `selected` does.
 */
export async function hiddenAmong(
  { store, repository }: State,
  policy: Policy,
  names: readonly string[],
  selected?: string,
): Promise<string[]> {
  const hidden: string[] = [];
  for (const environment of new Set([...names, ...(selected ? [selected] : [])])) {
    const use = { repository: repository.id, environment, isProtected: isProtected(policy, environment) };
    const refusal = await sideRefusal(store.table, { ...use, access: 'read' });
    if (refusal && environment === selected) throw refusal;
    if (refusal) hidden.push(environment);
  }
  return hidden;
}
