import { runGh } from '../git/gh.ts';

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
  const printed = await runGh(args, { environment: process.env, timeout: 60_000 });
  return /https:\/\/\S+\/pull\/\d+/.exec(printed ?? '')?.[0];
}
