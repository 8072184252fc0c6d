/** What follows when the code host cannot give a commit's files, and asking again would not help. */
import { isPermanent } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';

/** GitHub answers 404, 409 or 422 for a commit that it does not have. https://docs.github.com/en/rest/git/trees#get-a-tree */
const refusals: ReadonlySet<string> = new Set(['PROVIDER_NOT_FOUND', 'PROVIDER_CONFLICT', 'PROVIDER_INVALID']);

/** Whether a problem of `CodeHost.archive` fails the lines that need the files. Any other is retried. */
export const failsItsLines = (problem: Problem): boolean =>
  refusals.has(problem.code) ||
  problem.code === 'SOURCE_TOO_LARGE' ||
  problem.code === 'PLAN_MISSING' ||
  isPermanent(problem);

/**
 * Lets a removal go on past the lines that have no files to run: repeating it would not remove them either. Only a stack still waits for
 * them, because it may hold their resources.
 */
export function pastLinesWithoutFiles(
  lines: readonly PhaseLine[],
  withoutFiles: ReadonlySet<string>,
  stacks: ReadonlySet<string>,
): PhaseLine[] {
  const needsOf = new Map(lines.map(({ spec }) => [spec.id, spec.needs]));
  return lines.map((line) => {
    if (stacks.has(line.spec.id)) return line;
    const reached = new Set(line.spec.needs);
    for (const id of reached) if (withoutFiles.has(id)) for (const next of needsOf.get(id) ?? []) reached.add(next);
    const needs = [...reached].filter((id) => !withoutFiles.has(id));
    return { spec: { ...line.spec, needs }, after: needs };
  });
}
