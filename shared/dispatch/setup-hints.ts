/** Advice for a line that failed because a step of the first setup was left out. */

import { variableOf } from '../errors/details.ts';
import { withAdvice } from '../errors/error.ts';
import { whereToSet } from '../model/run/advice/where-to-set.ts';
import type { LineResult } from '../model/run/lines/line-result.ts';
import type { LineSpec } from '../model/run/lines/line-spec.ts';
import { hasFailed, isHeldByDependency } from '../model/run/on-failure.ts';
import { appliesPlan, isScan } from '../model/run/purpose/purpose.ts';
import { traitsOf } from '../model/run/purpose/purpose-traits.ts';
import type { Run } from '../model/run/run.ts';
import { findPlaceholders } from '../plan/placeholders.ts';
import type { Ports } from '../runtime/ports.ts';
import { listed } from '../text/quoted.ts';

/** For runs against real providers: says where a missing credential goes, and names the line's placeholders. */
export function withSetupHints(ports: Pick<Ports, 'mode'>, run: Run, spec: LineSpec, result: LineResult): LineResult {
  const { problem } = result;
  if (!problem || !hasFailed(result) || isHeldByDependency(result)) return result;
  // These read another variable in its place.
  const hasStandIns = isScan(run.kind) || traitsOf(run).hasReadOnlyAccess;
  const variable = problem.code === 'PROVIDER_AUTH' && !hasStandIns ? variableOf(problem) : undefined;
  const texts = new Set(findPlaceholders([spec.provider, spec.params]).map(({ text }) => text));
  const isFromPlan = appliesPlan(run.kind) || run.kind === 'plan';
  const added = [
    ...(texts.size > 0 && isFromPlan
      ? [`Replace the placeholder${texts.size > 1 ? 's' : ''} ${listed([...texts], 'and')} in ${run.plan.path}.`]
      : []),
    ...whereToSet(ports, run, variable === undefined ? [] : [variable]),
  ];
  if (added.length === 0) return result;
  return { ...result, problem: withAdvice(problem, ...added, problem.hint, ...(problem.next ?? [])) };
}
