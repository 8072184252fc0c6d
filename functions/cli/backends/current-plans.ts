import { realpathSync } from 'node:fs';
import { defaultPlanName, defaultPlanPath } from '../../../shared/model/config/plan.ts';
import type { CurrentPlans } from '../../queries/former-plans.ts';
import type { State } from '../../queries/reader.ts';
import { listedPlans } from '../checkout/project/listed-plans.ts';
import { isFile, isPlanName } from '../checkout/project/plan-name.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import type { Target } from '../model/input.ts';

/** Undefined if the policy is too broken to tell. */
export async function currentPlansIn(
  cwd: string,
  repository: State['repository'],
  { installation }: Pick<Target, 'installation'>,
): Promise<CurrentPlans | undefined> {
  const root = realpathSync(repositoryRoot(cwd));
  const { plans, problem } = await listedPlans({ folder: root, repository });
  const listed = plans.length > 0 ? plans : [{ name: defaultPlanName, path: defaultPlanPath }];
  if (problem) return undefined;
  const isPlanFile = (name: string): boolean => !isPlanName(name) && isFile(root, name);
  return installation === undefined ? { listed, checkout: { root, cwd: realpathSync(cwd), isPlanFile } } : { listed };
}
