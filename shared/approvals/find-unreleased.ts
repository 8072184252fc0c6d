import type { PlanLines } from '../engine/plan-file/plan-lines.ts';
import type { Unreleased, UnreleasedCommit } from '../model/approval/unreleased.ts';
import { lineTraitsOf } from '../model/op/line-kind.ts';
import { type Run, type RunTarget, runScope } from '../model/run/run.ts';
import { planSpellings } from '../plan/plan-path.ts';
import { recipeFolder } from '../plan/recipes/schema.ts';
import { type CommitQuery, type ListedCommit, maxListedCommits } from '../ports/code-host.ts';
import { opOf } from '../runtime/line-call.ts';
import type { Ports } from '../runtime/ports.ts';
import { readHead } from '../store/ledger/head.ts';
import { recentRuns } from '../store/runs/latest-runs.ts';
import { appliesIn, releasedCommit } from '../store/runs/released-commit.ts';
import { readCurrentReport } from '../store/runs/reports.ts';

type UnreleasedPorts = Pick<Ports, 'codeHost' | 'table' | 'objects' | 'redactor'>;

/** A run, or a release that none has begun. */
type Release = RunTarget & Pick<Run, 'id'>;

/** Which files besides the plan file decide what the lines do. A stack or command can read any file. */
interface PlanInputs {
  readonly recipes: boolean;
  readonly stacks: boolean;
}

const maxSubjectLength = 100;
/** Finding who opened and merged a commit costs four requests. Older plan changes count only their author and committer. */
const maxMergesRead = 25;

/** Lists the commits since the scope's last release, with their plan changes and rejections. Undefined if the code host lists no commits. */
export async function findUnreleased(
  ports: UnreleasedPorts,
  run: Release,
  inputs: PlanInputs,
): Promise<Unreleased | undefined> {
  if (!ports.codeHost.commits) return undefined;
  const earlier = await earlierApplies(ports, run);
  const since = releasedCommit(await readHead(ports.table, runScope(run)), earlier);
  const base = since ?? (run.branch === run.repository.defaultBranch ? undefined : run.repository.defaultBranch);
  const compared =
    base === run.commit
      ? []
      : base === undefined
        ? undefined
        : await list(ports, run, { commit: run.commit, since: base });
  const commits = compared ?? (await beforeFirstRelease(ports, run, earlier));
  const changes = await planChanges(ports, run, commits, inputs);
  const shown = await Promise.all(
    commits.slice(0, maxListedCommits).map(async ({ sha, subject, authors }): Promise<UnreleasedCommit> => {
      const rejections = await rejectionsOf(ports, earlier, sha);
      return {
        sha,
        subject: ports.redactor.mask(subject).slice(0, maxSubjectLength),
        authors: changes.get(sha) ?? authors,
        ...(changes.has(sha) && { changesPlan: true }),
        ...(rejections.length > 0 && { rejections }),
      };
    }),
  );
  return {
    ...(since !== undefined && compared && { since }),
    commits: shown,
    ...(commits.length > shown.length && { omitted: commits.length - shown.length }),
    authors: [...new Set([...shown, ...commits].flatMap(({ authors }) => authors))].sort(),
    changeAuthors: [...new Map([...changes.values()].map((authors) => [authors.toSorted().join(), authors])).values()],
  };
}

const list = async (
  { codeHost }: UnreleasedPorts,
  run: Release,
  query: CommitQuery,
): Promise<readonly ListedCommit[] | undefined> => codeHost.commits?.(run.repository, query);

/** The scope's other applies. If one is not listed, its rejection is not shown, and a commit that it applied in part counts as released. */
async function earlierApplies({ table }: UnreleasedPorts, run: Release): Promise<Run[]> {
  return appliesIn(runScope(run), await recentRuns(table, run.repository.id)).filter(({ id }) => id !== run.id);
}

/** Goes back to the scope's first run or the plan file's latest change, whichever is older. */
async function beforeFirstRelease(
  ports: UnreleasedPorts,
  run: Release,
  earlier: readonly Run[],
): Promise<readonly ListedCommit[]> {
  const history = (await list(ports, run, { commit: run.commit })) ?? [];
  const [change] = await changesOfPlanFile(ports, run);
  const oldest = history.findLastIndex(
    ({ sha }) => sha === run.commit || sha === change?.sha || earlier.some(({ commit }) => commit === sha),
  );
  const commits = history.slice(0, oldest + 1);
  return change === undefined || commits.some(({ sha }) => sha === change.sha) ? commits : [...history, change];
}

/** The file may have the other extension than the policy gives. */
async function changesOfPlanFile(ports: UnreleasedPorts, run: Release): Promise<readonly ListedCommit[]> {
  return (
    await Promise.all(planSpellings(run.plan.path).map((path) => list(ports, run, { commit: run.commit, path })))
  ).flatMap((found) => found ?? []);
}

/** The authors of each earlier commit that changes the plan, by commit. */
async function planChanges(
  ports: UnreleasedPorts,
  run: Release,
  commits: readonly ListedCommit[],
  inputs: PlanInputs,
): Promise<Map<string, readonly string[]>> {
  let changes = commits.filter(({ sha }) => sha !== run.commit);
  if (changes.length > 0 && !inputs.stacks) {
    const recipes = inputs.recipes ? await list(ports, run, { commit: run.commit, path: recipeFolder }) : [];
    const changed = new Set([...(await changesOfPlanFile(ports, run)), ...(recipes ?? [])].map(({ sha }) => sha));
    const found = changes.filter(({ sha }) => changed.has(sha));
    // A full listing may have left changes out, so then every commit counts.
    if (found.length < maxListedCommits - 1) changes = found;
  }
  const authors = new Map<string, readonly string[]>();
  for (const one of changes)
    authors.set(
      one.sha,
      authors.size < maxMergesRead ? await ports.codeHost.authorsOf(run.repository, one.sha) : one.authors,
    );
  return authors;
}

async function rejectionsOf(
  ports: UnreleasedPorts,
  earlier: readonly Run[],
  sha: string,
): Promise<NonNullable<UnreleasedCommit['rejections']>> {
  const rejected = earlier.filter(
    ({ commit, outcome, progress }) => commit === sha && outcome === 'rejected' && progress.report !== undefined,
  );
  const decisions = (await Promise.all(rejected.map((one) => readCurrentReport(ports, one)))).flatMap(
    (report) => report.decisions ?? [],
  );
  return decisions
    .filter(({ verdict }) => verdict === 'reject')
    .map(({ person, at, reason }) => ({ person, at, ...(reason !== undefined && { reason }) }));
}

export const planInputsOf = (
  ports: Pick<Ports, 'registry'>,
  { recipes, lines }: Pick<PlanLines, 'recipes' | 'lines'>,
): PlanInputs => ({
  recipes: recipes !== undefined,
  stacks: lines.some((line) => lineTraitsOf(opOf(ports, line)).runsFiles),
});
