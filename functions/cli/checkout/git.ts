import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { maxBytes } from '../../../shared/input/limits.ts';
import { gitIn } from '../../../shared/platform/git/git.ts';
import { withoutCredentials } from '../../../shared/redact/credentials.ts';
import { foreignText } from '../../../shared/text/foreign-text.ts';

const run = promisify(execFile);

/** Credentials that git may need for its credential helpers, SSH or a proxy. */
const keptCredentials = /^(GH_TOKEN|GITHUB_TOKEN|GIT_\w+|SSH_\w+|(https?|all)_proxy)$/i;

/** Sized for reading whole files and for slow remotes. */
const settings = { timeout: 60_000, encoding: 'utf8', maxBuffer: 8 * 1024 * 1024 } as const;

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
    try {
      const env = { ...gitEnvironment(), ...variables };
      return { ok: true, text: (await run('git', ['-C', folder, ...args], { ...settings, env })).stdout };
    } catch (error) {
      const { code, stderr, message } = error as Error & { code?: unknown; stderr?: string };
      return {
        ok: false,
        status: typeof code === 'number' ? code : null,
        stderr: foreignText((stderr || message).trim().split('\n')[0] ?? ''),
      };
    }
  };

/** A file's bytes at a commit, cut short if it exceeds every limit. Undefined if git cannot show it. */
export async function fileAt(folder: string, commit: string, path: string): Promise<Buffer | undefined> {
  const shown = await gitIn(folder, { environment: gitEnvironment() })
    .head(maxBytes.plan + 1, 'show', `${commit}:${path}`)
    .catch(() => undefined);
  return shown?.yes ? shown.bytes : undefined;
}

const gitEnvironment = (): NodeJS.ProcessEnv => ({
  ...withoutCredentials(process.env, keptCredentials),
  GIT_TERMINAL_PROMPT: '0',
});

export async function isShallow(folder: string): Promise<boolean> {
  const result = await git(folder, 'rev-parse', '--is-shallow-repository');
  return result.ok && result.text.trim() === 'true';
}
