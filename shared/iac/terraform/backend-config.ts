import { z } from 'zod';
import type { BackendConfig } from '../../model/iac/tool-work.ts';
import type { StackLine } from '../../model/op/kinds.ts';
import { isValue, outputsOf, type Resolved, type ResolvedParams } from '../../model/op/value.ts';
import { invalid, invalidParam } from '../../plan/params/param.ts';
import { valueTree } from '../../plan/params/value-tree.ts';
import { leaves } from '../../plan/resolve.ts';
import { mapLeaves, relativeFile, secretsIn } from '../definition/stack-params.ts';
import { backendId } from './configuration/backend.ts';

const settings = z.record(
  z.string().regex(/^[a-z][a-z0-9_]*$/, 'expected a backend setting name, such as `bucket`'),
  valueTree,
);

export const backendConfigParam = z.union([relativeFile, settings, z.array(z.union([relativeFile, settings]))]);

/**
 * Returns `backend_config` and its contribution to the stack's identity. Secrets contribute their reference, so rotation does not change the
 * identity.
 * @throws LockkeeperError PARAM_INVALID
 */
export function parseBackendConfig(given: ResolvedParams): Pick<StackLine, 'backend'> & { readonly id?: string } {
  const node = given['backend_config'];
  if (node === undefined) return {};
  for (const { path, value } of leaves({ backend_config: node })) {
    if (value.kind === 'keep' || outputsOf(value).length > 0)
      throw invalidParam(
        path,
        `identifies the stack, so it cannot be \`keep\` or another line’s output. Use a literal, \`\${ctx.…}\` or a secret.`,
      );
  }
  const parts: readonly Resolved[] = Array.isArray(node) ? node : [node];
  if (parts.some((part) => isValue(part) && part.ref !== undefined))
    throw invalid(
      '`backend_config` takes secrets as the values of settings, as in `{ password: { secret: env://NAME } }`.',
    );
  const id = backendId(
    mapLeaves(parts, (leaf) => leaf.ref ?? (leaf.kind === 'known' ? String(leaf.value) : '')) as BackendConfig,
  );
  const config = mapLeaves(parts, (leaf) => (leaf.kind === 'known' ? leaf.value : null)) as BackendConfig;
  return { backend: { config, secrets: secretsIn(node) }, ...(id === undefined ? {} : { id }) };
}
