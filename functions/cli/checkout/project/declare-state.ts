import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Problem } from '../../../../shared/errors/error.ts';
import { replaceFile, writing } from '../../../../shared/platform/write-file.ts';
import { misspelledPolicyPath, policyPath } from '../../../../shared/policy/policy.ts';
import { readPolicy } from '../../../../shared/policy/read/read.ts';
import type { Context } from '../../model/context.ts';
import { localGit } from '../git/local-git.ts';
import { idInDatabase } from '../release.ts';
import { policyInWorkingTree } from './listed-plans.ts';
import { homeIn, stateHome } from './state-home.ts';

/** `skipped`: the folder is not in a git repository, or an installation manages it. */
export type Declaration =
  { readonly status: 'added' | 'present' | 'skipped' } | { readonly status: 'manual'; readonly warning: Problem };

/**
 * Adds `state` to the repository's lockkeeper.yaml, which it creates if needed. The id is the one that a database
 * already uses for this repository, so existing state is kept.
 * @throws LockkeeperError USAGE, WRITE_FAILED
 */
export async function declareState({ cwd, environment }: Pick<Context, 'cwd' | 'environment'>): Promise<Declaration> {
  const [git, home] = await Promise.all([localGit(cwd), stateHome(cwd, environment)]);
  if (!git || home.store === 'installation') return { status: 'skipped' };
  const before = policyInWorkingTree(git.root);
  if (before && homeIn(before).store === 'postgres') return { status: 'present' };
  const merged = home.store === 'postgres' ? home.id : undefined;
  const id = merged ?? idInDatabase(git.remote, environment) ?? randomBytes(16).toString('hex');
  const setting = `state: { store: postgres, id: '${id}' }`;
  const isNew = ![policyPath, misspelledPolicyPath].some((path) => existsSync(join(git.root, path)));
  const after = withSetting(before ?? Buffer.from(isNew ? 'version: 1\n' : ''), setting);
  if (after === undefined) {
    const message = `${policyPath} does not say where the state is, and could not be edited.`;
    return { status: 'manual', warning: { code: 'POLICY_DOUBTFUL', message, hint: `Add \`${setting}\` to it.` } };
  }
  writing(policyPath, () => replaceFile(join(git.root, policyPath), after));
  return { status: 'added' };
}

/** Inserts the setting below `version`. Undefined unless the result is valid and otherwise means the same. */
function withSetting(before: Buffer, setting: string): string | undefined {
  const text = before.toString();
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  const after = text.replace(/^\uFEFF?( *)["']?version["']? *:.*$/m, `$&${newline}$1${setting}`);
  const [old, edited] = [before, after].map((source) => readPolicy(source, policyPath, { anyScheme: true }).policy);
  const isIntact = after !== text && Buffer.from(text).equals(before);
  return isIntact && edited && isDeepStrictEqual({ ...old, stateStore: 'postgres' }, edited) ? after : undefined;
}
