/** `apply --if-unplanned`, for a scheduled job. */
import { type Problem, usageError } from '../../../shared/errors/error.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import { assertNotMoved } from '../../../shared/store/moves/move-mark.ts';
import { resolveRelease } from '../checkout/release.ts';
import type { Input } from '../model/input.ts';
import type { CommandResult } from '../model/result.ts';
import { problemWithFlags } from '../output/next-command.ts';
import { findingsText } from '../output/problem-text.ts';
import { checkRelease } from '../queries/missed-release.ts';
import type { CommandContext } from './command.ts';

/** Calls `apply` only for a commit that never got its release. @throws LockkeeperError USAGE off the default branch */
export async function applyIfUnplanned(
  input: Input,
  { backend, environment: variables, cwd }: CommandContext,
  apply: () => Promise<CommandResult>,
): Promise<CommandResult> {
  const { sha, scope, environment } = await resolveRelease(input, variables, cwd);
  if (scope !== mainScope)
    throw usageError('--if-unplanned is for the default branch.', 'Run it there, or remove the flag.');
  const check = await backend.readScope(input, async ({ store }, located) => {
    await assertNotMoved(store.table, located.repository.id);
    return checkRelease(store, located, sha);
  });
  const commit = `Commit ${sha.slice(0, 7)}`;
  if (check.is === 'planned') return skipped(`${commit} needs no new plan in ${environment}: ${check.why}.\n`, []);
  if (check.is === 'left') {
    const message = `${commit} is not released in ${environment}: ${check.why}.`;
    return skipped('', [problemWithFlags({ code: 'RELEASE_MISSED', message }, input)]);
  }
  const result = await apply();
  // The next scheduled job tries again.
  return result.problem?.code === 'PROMOTION_PENDING' ? skipped('', [result.problem]) : result;
}

const skipped = (note: string, warnings: readonly Problem[]): CommandResult => ({
  exit: 0,
  document: { skipped: true, warnings },
  text: (screen) => note + findingsText(warnings, screen),
});
