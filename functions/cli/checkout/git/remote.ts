import { codedError, type LockkeeperError } from '../../../../shared/errors/error.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import { remoteAddress } from '../../../../shared/platform/git/remote-address.ts';
import { policyPath } from '../../../../shared/policy/policy.ts';
import { policyFrom } from '../../../../shared/policy/read/read.ts';
import { fileAt, git, gitFetch, isShallow } from './git.ts';

/** A checkout's GitHub repository. */
export interface Remote {
  /** Top folder of the checkout. */
  readonly root: string;
  readonly remote: string;
  readonly owner: string;
  readonly name: string;
}

/** Reads the owner and name from the URL of `origin`, or of the only remote. @throws LockkeeperError CTX_NULL */
export async function findRemote(folder: string): Promise<Remote> {
  const root = await git(folder, 'rev-parse', '--show-toplevel');
  const remotes = await git(folder, 'remote');
  const names = remotes.ok ? remotes.text.split('\n').filter((line) => line !== '') : [];
  const remote = names.includes('origin') ? 'origin' : names.length === 1 ? names[0] : undefined;
  const url = remote === undefined ? undefined : await git(folder, 'remote', 'get-url', remote);
  const [owner, name] = url?.ok ? remoteAddress(url.text.trim()).split('/').slice(-2) : [];
  if (!root.ok || remote === undefined || !owner || !name) {
    const message = 'Cannot determine the GitHub repository: this folder has no usable git remote.';
    throw codedError('CTX_NULL', message, 'Run it in a clone of the repository.');
  }
  return { root: root.text.trim(), remote, owner, name };
}

/** Fetches the policy from the remote's default branch, because the local copy may be old or edited. @throws LockkeeperError CODE_HOST, POLICY_INVALID */
export async function fetchPolicy({ root, remote }: Remote): Promise<Policy> {
  const head = await git(root, 'ls-remote', remote, 'HEAD');
  const fetched = head.ok ? await gitFetch(root, ...(await depthLimit(root)), remote, 'HEAD') : head;
  const tip = head.ok ? head.text.split(/\s/)[0] : undefined;
  if (!fetched.ok || !tip) throw unreachableError(remote, fetched.ok ? 'it has no default branch' : fetched.stderr);
  return policyFrom(await fileAt(root, tip, policyPath));
}

/** In CI's checkout of one commit, an unlimited fetch would download the whole history. In any other, a limit would cut history off. */
async function depthLimit(root: string): Promise<string[]> {
  if (!(await isShallow(root))) return [];
  const withParent = await git(root, 'rev-list', '--all', '--min-parents=1', '--max-count=1');
  return withParent.ok && withParent.text === '' ? ['--depth=1'] : [];
}

/** Reads the policy of the last fetched default branch, offline. Returns undefined if that branch is unknown. */
export async function lastFetchedPolicy({ root, remote }: Remote): Promise<Policy | undefined> {
  const tip = await git(root, 'rev-parse', '--verify', '--quiet', `refs/remotes/${remote}/HEAD`);
  return tip.ok ? policyFrom(await fileAt(root, tip.text.trim(), policyPath)) : undefined;
}

/** Returns undefined if the remote has no such branch. @throws LockkeeperError CODE_HOST */
export async function remoteTip({ root, remote }: Remote, branch: string): Promise<string | undefined> {
  const listed = await git(root, 'ls-remote', remote, `refs/heads/${branch}`);
  if (!listed.ok) throw unreachableError(remote, listed.stderr);
  return listed.text.split(/\s/)[0] || undefined;
}

const unreachableError = (remote: string, reason: string): LockkeeperError =>
  codedError('CODE_HOST', `Cannot read from git remote ${remote}: ${reason}`, 'Check that `git fetch` works here.', {
    verb: 'help',
    name: 'retire',
    when: 'If the repository was deleted',
  });
