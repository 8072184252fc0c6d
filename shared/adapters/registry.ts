import { adapters } from '../../adapters.ts';
import type { Op, OpRegistry } from '../model/op/op.ts';
import { redirectAllow } from './clerk/redirect-allow.ts';
import { pagesEnv } from './cloudflare/pages-env.ts';
import { action } from './http-api/action/action.ts';
import { listItem } from './http-api/list-item/list-item.ts';
import { resource } from './http-api/resource/resource.ts';
import { flagTarget } from './launchdarkly/flag-target.ts';
import { step } from './manual/step.ts';
import { branch } from './neon/branch.ts';
import { netlifyEnv } from './netlify/env.ts';
import { planetscaleBranch } from './planetscale/branch.ts';
import { planetscalePassword } from './planetscale/password.ts';
import { stack } from './pulumi/stack.ts';
import { authRedirect } from './supabase/auth-redirect.ts';
import { supabaseBranch } from './supabase/branch.ts';
import { root } from './terraform/root.ts';
import { deploy } from './vercel/deploy.ts';
import { env } from './vercel/env.ts';
import { promote } from './vercel/promote.ts';

/** Indexes ops by adapter and name. @throws Error on a duplicate. */
export function createRegistry(ops: readonly Op[]): OpRegistry {
  const byAdapter = new Map<string, Map<string, Op>>();
  for (const op of ops) {
    const named = byAdapter.get(op.adapter) ?? new Map<string, Op>();
    if (named.has(op.name)) throw new Error(`The op ${op.adapter}.${op.name} is registered twice. Check adapters.ts.`);
    byAdapter.set(op.adapter, named.set(op.name, op));
  }
  return {
    find: (adapter, name) => byAdapter.get(adapter)?.get(name),
    adapters: () => [...byAdapter.keys()].sort(),
    ops: (adapter) => [...(byAdapter.get(adapter)?.keys() ?? [])].sort(),
  };
}

/** The built-in ops and the custom ones from `adapters.ts`. */
export const registry: OpRegistry = createRegistry([
  branch,
  env,
  deploy,
  promote,
  redirectAllow,
  netlifyEnv,
  pagesEnv,
  flagTarget,
  supabaseBranch,
  authRedirect,
  planetscaleBranch,
  planetscalePassword,
  resource,
  listItem,
  action as Op,
  step as Op,
  root as Op,
  stack as Op,
  ...adapters,
]);
