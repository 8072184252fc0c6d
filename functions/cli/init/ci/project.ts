import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { registry } from '../../../../shared/adapters/registry.ts';
import { throwProblems } from '../../../../shared/errors/details.ts';
import { codedError, usageError } from '../../../../shared/errors/error.ts';
import type { Plan } from '../../../../shared/model/config/plan.ts';
import type { Policy, PolicyPlan } from '../../../../shared/model/config/policy.ts';
import { planSpellings } from '../../../../shared/plan/plan-path.ts';
import { readPlan } from '../../../../shared/plan/read/read.ts';
import { hostedAddress } from '../../../../shared/platform/git/remote-address.ts';
import { policyOf, policyPath } from '../../../../shared/policy/policy.ts';
import { readPolicy } from '../../../../shared/policy/read/read.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { git } from '../../checkout/git/git.ts';
import { localGit } from '../../checkout/git/local-git.ts';
import { readPlanFile } from '../../checkout/project/plan-file.ts';
import { readPolicyFile } from '../../checkout/project/policy-file.ts';
import { repositoryRoot } from '../../checkout/project/project-folder.ts';
import type { Project, ReadPlan } from './pipeline.ts';

/** The texts of files that a dry run would have created. */
export interface Drafts {
  readonly plan?: string;
  readonly policy?: string;
}

/** The working tree's policy, if it has one. @throws LockkeeperError POLICY_INVALID, STACK_EXISTS */
export function policyForCi(cwd: string, draft?: string): Policy | undefined {
  const { policy, problems = [] } = (draft === undefined ? readPolicyFile(cwd) : readPolicy(draft, policyPath)) ?? {};
  throwProblems(problems);
  if (policy?.installation === undefined) return policy;
  throw codedError(
    'STACK_EXISTS',
    `The installation ${policy.installation} manages this repository, and the workflow would keep a second ledger.`,
    'To run the installation from a workflow, see docs/guides/ci.md#use-the-action-in-your-own-workflow.',
  );
}

const onDisk = (root: string, path: string): string | undefined =>
  planSpellings(path).find((one) => existsSync(join(root, one)));

export const hasListedPlan = (cwd: string, policy: Policy | undefined): boolean =>
  policy?.plans.some(({ path }) => onDisk(repositoryRoot(cwd), path)) ?? false;

/** Reads the policy's plans, and the one that `init` was run for. @throws LockkeeperError if one is invalid. */
export async function readProject(cwd: string, planPath: string | undefined, drafts: Drafts): Promise<Project> {
  const root = repositoryRoot(cwd);
  const policy = policyForCi(cwd, drafts.policy) ?? policyOf();
  const own = relative(root, resolve(cwd, planPath ?? '')).replaceAll('\\', '/');
  const isOwn = ({ path }: PolicyPlan): boolean => planSpellings(path).includes(own);
  const hasOwn = drafts.plan !== undefined || (planPath !== undefined && existsSync(join(root, own)));
  if (hasOwn && !policy.plans.some(isOwn))
    throw usageError(
      `The workflow runs the plans that ${policyPath} lists, and ${quoted(own)} is not among them.`,
      `Add \`{ name: app, path: ${JSON.stringify(own)} }\` under \`plans\` in ${policyPath}, then run this command again.`,
    );
  const plans = policy.plans.map((listed): ReadPlan => {
    if (drafts.plan !== undefined && isOwn(listed))
      return { ...listed, plan: readPlan(drafts.plan, own, registry).plan as Plan };
    const path = onDisk(root, listed.path) ?? listed.path;
    return { ...listed, path, plan: readPlanFile(root, path).plan };
  });
  const { defaultBranch, notes } = await defaultBranchOf(root);
  const unsafe = [defaultBranch, ...plans.map(({ path }) => path)].find((text) => /\$\{\{|\$\[\[|\p{Cc}/u.test(text));
  if (unsafe !== undefined) throw usageError(`A CI host would read ${quoted(unsafe)} as an expression.`, 'Rename it.');
  return { root, defaultBranch, policy, plans, notes };
}

/** The host of the repository's remote, in lower case. Both vendors have a second name for SSH on port 443. */
export async function projectHostOf(root: string): Promise<string | undefined> {
  const remote = (await localGit(root))?.remote;
  return (
    remote &&
    hostedAddress(remote)
      ?.split('/')[0]
      ?.replace(/^(alt)?ssh\.(?=git(hub|lab)\.com$)/, '')
  );
}

/** A repository that was not cloned does not record its default branch. If it has no `main`, it is the current one. */
async function defaultBranchOf(root: string): Promise<Pick<Project, 'defaultBranch' | 'notes'>> {
  const { defaultBranch = 'main', branch } = (await localGit(root))?.facts ?? {};
  const refs = await git(root, 'for-each-ref', `refs/heads/${defaultBranch}`, `refs/remotes/*/${defaultBranch}`);
  if (!refs.ok || refs.text !== '' || (branch ?? defaultBranch) === defaultBranch) return { defaultBranch, notes: [] };
  const note = `Assumed that ${branch} is the default branch. If it is not, run \`git remote set-head origin --auto\`.`;
  return { defaultBranch: branch as string, notes: [note] };
}
