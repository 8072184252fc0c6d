import { decodeText } from '../../../../shared/input/decode.ts';
import { isPlainMap } from '../../../../shared/json/json-value.ts';
import { policyFile, policyPath } from '../../../../shared/policy/policy.ts';
import { policySchema } from '../../../../shared/policy/schema/file.ts';
import { readYaml } from '../../../../shared/yaml/read.ts';
import type { Context } from '../../model/context.ts';
import { ciFacts } from '../git/ci-variables.ts';
import { fileAt, git } from '../git/git.ts';
import { policyInWorkingTree } from './listed-plans.ts';

/** Where lockkeeper.yaml says that the repository's state is. `id` is undefined if it cannot be read. */
export type StateHome =
  | { readonly store: 'installation'; readonly name: string }
  | { readonly store: 'postgres'; readonly id: string | undefined }
  | { readonly store: 'undeclared' };

/**
 * Reads lockkeeper.yaml in the working tree, at HEAD and on the last fetched default branch. Any of them counts, because
 * two ledgers must never manage the same resources. `installation` wins over `state`, and the default branch's id over the others.
 */
export async function stateHome(folder: string, environment: Context['environment'] = {}): Promise<StateHome> {
  const root = await git(folder, 'rev-parse', '--show-toplevel');
  const top = root.ok ? root.text.trim() : folder;
  const committed = await Promise.all([fileAt(top, 'HEAD', policyPath), mergedPolicy(top, environment)]);
  const homes = [policyInWorkingTree(top), ...committed].flatMap((text) => (text ? [homeIn(text)] : []));
  const inDatabase = homes.filter((home) => home.store === 'postgres');
  return (
    homes.find(({ store }) => store === 'installation') ??
    inDatabase.findLast(({ id }) => id !== undefined) ??
    inDatabase[0] ?? { store: 'undeclared' }
  );
}

/** Only `git clone` sets origin's HEAD, so a CI job and the repository's first folder lack it. */
export async function mergedPolicy(root: string, environment: Context['environment']): Promise<Buffer | undefined> {
  const branches = [ciFacts(environment).defaultBranch ?? 'HEAD', 'main', 'master'];
  const refs = branches.map((branch) => `refs/remotes/origin/${branch}`);
  const listed = await git(root, 'for-each-ref', '--format=%(refname)', ...refs);
  const ref = refs.find((name) => listed.ok && listed.text.split('\n').includes(name));
  return ref === undefined ? undefined : fileAt(root, ref, policyPath);
}

/** Finds the setting even if the rest of the policy is invalid. */
export function homeIn(bytes: Buffer): StateHome {
  const read = readYaml(bytes, policyPath, policyFile, () => 'parsed');
  const { installation, stack, state } = 'tree' in read && isPlainMap(read.tree.value) ? read.tree.value : {};
  const text = decodeText(bytes) ?? bytes.toString('latin1');
  const name =
    policySchema.shape.installation.safeParse(installation ?? stack).data ??
    /^(?:installation|stack):\s*["']?([A-Za-z][A-Za-z0-9-]*)/m.exec(text)?.[1];
  if (name !== undefined) return { store: 'installation', name };
  if (state === undefined && !/^state:/m.test(text)) return { store: 'undeclared' };
  return { store: 'postgres', id: policySchema.shape.state.safeParse(state).data?.id };
}
