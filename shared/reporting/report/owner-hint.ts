import { adviceOf, type Problem, withAdvice } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import { owningPreview, pullRequestOfScope } from '../../store/previews/in-the-way.ts';

/** The usual advice cannot be followed if the owner is a closed pull request, and not every run can ask whether it is. */
export function withPreviewToRemove(run: Run, problem: Problem): Problem {
  const owner = owningPreview(run, problem);
  if (!owner) return problem;
  const pullRequest = pullRequestOfScope(owner.scope);
  // Gives no command to paste, because that would also delete the preview of an open pull request.
  const remove = `If pull request ${pullRequest} is closed, destroy its preview or let the clean-up remove it, then apply again (see docs/guides/previews.md).`;
  return withAdvice(problem, ...adviceOf(problem), remove);
}
