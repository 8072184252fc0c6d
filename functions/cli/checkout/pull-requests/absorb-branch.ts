import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { codedError, type LockkeeperError, usageError } from '../../../../shared/errors/error.ts';
import { sha256 } from '../../../../shared/json/sha256.ts';
import type { AbsorbedValue } from '../../../../shared/plan/absorb/absorbable.ts';
import type { Context } from '../../model/context.ts';
import { runGh } from '../git/gh.ts';
import { git, gitFetch, gitWith } from '../git/git.ts';
import { pathInRepository } from '../git/pushed.ts';
import { findRemote, type Remote, remoteTip } from '../git/remote.ts';

export interface PlanFileChange {
  readonly line: string;
  /** Relative to the working directory. */
  readonly path: string;
  /** The environment and scope whose values were read, such as `production, scope main`. */
  readonly source: string;
  readonly body: Buffer;
  readonly absorbed: readonly AbsorbedValue[];
  /** The parent commit. Defaults to HEAD. */
  readonly base?: string;
}

export interface PushedBranch {
  readonly branch: string;
  readonly remote: string;
  /** The pull request's URL or, if none was opened, the page for creating one. */
  readonly url: string;
  readonly opened: boolean;
}

const titleOf = ({ line }: PlanFileChange): string => `Absorb live changes into line ${line}`;
const bodyOf = ({ absorbed }: PlanFileChange): string =>
  absorbed.map(({ label, path }) => `- ${path} of ${label}`).join('\n');

/** An id with unsafe characters gets a hash suffix to stay unique. */
function branchOf(line: string): string {
  const safe = line.replace(/[^A-Za-z0-9_-]/g, '-');
  return `lockkeeper/absorb-${safe === line ? safe : `${safe}-${sha256(line).slice(0, 6)}`}`;
}

/**
 * Commits the plan file on top of its base and pushes it to the line's branch, without touching the working tree or index. Uses the user's git
 * identity and credentials, so that the self-approval rule applies to the commit. Overwrites only a branch whose tip is an unedited absorb
 * commit.
 * @throws LockkeeperError GIT_FAILED, CODE_HOST, CTX_NULL, USAGE
 */
export async function pushAbsorbBranch(
  change: PlanFileChange,
  { cwd, reporter }: Pick<Context, 'cwd' | 'reporter'>,
): Promise<PushedBranch> {
  const remote = await findRemote(cwd);
  const path = pathInRepository(remote.root, cwd, change.path);
  const { branch, before } = await chooseBranch(remote, branchOf(change.line), originOf(path, change));
  reporter.progress.show(`Pushing ${branch}`);
  const commit = await createCommit(remote, path, change);
  const lease = `--force-with-lease=refs/heads/${branch}:${before ?? ''}`;
  await stdoutOf(git(remote.root, 'push', '--quiet', lease, remote.remote, `${commit}:refs/heads/${branch}`));
  const { owner, name } = remote;
  const opened = await openPullRequest(remote, branch, change);
  reporter.progress.clear();
  // The variable with which `gh` finds an Enterprise host.
  const host = process.env['GH_HOST'] || 'github.com';
  const url = opened ?? `https://${host}/${owner}/${name}/pull/new/${branch}`;
  return { branch, remote: remote.remote, url, opened: opened !== undefined };
}

const originLabel = 'From plan';
const originOf = (path: string, { source }: PlanFileChange): string => `${originLabel} ${path} in ${source}.`;

/** If the line's branch holds the values of another plan, environment or scope, these get a branch of their own. */
async function chooseBranch(
  remote: Remote,
  first: string,
  origin: string,
): Promise<{ readonly branch: string; readonly before: string | undefined }> {
  const own = `${first}-${sha256(origin).slice(0, 6)}`;
  const [ownTip, firstTip] = await Promise.all([remoteTip(remote, own), remoteTip(remote, first)]);
  const [branch, before] = ownTip === undefined ? [first, firstTip] : [own, ownTip];
  const message = before === undefined ? [] : (await uneditedMessage(remote, branch, before)).split('\n');
  const isOthers = message.some((row) => row.startsWith(originLabel) && row !== origin);
  return isOthers ? { branch: own, before: undefined } : { branch, before };
}

async function uneditedMessage({ root, remote }: Remote, branch: string, tip: string): Promise<string> {
  await stdoutOf(gitFetch(root, remote, `refs/heads/${branch}`));
  const [tree = '', parents = '', message = ''] = (
    await stdoutOf(git(root, 'log', '-1', '--format=%T%x00%P%x00%B', tip))
  ).split('\0');
  if (isAbsorbCommit(tree, parents, message)) return message;
  throw branchEditedError(remote, branch);
}

/** Amending, rebasing, merging or copying the message all invalidate the checksum. */
function isAbsorbCommit(tree: string, parents: string, message: string): boolean {
  const [text = '', recorded] = message.trim().split(`\n\n${trailer}: `);
  return recorded === checksum(tree, parents, text);
}

/** This commit trailer holds a checksum of the tree, parent and message. */
const trailer = 'Lockkeeper-Absorbed';
const checksum = (tree: string, parent: string, text: string): string => sha256(JSON.stringify([tree, parent, text]));

function branchEditedError(remote: string, branch: string): LockkeeperError {
  const message = `Refusing to overwrite branch ${branch} on ${remote}: it has a commit that absorb did not create.`;
  return usageError(message, 'Merge or close its pull request, delete the branch, and run the command again.');
}

async function createCommit({ root }: Remote, path: string, change: PlanFileChange): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-'));
  try {
    const file = join(folder, 'plan');
    writeFileSync(file, change.body);
    const inIndex = gitWith({ GIT_INDEX_FILE: join(folder, 'index') });
    await stdoutOf(inIndex(root, 'read-tree', change.base ?? 'HEAD'));
    const blob = await stdoutOf(git(root, 'hash-object', '-w', '--no-filters', file));
    await stdoutOf(inIndex(root, 'update-index', '--add', '--cacheinfo', `100644,${blob},${path}`));
    const tree = await stdoutOf(inIndex(root, 'write-tree'));
    const parent = await stdoutOf(git(root, 'rev-parse', '--verify', `${change.base ?? 'HEAD'}^{commit}`));
    const text = `${titleOf(change)}\n\n${originOf(path, change)}\n${bodyOf(change)}`;
    return await stdoutOf(
      git(root, 'commit-tree', tree, '-p', parent, '-m', `${text}\n\n${trailer}: ${checksum(tree, parent, text)}`),
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function stdoutOf(pending: ReturnType<typeof git>): Promise<string> {
  const result = await pending;
  if (result.ok) return result.text.trim();
  const hint = 'No resources were changed. Fix the git error and run the command again.';
  throw codedError('GIT_FAILED', `git failed: ${result.stderr}`, hint);
}

/**
 * Opens a pull request with `gh`, or finds the existing one. Acting as the user means that the GitHub App needs no write access to code, and
 * that the self-approval rule applies.
 * @returns its URL, or undefined if `gh` is missing, logged out or fails.
 */
async function openPullRequest(
  { owner, name }: Remote,
  branch: string,
  change: PlanFileChange,
): Promise<string | undefined> {
  const [title, body] = [titleOf(change), bodyOf(change)];
  const repository = ['--repo', `${owner}/${name}`];
  const created = await gh('pr', 'create', ...repository, '--head', branch, '--title', title, '--body', body);
  return created ?? gh('pr', 'view', branch, ...repository, '--json', 'url', '--jq', '.url');
}

async function gh(...args: string[]): Promise<string | undefined> {
  const printed = await runGh(args, { environment: process.env, timeout: 60_000 });
  return /https:\/\/\S+\/pull\/\d+/.exec(printed ?? '')?.[0];
}
