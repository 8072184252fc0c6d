/** After a rollback, no single plan file describes the scope. Scans and repairs take each line from its live commit (P19). */

import { type PlanLines, readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import { type Problem, usageError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { hasPurpose, purposeIf } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { type LiveCommits, liveCommitOf } from '../../model/run/purpose/rollback.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { withDependencies } from '../../plan/with-dependencies.ts';
import type { Ports } from '../../runtime/ports.ts';
import { liveCommitsOf, readIntactHead } from '../../store/ledger/head.ts';
import { assertLineExists } from '../../store/overrides/line-command.ts';
import { listed } from '../../text/quoted.ts';
import type { PastPlan } from './past-lines.ts';

/**
 * Undefined if the run uses its own commit.
 * @throws LockkeeperError USAGE, or an error of a plan file.
 */
export async function readLivePlan(ports: Ports, run: Run): Promise<PastPlan | undefined> {
  if (!traitsOf(run).usesLiveCommits || run.scope !== mainScope) return undefined;
  // mutation-point: rollback.live-commits
  const live = liveCommitsOf(await readIntactHead(ports.table, runScope(run)));
  const repaired = purposeIf(run, 'live-repair')?.lines;
  if (!live && repaired)
    throw usageError(`${run.environment} has had a release since this repair was requested.`, 'Run the command again.');
  if (!live) return undefined;
  // A stored plan file expires, and `state copy` may leave it behind.
  const { object, path } = live.plan;
  const source = object !== undefined && (await ports.objects.get(object)) ? live.plan : { path };
  const read = (commit: string): Promise<PlanLines> =>
    readPlanLines(ports, {
      ...run,
      commit,
      plan: { name: run.plan.name, path: run.plan.path, ...(commit === live.commit && source) },
    });
  const base = await read(live.commit);
  const found: ActiveLine[] = [];
  for (const commit of new Set([live.commit, ...Object.values(live.lines)])) {
    const { lines } = commit === live.commit ? base : await read(commit);
    found.push(...lines.filter(({ id }) => liveCommitOf(live, id) === commit));
  }
  const usable = withKnownNeeds(found);
  for (const id of repaired ?? [])
    assertLineExists(
      id,
      usable.map((line) => line.id),
    );
  const lines = repaired ? withDependencies(usable, repaired) : usable;
  const specs = lines.map(({ id }) => {
    const commit = liveCommitOf(live, id);
    const rollback = repaired && ({ role: repaired.includes(id) ? 'named' : 'excluded' } as const);
    return [
      id,
      { commit, ...(commit === live.commit && { rollsBack: true as const }), ...definedFields({ rollback }) },
    ] as const;
  });
  const skipped = found.filter((line) => !usable.includes(line)).map(({ id }) => id);
  const warnings = [liveWarning(run, live, skipped)];
  return { ...base, rollback: undefined, onFailure: undefined, lines, warnings, past: { specs: new Map(specs) } };
}

/** Lines of two commits can name a line that neither has kept, or each other. */
function withKnownNeeds(lines: readonly ActiveLine[]): ActiveLine[] {
  const usable = new Map<string, ActiveLine>();
  for (let before = -1; usable.size > before;) {
    before = usable.size;
    for (const line of lines) if (line.needs.every((id) => usable.has(id))) usable.set(line.id, line);
  }
  return [...usable.values()];
}

function liveWarning(run: Run, { commit }: LiveCommits, skipped: readonly string[]): Problem {
  const rest =
    skipped.length === 0
      ? ''
      : ` Not checked, because their dependencies differ between the commits: ${listed(skipped)}.`;
  const fix = hasPurpose(run, 'live-repair')
    ? ' This releases no newer commit. If the edit has stopped the fix, retry that run afterwards.'
    : '';
  return {
    code: 'ROLLED_BACK',
    message: `${run.environment} is rolled back to ${commit.slice(0, 7)}, so each line is compared with its live commit.${rest}${fix}`,
  };
}
