/**
 * A hold also refuses what its commit newly declares in the plan file. Effects alone would miss a value that has not been
 * planned for the environment yet, and one that a stack's replacement writes.
 */

import { type PlanLocation, readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import { problemOf } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { isWrite } from '../../model/approval/effect.ts';
import type { Hold } from '../../model/approval/hold.ts';
import type { PlanDocument } from '../../model/approval/plan-document.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { kindOf, type Run } from '../../model/run/run.ts';
import { isRemoval } from '../../model/run/run-kind.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { declaredMark, digestOf, maxRefusedValues, writtenValues } from './refused-values.ts';

/** Empty if the commit has no valid plan. A local run's own plan file may be uncommitted, so it is not used. */
export async function linesAt(ports: Ports, run: PlanLocation, commit: string): Promise<readonly ActiveLine[]> {
  const { name, path } = run.plan;
  try {
    return (await readPlanLines(ports, { ...run, plan: { name, path }, commit })).lines;
  } catch (error) {
    if (/^(PROVIDER_|CODE_HOST|STORE_)/.test(problemOf(error).code)) throw error;
    return [];
  }
}

function leavesOf(value: unknown, path: readonly string[]): string[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return [`${declaredMark}${digestOf(...path, canonicalJson(value))}`];
  return Object.entries(value).flatMap(([key, member]) => leavesOf(member, [...path, key]));
}

const valuesIn = (lines: readonly ActiveLine[]): string[] =>
  lines.flatMap(({ adapter, op, params }) => leavesOf(params, [adapter, op]));

/**
 * What `commit` declares for `environment`, and an earlier commit did not.
 * @param since default: the commit that the run's own environment had before it.
 */
export async function newlyDeclared(
  ports: Ports,
  run: PlanLocation,
  commit: string,
  environment: string,
  since?: string,
): Promise<string[]> {
  const history = (await readHead(ports.table, runScope(run)))?.history ?? [];
  const own = history.findIndex(({ sha }) => sha === commit);
  const before = since ?? (own === -1 ? history : history.slice(0, own)).at(-1)?.sha;
  const there = { ...run, environment };
  const known = new Set(before === undefined ? [] : valuesIn(await linesAt(ports, there, before)));
  return valuesIn(await linesAt(ports, there, commit))
    .filter((value) => !known.has(value))
    .slice(0, maxRefusedValues);
}

/** The values that a plan writes, in each form that one of these holds may refuse. */
export async function valuesOfRun(
  ports: Ports,
  run: Run,
  { lines }: PlanDocument,
  holds: readonly Hold[],
): Promise<Set<string>> {
  const written = writtenValues(lines);
  if (!holds.some(({ refused }) => refused.length > 0) || isRemoval(kindOf(run))) return written;
  const writing = new Set(lines.filter(({ effects }) => effects.some(isWrite)).map(({ id }) => id));
  const declared = (await linesAt(ports, run, run.commit)).filter(({ id }) => writing.has(id));
  return new Set([...written, ...valuesIn(declared)]);
}
