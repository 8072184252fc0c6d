import type { OpRegistry } from '../model/op/op.ts';
import { byPosition, collectProblems } from '../yaml/problem-collector.ts';
import { checkPlan } from './check.ts';
import { draftPlan, type PlanParseResult } from './parse.ts';
import { scalarReading } from './scalar-reading.ts';
import { passwordWarnings, secretAddressWarnings } from './url-warnings.ts';

/** Parses a plan file and validates it against the ops, so that the user sees all errors at once. */
export function readPlan(bytes: Uint8Array | string, file: string, registry: OpRegistry): PlanParseResult {
  const { draft, problems, warnings } = draftPlan(bytes, file, scalarReading(registry));
  if (draft === undefined) return { problems, warnings };
  const { add, all } = collectProblems(problems);
  for (const problem of checkPlan(draft, registry)) add(() => problem);
  const everything = all();
  return everything.length === 0
    ? { plan: draft, problems: everything, warnings: [...warnings, ...passwordWarnings(draft), ...secretAddressWarnings(draft)].toSorted(byPosition) }
    : { problems: everything, warnings };
}
