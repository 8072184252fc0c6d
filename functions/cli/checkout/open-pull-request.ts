import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { withoutCredentials } from '../../../shared/redact/credentials.ts';

const run = promisify(execFile);

/** Credentials that `gh` may need. */
const keptCredentials = /^(GH_TOKEN|GITHUB_TOKEN|GH_\w+|(https?|all)_proxy)$/i;

export interface NewPullRequest {
  readonly owner: string;
  readonly name: string;
  readonly branch: string;
  readonly title: string;
  readonly body: string;
}

/**
 * Opens a pull request with `gh`, or finds the existing one. Acting as the user means that the GitHub App needs no write access to code, and
 * that the self-approval rule applies.
 * @returns its URL, or undefined if `gh` is missing, logged out or fails.
 */
export async function openPullRequest(pull: NewPullRequest): Promise<string | undefined> {
  const { owner, name, branch, title, body } = pull;
  const repository = ['--repo', `${owner}/${name}`];
  const created = await gh('pr', 'create', ...repository, '--head', branch, '--title', title, '--body', body);
  return created ?? gh('pr', 'view', branch, ...repository, '--json', 'url', '--jq', '.url');
}

async function gh(...args: string[]): Promise<string | undefined> {
  try {
    const env = { ...withoutCredentials(process.env, keptCredentials), GH_PROMPT_DISABLED: '1' };
    const { stdout } = await run('gh', args, { timeout: 60_000, encoding: 'utf8', env });
    return /https:\/\/\S+\/pull\/\d+/.exec(stdout)?.[0];
  } catch {
    return undefined;
  }
}
