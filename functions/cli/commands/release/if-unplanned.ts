/** `apply --if-unplanned`, for a scheduled job. */

import { spellProblem } from '../../../../shared/advice/sentences.ts';
import { type Problem, usageError } from '../../../../shared/errors/error.ts';
import { mainScope } from '../../../../shared/plan/scope.ts';
import { assertNotMoved } from '../../../../shared/store/moves/move-mark.ts';
import { readerOf } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { dueCandidate } from '../../backends/local/soak/last-check.ts';
import { resolveRelease } from '../../checkout/release.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import type { Input } from '../../model/input.ts';
import { findingsText } from '../../output/problem-text.ts';
import { checkRelease } from '../../queries/missed-release.ts';
import type { CommandContext } from '../command.ts';

/**
 * Calls `apply` only for a commit that never got its release. On PostgreSQL, it first ends a soak that is due here,
 * because the next environment's job follows this one.
 * @throws LockkeeperError USAGE off the default branch
 */
export async function applyIfUnplanned(
  input: Input,
  { backend, environment: variables, cwd, reporter, reader }: CommandContext,
  apply: () => Promise<CommandResult>,
): Promise<CommandResult> {
  const { sha, scope, environment } = await resolveRelease(input, variables, cwd);
  if (scope !== mainScope)
    throw usageError('--if-unplanned is for the default branch.', 'Run it there, or remove the flag.');
  const { check, due } = await backend.readScope(input, async ({ store }, located) => {
    await assertNotMoved(store.table, located.repository.id);
    const stage = { ...located, plan: { name: located.plan } };
    const isShared = stateUrlOf(input, variables) !== undefined;
    return { check: await checkRelease(store, located, sha), due: isShared && (await dueCandidate(store, stage)) };
  });
  const ends = due && (await backend.write('operate', async (writer) => writer.endSoak?.(environment, due.plan.name)));
  const ofSoak = ends ? ends.warnings.map((warning) => spellProblem(warning, reader)) : [];
  const commit = `Commit ${sha.slice(0, 7)}`;
  if (check.is === 'planned') return skipped(`${commit} needs no new plan in ${environment}: ${check.why}.\n`, ofSoak);
  if (check.is === 'left') {
    const message = `${commit} is not released in ${environment}: ${check.why}.`;
    return skipped('', [...ofSoak, spellProblem({ code: 'RELEASE_MISSED', message }, reader)]);
  }
  for (const { message } of ofSoak) reporter.note(message);
  const result = await apply();
  if (result.problem?.code !== 'PROMOTION_PENDING') return result;
  // The next scheduled job tries again.
  const pending = [
    result.problem,
    ...(result.report?.warnings ?? []).filter(({ code }) => code === 'PROMOTION_PENDING'),
  ];
  return skipped(
    '',
    pending.map((problem) => spellProblem(problem, readerOf(input, result.report))),
  );
}

const skipped = (note: string, warnings: readonly Problem[]): CommandResult => ({
  exit: 0,
  document: { skipped: true, warnings },
  text: (screen) => note + findingsText(warnings, screen),
});
