import { isStack } from '../engine/line-call.ts';
import { problemOf } from '../errors/error.ts';
import { planFileAt } from '../plan/plan-path.ts';
import type { ActiveLine } from '../plan/types.ts';
import { isPlannedBefore, mergeRuns, whyDeferred } from '../policy/after-merge.ts';
import { judgeLines } from '../policy/judge-lines.ts';
import type { Policy } from '../policy/types.ts';
import type { Repository } from '../ports/code-host.ts';
import { createRun, type NewRun } from '../run/create-run.ts';
import { readLines } from '../run/load-plan.ts';
import { variablesOf } from '../run/seal-secrets.ts';
import type { ControlWorld } from '../run/world.ts';
import { type LaterLine, renderPlannedLater } from '../surfaces/after-merge.ts';
import type { Cause } from './cause.ts';
import { runOfDefaultBranch } from './default-branch.ts';
import { passes } from './passes.ts';

const externalId = (commit: string): string => `after-merge-${commit}`;
/** Whether the id belongs to this commit's check listing the lines that are planned only after the merge. */
export const isPlannedLaterCheck = (id: string, commit: string): boolean => id === externalId(commit);

/**
 * Previews a merge in each environment that runs on push but not on pull requests. If the policy allows planning before the merge, starts a
 * plan-only run in the default branch's scope. Otherwise publishes a check that lists the lines.
 */
export async function planMerge(world: ControlWorld, cause: Cause, repository: Repository, policy: Policy, commit: string): Promise<void> {
  for (const each of mergeRuns(policy, repository.defaultBranch)) {
    const run: NewRun = { ...runOfDefaultBranch(cause, repository, each, commit), intent: 'plan', options: { busy: 'wait', afterMerge: true } };
    if (!isPlannedBefore(policy, each.environment)) await showPlannedLater(world, run, policy);
    else if (await planFileAt(world.codeHost, repository, each.path, commit)) await createRun(world, `${cause.start}#after-merge`, run);
  }
}

async function showPlannedLater(world: ControlWorld, run: NewRun, policy: Policy): Promise<void> {
  const { repository, plan, environment, commit } = run;
  const lines = await linesIfAny(world, run);
  if (lines.length === 0) return;
  const variables = (line: ActiveLine) => variablesOf(world, [line]);
  const denied = new Map(
    judgeLines(policy, environment, lines, variables, (line) => isStack(world, line)).map(({ message, details }) => [details?.['line'], message]),
  );
  const later = lines.map((line): LaterLine => {
    const refused = denied.get(line.id);
    const why =
      refused ?? whyDeferred(policy, environment, line, variables(line), isStack(world, line)) ?? 'the policy does not allow planning before the merge';
    return { id: world.redactor.mask(line.id), why: world.redactor.mask(why), refused: refused !== undefined };
  });
  const check = renderPlannedLater(plan.name, environment, commit, later);
  await world.codeHost.surfaces?.upsertCheck(repository, { ...check, commit, externalId: externalId(commit), status: 'completed' });
}

/** Returns no lines for a missing or invalid plan file. The pull request's own check reports the error. */
async function linesIfAny(world: ControlWorld, run: NewRun): Promise<readonly ActiveLine[]> {
  try {
    return (await readLines(world, run)).lines;
  } catch (error) {
    if (passes(problemOf(error))) throw error;
    return [];
  }
}
