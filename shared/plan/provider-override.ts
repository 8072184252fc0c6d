/** `provider:` on a line overrides keys of its provider block. Everything after activation sees only the merged block. */
import { isPlainMap } from '../json/json-value.ts';
import type { Params, Plan, PlanLine } from '../model/config/plan.ts';
import type { Op } from '../model/op/op.ts';
import { knownKeys } from '../yaml/schema-at.ts';
import { valueAt } from '../yaml/shape-problems.ts';

export const overrideDescription =
  'Overrides keys of the provider block for this line, as in `{ project: admin }`. Literals only.';

/** Whether the op has a parameter named `provider`, which its lines then cannot use as an override. */
export const hasProviderParam = (op: Pick<Op, 'params'>): boolean => knownKeys(op.params, []).includes('provider');

/** These adapters have one block per API. */
export const hasApiBlocks = (adapter: string): boolean => adapter === 'http' || adapter === 'manual';

/** The API that a line of such an adapter calls, if it names one. */
export function apiOfLine({ adapter, params, recipe }: PlanLine): string | undefined {
  if (!hasApiBlocks(adapter)) return undefined;
  const api = valueAt(recipe?.params ?? params, adapter === 'manual' ? ['verify', 'api'] : ['api']);
  return typeof api === 'string' ? api : undefined;
}

/** The adapter's block as a line sees it. An override replaces whole keys, and for an API applies to that API's block. */
export function blockOfLine({ providers }: Pick<Plan, 'providers'>, line: PlanLine): Params {
  const block = providers[line.adapter] ?? {};
  if (line.provider === undefined) return block;
  if (!hasApiBlocks(line.adapter)) return { ...block, ...line.provider };
  const api = apiOfLine(line);
  if (api === undefined) return block;
  const shared = valueAt(block, [api]);
  return { [api]: { ...(isPlainMap(shared) && (shared as Params)), ...line.provider } };
}
