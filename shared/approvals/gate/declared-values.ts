/**
 * A hold also refuses what its commit newly declares in the plan file. Effects alone would miss a value that has not been
 * planned for the environment yet, and one that a stack's replacement writes.
 */

import { type PlanLocation, readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import { codeFilesIn } from '../../engine/stacks/code-files.ts';
import { hasCode, problemOf } from '../../errors/error.ts';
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
import { removedFrom, valuesIn } from './line-values.ts';
import { codeValues, maxRefusedValues, removalMark, writtenValues } from './refused-values.ts';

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

/** A partial release has brought only some of its commit's values. */
async function commitBefore({ table }: Ports, run: PlanLocation, commit: string): Promise<string | undefined> {
  const history = (await readHead(table, runScope(run)))?.history ?? [];
  const own = history.findIndex(({ sha }) => sha === commit);
  return (own === -1 ? history : history.slice(0, own)).findLast(({ partial }) => !partial)?.sha;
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

/** What `commit` adds to the lines of `environment`, or takes out of them. */
export async function newlyDeclared(
  ports: Ports,
  run: PlanLocation,
  commit: string,
  environment: string,
  { since, isUnplanned }: Comparison = {},
): Promise<string[]> {
  const there = { ...run, environment };
  const valuesAt = async (one: string, lines: readonly ActiveLine[]): Promise<string[]> => [
    ...(isUnplanned ? await codeAt(ports, there, one, lines) : []),
    ...valuesIn(lines),
  ];
  const before = since ?? (await commitBefore(ports, run, commit));
  const [earlier, lines] = [
    before === undefined ? [] : await linesAt(ports, there, before),
    await linesAt(ports, there, commit),
  ];
  const known = new Set(before === undefined ? [] : await valuesAt(before, earlier));
  const added = (await valuesAt(commit, lines)).filter((value) => !known.has(value));
  return [...new Set([...removedFrom(earlier, lines), ...added])].slice(0, maxRefusedValues);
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
  const refusesRemoval = holds.some(({ refused }) => refused.some((one) => one.startsWith(removalMark)));
  const before = refusesRemoval ? await commitBefore(ports, run, run.commit) : undefined;
  const removed = before === undefined ? [] : removedFrom(await linesAt(ports, run, before), declared);
  return new Set([...written, ...valuesIn(declared), ...removed, ...code.flatMap(({ spec }) => codeValues(spec))]);
}
