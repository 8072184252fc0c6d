import type { z } from 'zod';
import type { Problem } from '../../errors/error.ts';
import type { Params, Plan, PlanLine, PlanPath } from '../../model/config/plan.ts';
import type { Op } from '../../model/op/op.ts';
import { quoted } from '../../text/quoted.ts';
import type { PositionOf } from '../../yaml/path.ts';
import { schemasAt } from '../../yaml/schema-at.ts';
import { valueAt } from '../../yaml/shape-problems.ts';
import { shapeProblems } from '../form-rules.ts';
import { apiOfLine, blockOfLine, hasApiBlocks } from '../provider-override.ts';

/**
 * Validates the plan's `providers` entry for one op. An entry that every line overrides with its own `provider` is
 * skipped: it may be incomplete, and the merged settings are validated for each line.
 */
export function sharedBlockProblems(plan: Plan, op: Op): Problem[] {
  const lines = plan.lines.filter(({ adapter }) => adapter === op.adapter);
  const isAlwaysOverridden = (users: readonly PlanLine[]): boolean =>
    users.length > 0 && users.every(({ provider }) => provider !== undefined);
  const block = plan.providers[op.adapter] ?? {};
  if (!hasApiBlocks(op.adapter) && isAlwaysOverridden(lines)) return [];
  const byApi = Map.groupBy(lines, apiOfLine);
  const value = Object.fromEntries(Object.entries(block).filter(([api]) => !isAlwaysOverridden(byApi.get(api) ?? [])));
  return shapeProblems({
    code: 'PLAN_INVALID',
    schema: op.provider,
    value,
    path: ['providers', op.adapter],
    positionOf: blockPositions(op.adapter, plan),
    opening: `provider block ${quoted(op.adapter)}: `,
  });
}

/** If the block is missing, errors point to the first line that needs it. */
function blockPositions(adapter: string, plan: Plan): PositionOf {
  if (Object.hasOwn(plan.providers, adapter)) return plan.positionOf;
  const index = plan.lines.findIndex((line) => line.adapter === adapter && line.provider === undefined);
  return () => plan.positionOf(['changes', index, 'adapter']);
}

/** Errors in the merged block of a line that has an override. Each points to where its key is written. */
export function overrideProblems(plan: Plan, line: PlanLine, index: number, op: Op): Problem[] {
  const { provider: override } = line;
  if (override === undefined) return [];
  const own: PlanPath = ['changes', index, 'provider'];
  const opening = `line ${quoted(line.id)}: \`provider\`: `;
  const api = apiOfLine(line);
  if (hasApiBlocks(line.adapter) && api === undefined) {
    const message = `${opening}this line names no API, so it has no block to override: remove \`provider\``;
    return [{ code: 'PLAN_INVALID', message, at: plan.positionOf(own, 'key') }];
  }
  const inside = api === undefined ? [] : [api];
  const shared: PlanPath = ['providers', line.adapter, ...inside];
  const isShared = (key: string | number | undefined): boolean =>
    key !== undefined && !Object.hasOwn(override, key) && valueAt(plan, [...shared, key]) !== undefined;
  return shapeProblems({
    code: 'PLAN_INVALID',
    schema: api === undefined ? op.provider : (schemasAt(op.provider, inside)[0] as z.ZodType),
    value: valueAt(blockOfLine(plan, line), inside) as Params,
    path: [],
    positionOf: (path, of) => plan.positionOf([...(isShared(path[0]) ? shared : own), ...path], of),
    opening,
  });
}
