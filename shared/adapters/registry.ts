import { adapters } from '../../adapters.ts';
import type { Problem } from '../errors/error.ts';
import { defaultTools } from '../iac/stack-tools.ts';
import { declaredKinds } from '../model/op/line-kind.ts';
import type { Op, OpRegistry } from '../model/op/op.ts';
import { aws } from './aws/adapter.ts';
import { clerk } from './clerk/adapter.ts';
import { cloudflare } from './cloudflare/adapter.ts';
import { run } from './command/run.ts';
import type { Adapter } from './definition/adapter.ts';
import { action } from './http-api/action/action.ts';
import { listItem } from './http-api/list-item/list-item.ts';
import { resource } from './http-api/resource/resource.ts';
import { launchdarkly } from './launchdarkly/adapter.ts';
import { step } from './manual/step.ts';
import { neon } from './neon/adapter.ts';
import { netlify } from './netlify/adapter.ts';
import { planetscale } from './planetscale/adapter.ts';
import { supabase } from './supabase/adapter.ts';
import { vercel } from './vercel/adapter.ts';

/** The adapters of hosted providers. The ops, `init`, `--sim` and the reference follow from this list. */
export const providerAdapters: readonly Adapter[] = [
  neon,
  vercel,
  clerk,
  netlify,
  cloudflare,
  launchdarkly,
  supabase,
  planetscale,
  aws,
];

/** Indexes ops by adapter and name. @throws Error on a duplicate, and on an op of two kinds. */
export function createRegistry(ops: readonly Op[]): OpRegistry {
  const byAdapter = new Map<string, Map<string, Op>>();
  for (const op of ops) {
    const named = byAdapter.get(op.adapter) ?? new Map<string, Op>();
    if (named.has(op.name)) throw new Error(`The op ${op.adapter}.${op.name} is registered twice. Check adapters.ts.`);
    const kinds = declaredKinds(op).map(({ kind }) => kind);
    if (kinds.length > 1)
      throw new Error(`The op ${op.adapter}.${op.name} sets ${kinds.join(' and ')}. Keep one of them.`);
    byAdapter.set(op.adapter, named.set(op.name, op));
  }
  return {
    find: (adapter, name) => byAdapter.get(adapter)?.get(name),
    adapters: () => [...byAdapter.keys()].sort(),
    ops: (adapter) => [...(byAdapter.get(adapter)?.keys() ?? [])].sort(),
  };
}

/** The built-in ops and the custom ones from `adapters.ts`. */
export const bundledOps: readonly Op[] = [
  ...providerAdapters.flatMap(({ ops }) => ops.map(([op]) => op)),
  resource,
  listItem,
  action as Op,
  step as Op,
  run as Op,
  ...defaultTools().map(({ op }) => op),
  ...adapters,
];

let current: OpRegistry = createRegistry(bundledOps);

/** The bundled ops, and in the CLI those of its plugins. */
export const registry: OpRegistry = {
  find: (adapter, name) => current.find(adapter, name),
  adapters: () => current.adapters(),
  ops: (adapter) => current.ops(adapter),
  unmergedPlugin: () => current.unmergedPlugin?.(),
};

/** Replaces the ops of this process's plugins. Only the CLI calls it. */
export function setPluginOps(ops: readonly Op[], unmergedPlugin: () => Problem | undefined): void {
  current = { ...createRegistry([...bundledOps, ...ops]), unmergedPlugin };
}
