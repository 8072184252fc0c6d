/** The variables of a Cloudflare Pages project. */
import { z } from 'zod';
import type { OpCall } from '../../model/op/call.ts';
import { get, path } from '../http/requests.ts';
import { writeNotShown } from '../http/write-errors.ts';
import type { StoredValue } from '../params/named-variable.ts';

const storedVariable = z.object({ type: z.string().optional(), value: z.string().nullish() });
const config = z.object({
  env_vars: z.record(z.string(), storedVariable.nullable()).nullish(),
  wrangler_config_hash: z.string().nullish(),
});
const projectResponse = z.object({
  success: z.literal(true),
  result: z.object({ deployment_configs: z.record(z.string(), config.nullish()) }),
});

export type Variables = ReadonlyMap<string, StoredValue>;

export interface TargetConfig {
  readonly target: string;
  readonly variables: Variables;
  /** Set if a Wrangler file configures the project. */
  readonly wranglerHash: string | undefined;
}

/** Null deletes the variable. */
export type VariableWrite = { readonly type: 'plain_text' | 'secret_text'; readonly value: string } | null;

export const labelOf = (target: string, name: string): string => `Cloudflare Pages variable ${name} (${target})`;
const projectPath = ({ identity: { account = '', project = '' } }: OpCall): string =>
  path`/accounts/${account}/pages/projects/${project}`;

export async function readTarget(call: OpCall, target: string): Promise<TargetConfig> {
  return configOf(await get(call, projectPath(call), projectResponse), target);
}

function configOf({ result }: z.infer<typeof projectResponse>, target: string): TargetConfig {
  const found = result.deployment_configs[target];
  const variables = Object.entries(found?.env_vars ?? {}).flatMap(([name, stored]) =>
    stored ? [[name, { text: stored.type === 'secret_text' ? undefined : (stored.value ?? '') }] as const] : [],
  );
  return { target, variables: new Map(variables), wranglerHash: found?.wrangler_config_hash || undefined };
}

/**
 * Sends only the changed names: Cloudflare merges them, and sending a secret back as it was read would blank it. The Wrangler hash is
 * repeated because a PATCH without it clears it. A create is never resent; its intent finds it.
 */
export async function writeVariables(
  call: OpCall,
  { target, variables, wranglerHash }: TargetConfig,
  writes: Readonly<Record<string, VariableWrite>>,
): Promise<Variables> {
  const body = { deployment_configs: { [target]: { env_vars: writes, wrangler_config_hash: wranglerHash } } };
  const idempotent = Object.keys(writes).every((name) => variables.has(name));
  const sent = await call.http.send({
    method: 'PATCH',
    path: projectPath(call),
    body,
    idempotent,
    answer: projectResponse,
  });
  const after = configOf(sent, target).variables;
  for (const [name, write] of Object.entries(writes))
    if (!isStored(write, after.get(name))) throw writeNotShown(labelOf(target, name));
  return after;
}

function isStored(write: VariableWrite, stored: StoredValue | undefined): boolean {
  if (write === null) return stored === undefined;
  return stored !== undefined && stored.text === (write.type === 'secret_text' ? undefined : write.value);
}
