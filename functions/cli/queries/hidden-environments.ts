import { alwaysProtected } from '../../../shared/policy/policy.ts';
import { hiddenAmong } from '../../queries/environments.ts';
import type { State } from '../../queries/reader.ts';
import { knownPolicy } from '../checkout/project/known-policy.ts';
import { declaredEnvironments } from '../checkout/project/plan-file.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';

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
