/** Stops a removal that would fall back to the checked-out branch although the user meant another scope. */
import { usageError } from '../../../shared/errors/error.ts';
import { ciFacts } from '../checkout/ci-variables.ts';
import { fullSha } from '../checkout/local-git.ts';
import type { Context } from '../model/context.ts';
import type { Selector } from '../model/input.ts';
import { emptySelectors } from './check.ts';
import type { Selectors } from './declarations.ts';

/** @throws LockkeeperError USAGE */
export async function checkRemoval(
  removes: Selectors['removes'],
  flags: Partial<Selector>,
  { cwd, environment }: Pick<Context, 'cwd' | 'environment'>,
): Promise<void> {
  const [empty] = emptySelectors(flags).filter((name) => name === 'env' || (name === 'branch' && !flags.pr));
  if (empty)
    throw usageError(
      `--${empty} is empty. Nothing was changed.`,
      'Give it a value, or leave it out to use the default.',
    );
  const { branch, pullRequest } = ciFacts(environment);
  const named = [flags.pr, flags.branch, environment['LOCKKEEPER_CTX_PR'], environment['LOCKKEEPER_CTX_BRANCH']];
  if (removes === 'by-commit' || !flags.sha || [...named, branch, pullRequest].some(Boolean)) return;
  const head = await fullSha(cwd, 'HEAD');
  if (head !== undefined && head !== flags.sha.toLowerCase())
    throw usageError(
      '--sha does not select what is removed, and names another commit than the checked-out one. Nothing was changed.',
      'Name the scope with --pr or --branch. `lockkeeper run list --sha <commit>` shows where a commit was applied.',
    );
}
