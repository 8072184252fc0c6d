/** In a chain, a comment acts on an environment's last release, since the tip may not have reached it (P14). */

import type { Policy } from '../../../model/config/policy.ts';
import { isHeldBack } from '../../../model/promotion/promotion.ts';
import type { Run } from '../../../model/run/run.ts';
import { isInChain } from '../../../policy/promotion.ts';
import { readLink, readUpstream } from '../../../reporting/status/read-link.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { type Link, positionOf } from '../../../store/promotion/position.ts';
import { readStage } from '../../../store/promotion/stage.ts';
import type { NewRun } from '../../../store/runs/create-run.ts';
import { readRun } from '../../../store/runs/run-store.ts';

/**
 * Moves a new run of the tip to the commit that its environment has, if the tip has to wait. A release that is still open, or that failed
 * and can be repeated, comes first, because the command may be what it needs.
 */
export async function atCurrentCommit(ports: Ports, policy: Policy, run: NewRun): Promise<NewRun> {
  if (!isInChain(policy, run.environment)) return run;
  const link = await readLink(ports, run, { upstream: await readUpstream(ports.table, policy, run) });
  const { admitted, deferred } = link.stage;
  if (!deferred && !link.upstream) return run;
  const applied = link.head?.history.at(-1);
  const isPending = admitted && admitted.at >= (applied?.at ?? '') && canGoOn(link, admitted.commit);
  const commit = isPending ? admitted.commit : (applied?.sha ?? admitted?.commit);
  return commit === undefined ? run : { ...run, commit, options: { ...run.options, promoted: true } };
}

function canGoOn(link: Link, commit: string): boolean {
  const position = positionOf(link, commit);
  if (position.is !== 'ended') return position.is === 'open';
  const isDenied = link.runs.some(
    ({ id, progress }) => id === position.run && progress.problem?.code === 'RULE_DENIED',
  );
  return position.outcome === 'failed' && !isDenied;
}

/** The run to retry. If promotion held this run back, that is the release that the environment admitted last. */
export async function releaseToRetry({ table }: Pick<Ports, 'table'>, run: Run): Promise<Run> {
  const admitted = isHeldBack(run) ? (await readStage(table, run)).admitted : undefined;
  return (admitted && (await readRun(table, admitted.run))) ?? run;
}
