import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { orUndefined } from '../../../../shared/errors/error.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import { policyPath } from '../../../../shared/policy/policy.ts';
import { readPolicy } from '../../../../shared/policy/read/read.ts';
import { planNamePattern } from '../../../../shared/policy/schema/file.ts';
import { git } from '../git/git.ts';
import { pathInRepository } from '../git/pushed.ts';

/** A value of `--plan` or `--to` as an installation expects it: a plan's name, or a path from the repository root. */
export const planReference = (root: string, cwd: string, plan: string): string =>
  isPlanName(plan) && !isFile(cwd, plan) ? plan : pathInRepository(root, cwd, plan);

/** Returns an empty list if no committed policy is valid. */
export const configuredPlans = async (root: string): Promise<Policy['plans']> =>
  (await committedPolicies(root))[0]?.plans ?? [];

/** The policy of the last fetched default branch, then of HEAD. For reads only: writes use the current policy. */
export async function committedPolicies(root: string): Promise<Policy[]> {
  const shown = await Promise.all(
    ['refs/remotes/origin/HEAD', 'HEAD'].map((commit) => git(root, 'show', `${commit}:${policyPath}`)),
  );
  return shown.flatMap((result) =>
    result.ok ? (readPolicy(result.text, policyPath, { anyScheme: true }).policy ?? []) : [],
  );
}

/** Whether a word could be the name of a plan in the policy. */
export const isPlanName = (word: string): boolean => planNamePattern.test(word);

export const isFile = (folder: string, path: string): boolean =>
  orUndefined(() => statSync(resolve(folder, path)).isFile()) ?? false;
