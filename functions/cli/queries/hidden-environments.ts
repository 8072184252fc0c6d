/** With two database roles, the other role's environments would read as empty (P16). */

import type { Policy } from '../../../shared/model/config/policy.ts';
import { alwaysProtected, isProtected } from '../../../shared/policy/policy.ts';
import { sideRefusal } from '../../../shared/store/sides/environment-side.ts';
import type { State } from '../backends/backend.ts';
import { knownPolicy } from '../checkout/known-policy.ts';
import { declaredEnvironments } from '../checkout/plan-file.ts';
import { repositoryRoot } from '../checkout/project-folder.ts';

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

/**
 * What a list of every environment leaves out, as far as the policy and its plans name environments.
 * @param selected the list covers only this one. @throws LockkeeperError STATE_ROLE if the other role has it.
 */
export async function hiddenEnvironments(state: State, cwd: string, selected?: string): Promise<string[]> {
  if (!state.store.table.otherSide) return [];
  const policy = await knownPolicy(cwd, state.repository);
  const ofPlans = policy.plans.flatMap(({ path, events }) => [
    ...(declaredEnvironments(repositoryRoot(cwd), path).declared ?? []),
    ...events.pullRequest,
    ...events.push,
  ]);
  const names = ['preview', ...ofPlans, ...Object.keys(policy.environments), alwaysProtected];
  return hiddenAmong(state, policy, selected === undefined ? names : [], selected);
}

export const hiddenNotes = (hidden: readonly string[]): string[] =>
  hidden.length === 0 ? [] : [`Not shown, because the other database role has the state: ${hidden.join(', ')}.`];
