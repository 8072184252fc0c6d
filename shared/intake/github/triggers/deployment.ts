import type { InboundEventOf } from '../../../../events/inbound-event.ts';
import { resumeById } from '../../../lifecycle/control/resume.ts';
import { mainScope, scopeName } from '../../../plan/scope.ts';
import { type EventRun, runsFor } from '../../../policy/policy.ts';
import type { Repository } from '../../../ports/code-host.ts';
import type { BasePorts, Ports } from '../../../runtime/ports.ts';
import { type Head, noteEvent, readIntactHead } from '../../../store/ledger/head.ts';
import { queueStep } from '../../../store/runs/phase.ts';
import { readIntactRun } from '../../../store/runs/run-store.ts';
import { scopeKey } from '../../../table/keys.ts';
import { policyOrDefaults } from '../../requests/policy.ts';
import { listScopeAddresses } from '../../requests/scopes.ts';

/** Vercel sends `inactive` for a build that it skips. */
const finished: ReadonlySet<string> = new Set(['success', 'failure', 'error', 'inactive']);

/**
 * Records a finished deployment on each affected scope head, then resumes waiting runs, in that order (P5). This covers the commit's open pull
 * requests, and the default branch if the commit is its tip or has an open run. Such a run must wake up to find that it was superseded.
 */
export async function handleDeployment(
  ports: Ports,
  event: InboundEventOf<'deployment_status'>,
  repository: Repository,
): Promise<void> {
  const { sha, state } = event.deployment;
  if (!finished.has(state)) return;
  const note = `deployment:${sha}:${state}`;
  const { defaultBranch } = repository;
  const policy = await policyOrDefaults(ports, repository);
  const scopes = (scope: string, named: readonly EventRun[]) =>
    listScopeAddresses(ports, repository, scope, named).then((found) => found.map(scopeKey));

  for (const { number, head } of await ports.codeHost.pullRequestsAt(repository, sha)) {
    const scope = scopeName({ pullRequest: number, branch: head.branch, defaultBranch });
    for (const key of await scopes(scope, runsFor(policy, { kind: 'pull_request' }))) {
      const head = await notifyScope(ports, key, note);
      if (state === 'success') await wakeWatcher(ports, head);
    }
  }
  const isTip = (await ports.codeHost.branchTip(repository, defaultBranch)) === sha;
  for (const key of await scopes(mainScope, runsFor(policy, { kind: 'push', branch: defaultBranch, defaultBranch }))) {
    if (isTip || (await hasOpenRunOf(ports, key, sha))) await notifyScope(ports, key, note);
  }
}

async function hasOpenRunOf(ports: Pick<Ports, 'table'>, scope: string, commit: string): Promise<boolean> {
  const head = await readIntactHead(ports.table, scope);
  const runs = await Promise.all((head?.openRuns ?? []).map((id) => readIntactRun(ports.table, id)));
  return runs.some((run) => run?.commit === commit);
}

async function notifyScope(ports: BasePorts, scope: string, note: string): Promise<Head | undefined> {
  // mutation-point: deployment.note
  if (!(await noteEvent(ports, scope, note))) return undefined;
  const head = await readIntactHead(ports.table, scope);
  for (const run of head?.openRuns ?? []) await resumeById(ports, run);
  return head;
}

/** A run that ended before the deployment did can show its address now, instead of at its next poll. */
async function wakeWatcher(ports: BasePorts, head: Head | undefined): Promise<void> {
  const run = head?.settled && (await readIntactRun(ports.table, head.settled.run));
  if (run?.timers.watchUntil !== undefined) await queueStep(ports, run);
}
