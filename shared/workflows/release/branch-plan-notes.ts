import type { Problem } from '../../errors/error.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { quoted } from '../../text/quoted.ts';

/**
 * Tells the reader of a plan from a branch what it shows.
 * @param isMerged the files come from the merge result, not from the branch's commit.
 */
export async function branchPlanNotes(
  { codeHost }: Pick<Ports, 'codeHost'>,
  { repository, commit, environment, request }: Run,
  branch: string,
  isMerged: boolean,
): Promise<Problem[]> {
  const base = repository.defaultBranch;
  const limits = traitsOf({ request }).hasReadOnlyAccess ? ', planned with read-only access' : '';
  const preview: Problem = {
    code: 'MERGE_PREVIEW',
    message: `This is what merging ${quoted(branch)} into ${base} would change in ${environment}${limits}.`,
  };
  const tip = isMerged ? undefined : await codeHost.defaultTip(repository);
  const relation = tip === undefined ? 'same' : await codeHost.ancestry(repository, commit, tip);
  if (relation !== 'behind' && relation !== 'diverged') return [preview];
  const message = `${quoted(branch)} lacks commits of ${base}, so this plan may appear to revert them.`;
  return [preview, { code: 'BRANCH_BEHIND', message, hint: `Merge ${base} into the branch and plan again.` }];
}
