/** Reads Terragrunt's `exclude` blocks. Lockkeeper takes the place of `run --all`, so a block counts with or without `no_run`. */
import { z } from 'zod';
import { tryParseJson } from '../../../json/json-value.ts';
import { terragruntEnvironment } from './terragrunt.ts';

/** Lists the units in a folder and below it. Evaluates includes, locals, values and feature flags, but reads no state. */
export const findUnits = {
  args: ['find', '--json', '--exclude', '--dependencies'],
  // A filter would hide units.
  environment: { ...terragruntEnvironment, TG_NO_FILTERS_FILE: 'true' },
} as const;

const exclude = z
  .object({ if: z.boolean(), actions: z.array(z.string()).nullish(), exclude_dependencies: z.boolean().nullish() })
  .nullish();
const units = z.array(z.object({ path: z.string(), exclude, dependencies: z.array(z.string()).nullish() }));

/** Paths are relative to the folder that was searched. */
export type FoundUnit = z.infer<typeof units>[number];

/** `run_cmd` may print before the list. Undefined if there is none. */
export const unitsIn = (printed: string): FoundUnit[] | undefined =>
  units.safeParse(tryParseJson(printed.slice(Math.max(0, printed.lastIndexOf('\n['))))).data;

/** @param printed by `terragrunt render --json`. */
export const excludeIn = (printed: string): FoundUnit['exclude'] =>
  z.object({ exclude }).safeParse(tryParseJson(printed.trimEnd().split('\n').at(-1) ?? '')).data?.exclude;

export function excludes({ exclude: block }: Pick<FoundUnit, 'exclude'>, actions: readonly string[]): boolean {
  const matches = (listed: string, action: string): boolean =>
    listed === 'all' || (listed === 'all_except_output' && action !== 'output') || listed.toLowerCase() === action;
  return (
    block?.if === true && (block.actions ?? []).some((listed) => actions.some((action) => matches(listed, action)))
  );
}

/** Why the unit at `path` must not run any of these actions. Like Terragrunt, `exclude_dependencies` reaches only direct dependencies. */
export function exclusionOf(found: readonly FoundUnit[], path: string, actions: readonly string[]): string | undefined {
  const excluded = found.filter((unit) => excludes(unit, actions));
  if (excluded.some((unit) => unit.path === path)) return byOwnBlock;
  const dependant = excluded.find((unit) => unit.exclude?.exclude_dependencies && unit.dependencies?.includes(path));
  return dependant && `by \`exclude_dependencies\` in ${dependant.path.slice(0, 200)}`;
}

export const byOwnBlock = 'by its `exclude` block';
