/**
 * A hold also refuses what its commit newly declares, in the plan file or a stack's files. Effects alone would miss a value that has not been
 * planned for the environment yet, and one that a stack's replacement writes.
 */

import { type PlanLines, type PlanLocation, readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import { codeFilesIn } from '../../engine/stacks/files/code-files.ts';
import { hasCode, problemOf } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { isWrite } from '../../model/approval/effect.ts';
import type { Hold } from '../../model/approval/hold.ts';
import type { PlanDocument, PlannedLine } from '../../model/approval/plan-document.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import { kindOf, type Run, runScope } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { readRunLines } from '../../store/runs/run-store.ts';
import { editedWords, hasEdit, type WordsOfLines, wordsIn } from './file-words.ts';
import { releasesCommit } from './holds-of-run.ts';
import { changesIn } from './line-changes.ts';
import { removalsIn, removedFrom, valuesIn } from './line-values.ts';
import { plannedValues } from './planned-values.ts';
import { codeValues, maxRefusedValues, wordMark, writtenValues } from './refused-values.ts';

/** Empty if the commit has no valid plan. A local run's own plan file may be uncommitted, so it is not used. */
export const linesAt = async (ports: Ports, run: PlanLocation, commit: string): Promise<readonly ActiveLine[]> =>
  (await linesIfValid(ports, run, commit)) ?? [];

export const linesIfValid = async (
  ports: Ports,
  run: PlanLocation,
  commit: string,
): Promise<readonly ActiveLine[] | undefined> => (await planIfValid(ports, run, commit))?.lines;

/** Undefined if the plan file is invalid, and without lines if there is none for the environment. */
export async function planIfValid(
  ports: Ports,
  run: PlanLocation,
  commit: string,
): Promise<Pick<PlanLines, 'lines' | 'rollback' | 'onFailure'> | undefined> {
  const { name, path } = run.plan;
  try {
    return await readPlanLines(ports, { ...run, plan: { name, path }, commit });
  } catch (error) {
    if (/^(PROVIDER_|CODE_HOST|STORE_)/.test(problemOf(error).code)) throw error;
    return hasCode(error, 'PLAN_MISSING', 'ENV_UNKNOWN') ? { lines: [] } : undefined;
  }
}

/** Each costs a read of the plan file. */
const maxEarlierCommits = 3;

/** The commits whose lines the scope had before this one: its last whole release, if any, and the partial ones since. */
async function commitsBefore({ table }: Ports, run: PlanLocation, commit: string): Promise<(string | undefined)[]> {
  const history = (await readHead(table, runScope(run)))?.history ?? [];
  const own = history.findIndex(({ sha }) => sha === commit);
  const earlier = own === -1 ? history : history.slice(0, own);
  const whole = earlier.findLastIndex(({ partial }) => !partial);
  return [earlier[whole], ...earlier.slice(whole + 1).slice(-maxEarlierCommits)].map((one) => one?.sha);
}

/** The last commit with a valid plan that was released or pushed before this one, to any environment. */
async function pushedBefore(ports: Ports, run: PlanLocation, commit: string): Promise<string[]> {
  const runs = (await recentRuns(ports.table, run.repository.id)).filter(
    (one) => one.scope === run.scope && releasesCommit(one),
  );
  const oldestFirst = [...new Set(runs.map((one) => one.commit).toReversed())];
  const earlier = oldestFirst.slice(0, Math.max(0, oldestFirst.indexOf(commit)));
  for (const one of earlier.slice(-maxEarlierCommits).toReversed())
    if (await linesIfValid(ports, run, one)) return [one];
  return [];
}

interface Contents {
  readonly lines: readonly ActiveLine[];
  readonly words: WordsOfLines;
  readonly values: ReadonlySet<string>;
}

interface Comparison {
  /** A commit of the default branch. Without one that has a valid plan, those that the run's environment had before. */
  readonly since?: string | undefined;
  /** Nothing has been planned for the environment, so other commits may still come before this one. */
  readonly isUnplanned?: boolean;
}

/**
 * What `commit` adds to the lines of `environment`, or takes out of them. Without a plan, that includes its own change
 * back to a value that the environment still has, because a commit in between may replace that value first.
 */
export async function newlyDeclared(
  ports: Ports,
  run: PlanLocation,
  commit: string,
  environment: string,
  { since, isUnplanned }: Comparison = {},
): Promise<string[]> {
  const there = { ...run, environment };
  async function contentsAt(one: string | undefined): Promise<Contents> {
    const lines = one === undefined ? [] : await linesAt(ports, there, one);
    const { digests, words } = await codeAt(ports, there, one, lines);
    return { lines, words, values: new Set([...digests, ...valuesIn(lines)]) };
  }
  const isComparable = since !== undefined && (await linesIfValid(ports, there, since)) !== undefined;
  const released = since === undefined ? run : { ...run, scope: mainScope };
  const baselines = new Set([
    ...(isComparable ? [since] : await commitsBefore(ports, released, commit)),
    ...(isUnplanned ? await pushedBefore(ports, there, commit) : []),
  ]);
  const now = await contentsAt(commit);
  const [declared, edited]: [string[][], string[][]] = [[], []];
  for (const baseline of baselines) {
    const before = await contentsAt(baseline);
    declared.push(
      [...now.values].filter((one) => !before.values.has(one)),
      removedFrom(before.lines, now.lines),
    );
    edited.push(editedWords(before, now));
  }
  // Words from a stack's files are the least exact, so they come last and are the first to be cut.
  return [...new Set([...declared, ...edited].flat())].slice(0, maxRefusedValues);
}

/** The commit of the default branch that `commit` builds on, or that branch's tip if they share none. */
export async function branchPoint({ codeHost }: Ports, run: Run, commit: string): Promise<string | undefined> {
  const tip = await codeHost.defaultTip(run.repository);
  return tip && ((await codeHost.mergeBase(run.repository, commit, tip)) ?? tip);
}

/** The values that a plan writes, in each form that one of these holds may refuse. */
export async function valuesOfRun(
  ports: Ports,
  run: Run,
  { lines }: PlanDocument,
  holds: readonly Hold[],
): Promise<Set<string>> {
  const refused = holds.flatMap((one) => one.refused);
  if (refused.length === 0 || isRemoval(kindOf(run))) return writtenValues(lines);
  const written = await plannedValues(ports, lines);
  const writing = new Set(lines.filter(({ effects }) => effects.some(isWrite)).map(({ id }) => id));
  const plan = await linesAt(ports, run, run.commit);
  const declared = plan.filter(({ id }) => writing.has(id));
  const runsFiles = declared.some((line) => lineTraitsOf(opOf(ports, line)).runsFiles);
  const code = (runsFiles ? await readRunLines(ports.table, run.id) : [])
    .filter(({ spec }) => writing.has(spec.id))
    .flatMap(({ spec }) => codeValues(spec));
  const edits = changesIn(wordMark, plan, refused).filter(({ line }) => writing.has(line.id));
  const only = run.settings.files === 'committed' ? 'committed' : undefined;
  const { words } = await codeAt(ports, run, run.commit, [...new Set(edits.map(({ line }) => line))], only);
  const edited = edits.filter((one) => hasEdit(words, one)).map(({ value }) => value);
  return new Set([...written, ...valuesIn(declared), ...removalsIn(plan, writing, refused), ...code, ...edited]);
}

interface Code {
  /** One for all the files of each line. */
  readonly digests: readonly string[];
  readonly words: WordsOfLines;
}

/** The files that a commit's lines run, in the forms that a hold can refuse. Empty if they cannot be read. Makes no request for lines that run none. */
async function codeAt(
  ports: Ports,
  run: PlanLocation & Partial<Pick<Run, 'request'>>,
  commit: string | undefined,
  lines: readonly ActiveLine[],
  only?: 'committed',
): Promise<Code> {
  const running = lines.filter((line) => lineTraitsOf(opOf(ports, line)).runsFiles);
  const archive =
    commit === undefined || running.length === 0
      ? undefined
      : await ports.codeHost
          .archive(run.repository, commit, only, run.request?.options.worktree)
          .catch((error: unknown) => {
            if (!hasCode(error, 'SOURCE_TOO_LARGE', 'PROVIDER_NOT_FOUND', 'GIT_FAILED')) throw error;
          });
  if (!archive) return { digests: [], words: new Map() };
  const { digestOf, contentsOf } = codeFilesIn(ports, run, archive);
  const words = running.flatMap((line) => {
    const files = contentsOf(line);
    return files ? [[line.id, wordsIn(files)] as const] : [];
  });
  return { digests: running.map(digestOf).flatMap(codeValues), words: new Map(words) };
}

const definitionOf = ({ adapter, op, provider, params, needs }: ActiveLine): string =>
  canonicalJson([adapter, op, provider, params, needs]);

/** The writing lines that the default branch's tip may define in another way. A line that runs files always may. */
export const linesUnlikeTip = async (
  ports: Ports,
  run: Run,
  document: Pick<PlanDocument, 'lines'>,
): Promise<PlannedLine[]> => linesUnlike(ports, run, document, await ports.codeHost.defaultTip(run.repository));

export async function linesUnlike(
  ports: Ports,
  run: Run,
  { lines }: Pick<PlanDocument, 'lines'>,
  tip: string | undefined,
): Promise<PlannedLine[]> {
  if (tip === undefined || tip === run.commit) return [];
  const [own, newest] = [await linesAt(ports, run, run.commit), await linesAt(ports, run, tip)];
  return lines.filter((line) => {
    const [ours, theirs] = [own, newest].map((all) => all.find(({ id }) => id === line.id));
    const isSame = ours && theirs && definitionOf(ours) === definitionOf(theirs);
    return line.effects.some(isWrite) && (!isSame || lineTraitsOf(opOf(ports, line)).runsFiles);
  });
}
