import { resolve } from 'node:path';
import { registry } from '../../../../shared/adapters/registry.ts';
import type { Problem } from '../../../../shared/errors/error.ts';
import { maxBytes, readFileUpTo } from '../../../../shared/input/limits.ts';
import { positionsInPolicy } from '../../../../shared/policy/guards/guard-warning.ts';
import { misspelledPolicyPath, policyPath } from '../../../../shared/policy/policy.ts';
import { builtinOps } from '../../../../shared/policy/read/plan-rules.ts';
import { type PolicyParseResult, readPolicy } from '../../../../shared/policy/read/read.ts';
import type { PositionOf } from '../../../../shared/yaml/path.ts';
import { repositoryRoot } from './project-folder.ts';
import { readRecipeFolder } from './recipe-files.ts';

/**
 * Parses lockkeeper.yaml in the root of the working tree, if there is one. Runs use the copy on the default branch
 * instead. Never throws.
 */
export function readPolicyFile(
  cwd: string,
): (PolicyParseResult & { readonly positionOf?: PositionOf; readonly bytes?: Uint8Array }) | undefined {
  const folder = repositoryRoot(cwd);
  const file = contentsOf(folder, policyPath);
  if (file instanceof Uint8Array) {
    const ops = Buffer.from(file).includes('rules') && { ops: usableOps(folder) };
    const read = readPolicy(file, policyPath, { adapters: registry.adapters(), types: types(), ...ops });
    return { ...read, positionOf: positionsInPolicy(file), bytes: file };
  }
  if (file !== undefined) return invalid(`${policyPath} cannot be read: ${file.message}`);
  if (contentsOf(folder, misspelledPolicyPath) === undefined) return undefined;
  return invalid(`${misspelledPolicyPath} is ignored: rename it to ${policyPath}`);
}

const types = (): string[] =>
  registry.adapters().flatMap((adapter) => registry.ops(adapter).map((op) => `${adapter}.${op}`));

const usableOps = (folder: string): string[] => [
  ...builtinOps(registry),
  ...readRecipeFolder(folder).flatMap(({ provider, recipe }) =>
    Object.keys(recipe?.ops ?? {}).map((op) => `${provider}.${op}`),
  ),
];

const invalid = (message: string): { problems: Problem[]; warnings: Problem[] } => ({
  problems: [{ code: 'POLICY_INVALID', message }],
  warnings: [],
});

/** Returns undefined if the file does not exist. */
function contentsOf(folder: string, path: string): Uint8Array | Error | undefined {
  try {
    return readFileUpTo(resolve(folder, path), maxBytes.policy);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? undefined : (error as Error);
  }
}
