/** Validates traffic between adapters and simulators against the providers' specs. */
import type { Sim } from '../../../infra/simulator/sim.ts';
import type { Exchange } from '../../../infra/simulator/wire/exchange.ts';
import { notDriven, unpublished } from './assumptions.ts';
import { sendGithubRequests } from './github-requests.ts';
import { loadValidators, type Verdict, verdictOf } from './record.ts';
import { sentRoutes, undriven } from './sent-routes.ts';

export interface TrafficVerdict extends Verdict {
  /** Requests in the source that the workload never sent. */
  readonly unsent: readonly string[];
}

/** Adds the GitHub requests that a workload does not make. @param exchanges the simulator's, which grow as it answers. */
export async function judgeTraffic(sim: Sim, exchanges: readonly Exchange[]): Promise<TrafficVerdict> {
  const [comment] = sim.state().github.repositories[0]?.comments ?? [];
  sim.control.edit('github.push', { branch: 'looked-up', files: { 'notes.txt': 'merged' } });
  sim.control.edit('github.enqueue', { number: sim.control.edit('github.open', { branch: 'looked-up' }).number });
  const merged = sim.control.edit('github.mergeQueue', {});
  sim.control.set({ github: { writesDeployments: true } });
  await sendGithubRequests(sim.urls.github, Number(comment?.id), merged.sha);
  const verdict = { ...verdictOf(exchanges, await loadValidators()), unsent: undriven(sentRoutes(), exchanges) };
  console.info(counted(verdict));
  return verdict;
}

/** `requests N, answers M, unchecked K`, and below it each of the K with the assumption behind it. */
function counted({ requests, answers, unchecked, unsent }: TrafficVerdict): string {
  const behind = { ...unpublished, ...notDriven };
  const each = [...unchecked, ...unsent].map((what) => `  ${what}: ${behind[what] ?? 'no assumption'}`);
  return [`requests ${requests}, answers ${answers}, unchecked ${each.length}`, ...each].join('\n');
}
