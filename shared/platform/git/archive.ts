import { maxCheckoutBytes, packCheckout } from '../../iac/checkout/checkout.ts';
import { commitFiles } from './commit-files.ts';
import { type Git, gitFailed } from './git.ts';
import { uncommittedIn } from './uncommitted.ts';
import { folderFiles, workingFiles } from './working-files.ts';

/**
 * The packed checkout of a commit. For HEAD it is the working tree, with edits and new files but without ignored ones: people expect a command
 * to use the files that they see. Policies are read as `committed`.
 *
 * @throws LockkeeperError SOURCE_TOO_LARGE; GIT_FAILED for a commit that git does not know.
 */
export async function archiveOf(git: Git, folder: string, commit: string, only?: 'committed'): Promise<Uint8Array> {
  if (commit.startsWith('-')) throw gitFailed(`${commit} is not a commit`);
  const budget = { bytes: maxCheckoutBytes };
  if (!git.inRepository()) return packCheckout(await folderFiles(folder, budget));
  if (!only && (await git.line('rev-parse', '--verify', '--quiet', 'HEAD')) === commit) {
    const working = await workingFiles(folder, budget);
    const uncommitted = await uncommittedIn(folder, working);
    return packCheckout({ ...working, commit, ...(uncommitted.length > 0 && { uncommitted }) });
  }
  if ((await git.line('rev-parse', '--verify', '--quiet', `${commit}^{commit}`)) === undefined)
    throw gitFailed('this checkout does not have the commit');
  const gitDir = (await git.line('rev-parse', '--absolute-git-dir')) ?? '';
  return packCheckout({ ...(await commitFiles({ gitDir, folder }, commit, budget)), commit });
}
