import type { InboundEvent } from '../../../events/inbound-event.ts';
import { mainScope } from '../../plan/scope.ts';
import type { EventRun } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { NewRun } from '../../store/runs/create-run.ts';

/** `start` is the idempotency key from which run ids are derived. `by` is the triggering user. */
export interface RunTrigger {
  readonly start: string;
  readonly by: string;
  readonly receivedAt: string;
  /** A pull request's own event, as opposed to a re-run. */
  readonly automatic?: true;
  /** Present if only missing runs are to be started. */
  readonly exists?: (run: NewRun) => Promise<boolean>;
}

export const triggerOf = ({ id, sender, receivedAt }: InboundEvent): RunTrigger => ({
  start: id,
  by: sender.login,
  receivedAt,
});

/** Builds a run in the default branch's scope, for its tip or a commit about to be merged. */
export function buildDefaultBranchRun(
  { by }: RunTrigger,
  repository: Repository,
  { plan, path, environment }: EventRun,
  commit: string,
): NewRun {
  return {
    purpose: { name: 'release' },
    repository,
    plan: { name: plan, path },
    environment,
    scope: mainScope,
    commit,
    branch: repository.defaultBranch,
    triggeredBy: by,
    options: { busy: 'wait' },
  };
}
