import type { InboundEvent } from '../../../events/inbound-event.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Policy } from '../../model/config/policy.ts';
import { mergeRuns } from '../../policy/after-merge.ts';
import { runsFor } from '../../policy/policy.ts';
import { limitsPreviews } from '../../policy/previews.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { closedState, readHandledRef, updateHandledRef } from '../../store/repositories/handled-refs.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { hasDestroy, hasRun } from './existing-runs.ts';
import { type RunTrigger, triggerOf } from './trigger.ts';

/** Starts the delivery id of an event that the sweep recorded in place of a webhook. */
export const recoveredPrefix = 'untold:';
export const isRecovered = ({ deliveryId }: InboundEvent): boolean => deliveryId.startsWith(recoveredPrefix);

/** Changes when a policy would give pull requests other runs or checks. `policy` is undefined if it is invalid. */
export function pullRequestRules(policy: Policy | undefined, { defaultBranch }: Repository): string {
  if (!policy) return 'invalid';
  const previews = runsFor(policy, { kind: 'pull_request' });
  const rules = [previews, mergeRuns(policy, defaultBranch), policy.excludeBots, policy.checks];
  return sha256(JSON.stringify(rules)).slice(0, 16);
}

/**
 * Starts the runs for a state of the default branch or a pull request, then records the state as handled. The sweep's event, and a webhook
 * that arrives after it, start only the runs that are missing.
 * @param start returns the policy that it followed.
 */
export async function handleState(
  ports: Pick<Ports, 'table' | 'ids'>,
  event: InboundEvent,
  { repository, scope, state }: { readonly repository: Repository; readonly scope: string; readonly state: string },
  start: (trigger: RunTrigger) => Promise<Policy | undefined>,
): Promise<void> {
  const recovered = isRecovered(event);
  const before = recovered ? undefined : await readHandledRef(ports.table, repository.id, scope);
  const mayHaveRuns = recovered || (before?.recovered && before.state === state);
  const runs = mayHaveRuns ? await recentRuns(ports.table, repository.id) : undefined;
  const trigger = triggerOf(event);
  const exists: RunTrigger['exists'] =
    runs && (async (run) => (state === closedState ? hasDestroy(runs, run) : hasRun(ports.table, runs, run)));
  const policy = await start(exists ? { ...trigger, exists } : trigger);
  const handled = { state, rules: pullRequestRules(policy, repository), recovered: runs !== undefined };
  const limited = policy !== undefined && limitsPreviews(policy);
  await updateHandledRef(
    ports,
    repository.id,
    scope,
    { ...handled, limited },
    recovered ? ['noticed'] : ['noticed', 'compared'],
  );
}
