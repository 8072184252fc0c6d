import type { Git } from './git.ts';

/** Whether a local branch is missing from every remote, without network access. False if the checkout cannot tell, as a single-branch clone cannot. */
export async function isUnpushed(git: Git, branch: string): Promise<boolean> {
  if (!git.inRepository()) return false;
  const exists = async (ref: string): Promise<boolean> => (await git.run('show-ref', '--verify', '--quiet', ref)).yes;
  const refspecs = (await git.line('config', '--get-regexp', '^remote\\..*\\.fetch$'))?.split('\n') ?? [];
  if (refspecs.length === 0 || !(await exists(`refs/heads/${branch}`))) return false;
  for (const refspec of refspecs) {
    const tracking = /refs\/heads\/\*:(.+)\*$/.exec(refspec)?.[1];
    if (tracking === undefined || (await exists(`${tracking}${branch}`))) return false;
  }
  return true;
}
