/**
 * A hold also refuses what its commit newly declares in the plan file. Effects alone would miss a value that has not been
 * planned for the environment yet, and one that a stack's replacement writes.
 */

import { type PlanLocation, readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import { codeFilesIn } from '../../engine/stacks/code-files.ts';
import { hasCode, problemOf } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { isWrite } from '../../model/approval/effect.ts';
import type { Hold } from '../../model/approval/hold.ts';
import type { PlanDocument } from '../../model/approval/plan-document.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import { kindOf, type Run } from '../../model/run/run.ts';
import { isRemoval } from '../../model/run/run-kind.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readRunLines } from '../../store/runs/run-store.ts';
import { codeValues, declaredMark, digestOf, maxRefusedValues, writtenValues } from './refused-values.ts';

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

const isMap = (value: unknown): value is object => typeof value === 'object' && value !== null && !Array.isArray(value);

function leavesOf(value: unknown, path: readonly string[]): string[] {
  // A list's item is the same value at any position.
  const items = Array.isArray(value) ? value.map((one) => digestOf(...path, '[]', canonicalJson(one))) : [];
  if (!isMap(value)) return [digestOf(...path, canonicalJson(value)), ...items];
  return Object.entries(value).flatMap(([key, member]) => leavesOf(member, [...path, key]));
}

/** Each parameter by itself, and each member of a map together with the provider and parameters that say where it goes. */
function valuesIn(lines: readonly ActiveLine[]): string[] {
  return lines.flatMap(({ adapter, op, provider, params }) => {
    const [maps, plain] = [true, false].map((wanted) =>
      Object.fromEntries(Object.entries(params).filter(([, value]) => isMap(value) === wanted)),
    );
    const placed = leavesOf(maps, [adapter, op, canonicalJson([provider, plain])]);
    return [...leavesOf(params, [adapter, op]).map((one) => `${declaredMark}${one}`), ...placed];
  });
}

async function commitBefore({ table }: Ports, run: PlanLocation, commit: string): Promise<string | undefined> {
  const history = (await readHead(table, runScope(run)))?.history ?? [];
  const own = history.findIndex(({ sha }) => sha === commit);
  return (own === -1 ? history : history.slice(0, own)).at(-1)?.sha;
}

/** The files that a commit's stacks and commands run. Empty if they cannot be read. */
async function codeAt(
  ports: Ports,
  run: PlanLocation,
  commit: string,
  lines: readonly ActiveLine[],
): Promise<string[]> {
  const running = lines.filter((line) => lineTraitsOf(opOf(ports, line)).runsFiles);
  if (running.length === 0) return [];
  const archive = await ports.codeHost.archive(run.repository, commit).catch((error: unknown) => {
    if (!hasCode(error, 'SOURCE_TOO_LARGE', 'PROVIDER_NOT_FOUND', 'GIT_FAILED')) throw error;
  });
  return archive ? running.map(codeFilesIn(ports, run, archive)).flatMap(codeValues) : [];
}

interface Comparison {
  /** Default: the commit that the run's own environment had before. */
  readonly since?: string | undefined;
  /** Nothing has been planned for the environment, so no effects tell what a change of files would do there. */
  readonly isUnplanned?: boolean;
}

/** What `commit` declares for `environment`, and an earlier commit did not. */
export async function newlyDeclared(
  ports: Ports,
  run: PlanLocation,
  commit: string,
  environment: string,
  { since, isUnplanned }: Comparison = {},
): Promise<string[]> {
  const there = { ...run, environment };
  async function declaredAt(one: string): Promise<string[]> {
    const lines = await linesAt(ports, there, one);
    return [...(isUnplanned ? await codeAt(ports, there, one, lines) : []), ...valuesIn(lines)];
  }
  const before = since ?? (await commitBefore(ports, run, commit));
  const known = new Set(before === undefined ? [] : await declaredAt(before));
  return [...new Set(await declaredAt(commit))].filter((value) => !known.has(value)).slice(0, maxRefusedValues);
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
  const code = (await readRunLines(ports.table, run.id)).filter(({ spec }) => writing.has(spec.id));
  return new Set([...written, ...valuesIn(declared), ...code.flatMap(({ spec }) => codeValues(spec))]);
}
