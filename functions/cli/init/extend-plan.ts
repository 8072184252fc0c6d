import { resolve } from 'node:path';
import { registry } from '../../../shared/adapters/registry.ts';
import { usageError } from '../../../shared/errors/error.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { replaceFile, writing } from '../../../shared/platform/write-file.ts';
import { type PlanFile, readPlanBytes } from '../checkout/project/plan-file.ts';
import { mergedRecipes } from '../checkout/project/recipe-files.ts';
import { appendLines } from './insert.ts';
import { flowText, type NewLine } from './line-text.ts';

/**
 * Appends lines in memory, and checks that the result parses to the original lines followed by the new ones.
 * @param advice the words before those lines in the error's hint.
 * @throws LockkeeperError USAGE
 */
export function extendPlan(
  cwd: string,
  { path, plan, bytes }: PlanFile,
  lines: readonly NewLine[],
  comment: string,
  advice = 'Add these manually',
): ReturnType<typeof appendLines> {
  const extended = appendLines(bytes, lines, comment);
  const { plan: after, problems } = readPlan(extended.bytes, path, registry, mergedRecipes(cwd));
  const wanted = [...plan.lines, ...lines].map(({ id }) => id);
  const same = JSON.stringify(after?.lines.map(({ id }) => id)) === JSON.stringify(wanted);
  if (same && problems.length === 0) return extended;
  const names = lines.map(({ id }) => id).join(', ');
  const message = `Adding the lines ${names} would make ${path} invalid${problems[0] ? `: ${problems[0].message}` : ''}.`;
  throw usageError(message, `Nothing was written. ${advice}: ${lines.map(flowText).join(' ')}`);
}

/** Replaces the file atomically, unless it was edited since it was read. */
export function replacePlan(cwd: string, { path, bytes }: PlanFile, after: Buffer): void {
  if (!readPlanBytes(cwd, path).equals(bytes))
    throw usageError(`${path} changed during planning.`, 'Nothing was written. Run the command again.');
  writing(path, () => replaceFile(resolve(cwd, path), after));
}
