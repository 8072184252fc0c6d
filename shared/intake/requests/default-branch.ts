import { scopeName } from '../../plan/scope.ts';
import type { EventRun } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { NewRun } from '../../store/runs/create-run.ts';
import type { RunTrigger } from './trigger.ts';

/** Builds a run in the default branch's scope, for its tip or a commit about to be merged. */
export function buildDefaultBranchRun({ by }: RunTrigger, repository: Repository, { plan, path, environment }: EventRun, commit: string): NewRun {
  const branch = repository.defaultBranch;
  return {
    intent: 'follow',
    repository,
    plan: { name: plan, path },
    environment,
    scope: scopeName({ pullRequest: undefined, branch, defaultBranch: branch }),
    commit,
    branch,
    triggeredBy: by,
    options: { busy: 'wait' },
  };
}
