import { maxBytes } from '../../../../shared/input/limits.ts';
import { runGit } from '../../../../shared/platform/git/git-process.ts';

/** Sized for reading whole files and for slow remotes. */
const limits = { timeoutMs: 60_000, maxBytes: 8 * 1024 * 1024 };

/** `status` is null if git is missing or was killed. `stderr` holds only the first line. */
export type GitResult =
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly status: number | null; readonly stderr: string };

/** Runs git in a folder, with password prompts disabled. */
export const git = (folder: string, ...args: string[]): Promise<GitResult> => gitWith({})(folder, ...args);

/** Fetches without creating tags or overwriting the user's FETCH_HEAD. */
export const gitFetch = (folder: string, ...args: string[]): Promise<GitResult> =>
  git(folder, 'fetch', '--quiet', '--no-tags', '--no-write-fetch-head', ...args);

/** Like `git`, with extra environment variables. */
export const gitWith =
  (variables: Readonly<Record<`GIT_${string}`, string>>) =>
  async (folder: string, ...args: string[]): Promise<GitResult> => {
    const { status, stdout, reason } = await runGit({
      folder,
      args,
      reach: 'remote',
      environment: variables,
      ...limits,
    });
    return status === 0 ? { ok: true, text: stdout.toString('utf8') } : { ok: false, status, stderr: reason };
  };

/** A file's bytes at a commit, cut to one byte more than a plan may have. Undefined if git cannot show it. */
export async function fileAt(folder: string, commit: string, path: string): Promise<Buffer | undefined> {
  // In a partial clone, git fetches the file.
  const { end, status, stdout } = await runGit({
    folder,
    args: ['show', `${commit}:${path}`],
    reach: 'remote',
    timeoutMs: 30_000,
    maxBytes: maxBytes.plan + 1,
  });
  return status === 0 || end === 'output-limit' ? stdout : undefined;
}

export async function isShallow(folder: string): Promise<boolean> {
  const result = await git(folder, 'rev-parse', '--is-shallow-repository');
  return result.ok && result.text.trim() === 'true';
}
