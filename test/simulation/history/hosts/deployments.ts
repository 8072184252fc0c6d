/** What must hold of the GitHub deployments in a history that records them. */
import type { Repository as HostedRepository } from '../../../../infra/simulator/github/state.ts';
import type { Run } from '../../../../shared/model/run/run.ts';

export function withDeployments(files: Record<string, string>): Record<string, string> {
  const policy = JSON.parse(files['lockkeeper.yaml'] ?? '');
  for (const environment of Object.values<object>(policy.environments))
    Object.assign(environment, { github_deployments: true });
  return { ...files, 'lockkeeper.yaml': JSON.stringify(policy) };
}

/** Holds when the queues are empty: a run has one deployment, which ends with it, and a scope has one that is live. */
export function untrueDeployments(
  { deployments = [] }: HostedRepository,
  runOf: (id: string) => Run | undefined,
): string[] {
  const seen = new Set<string>();
  const isRepeated = (key: string): boolean => seen.size === seen.add(key).size;
  return deployments.flatMap(({ payload, environment, statuses }) => {
    const run = runOf(String(payload['run']));
    const state = statuses.at(-1)?.state ?? 'pending';
    const place = `${payload['plan']} ${environment} ${payload['scope']}`;
    if (isRepeated(String(payload['run']))) return [`a run has two deployments in ${place}`];
    if (run?.phase === 'done' && ['pending', 'in_progress'].includes(state))
      return [`a run that is ${run.outcome} has a deployment that is ${state} in ${place}`];
    return state === 'success' && isRepeated(place) ? [`two deployments are live in ${place}`] : [];
  });
}
