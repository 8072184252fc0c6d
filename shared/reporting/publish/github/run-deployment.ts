/** The GitHub deployment of a run, in an environment with `github_deployments`. Other runs make no request for it. */

import type { Policy } from '../../../model/config/policy.ts';
import { countManaged } from '../../../model/ledger/entry.ts';
import { appliesPlan, hasPurpose } from '../../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import type { RunReport } from '../../../model/run/report.ts';
import type { Run } from '../../../model/run/run.ts';
import type { RunSettings } from '../../../model/run/run-settings.ts';
import { mainScope } from '../../../plan/scope.ts';
import { environmentPolicy } from '../../../policy/policy.ts';
import type { Deployment, DeploymentStatus, Repository } from '../../../ports/code-host.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { listHeads } from '../../../store/ledger/head.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { policyIfValid } from '../../../store/repositories/load-policy.ts';
import { type ScopeAddress, scopeKey } from '../../../table/keys.ts';
import {
  applying,
  type DeploymentRecord,
  removed,
  replaced,
  statusOfReport,
  undone,
  withEnded,
  withRecord,
} from '../outbox/deployment-records.ts';
import { type Origin, originOfProgress, originOfReport } from '../outbox/origin.ts';
import type { OutboxPorts } from '../outbox/outbox.ts';
import { submitDeployments } from '../outbox/outbox-deployments.ts';
import { logRefusal, tryPublish } from '../outbox/published.ts';

/** A GitHub deployment says that the environment runs the whole commit, which is not true after a partial release or a repair. */
const deploysCommit = (run: Run): boolean =>
  (traitsOf(run).releasesCommit && !traitsOf(run).isPartial) || hasPurpose(run, 'rollback');

/** What a run stores when a round starts to apply under `fence`. */
export function deploymentSetting(
  ports: OutboxPorts,
  run: Run,
  policy: Policy,
  fence: number,
): Pick<RunSettings, 'deployment'> {
  const asked = environmentPolicy(policy, run.environment).githubDeployments;
  // After a break-glass approval, the result is recorded once GitHub is back.
  const hasHost = ports.codeHost.deployments ?? ports.codeHost.unverified;
  if (!asked || !hasHost || run.plan.object !== undefined || !deploysCommit(run)) return {};
  return { deployment: { environment: asked.environment ?? run.environment, fence } };
}

/** If a crash skips this, the run's result creates the deployment. */
export async function showDeploymentStart(ports: OutboxPorts, run: Run): Promise<void> {
  if (ports.codeHost.deployments) await show(ports, run, applying, originOfProgress(run, ports.clock.now()));
}

/** Returns false if the result could not be stored. */
export const showDeploymentResult = (ports: OutboxPorts, run: Run, report: RunReport): Promise<boolean> =>
  show(ports, run, statusOfReport(report), originOfReport(run, report));

async function show(ports: OutboxPorts, run: Run, status: DeploymentStatus, { progress }: Origin): Promise<boolean> {
  if (!run.settings.deployment) return true;
  const { environment, fence } = run.settings.deployment;
  const { id, commit, plan, scope } = run;
  const deployment = { run: id, commit, environment, plan: plan.name, scope, tier: tierOf(run) };
  return tryPublish(ports, run, async () => {
    const refusal = await submitDeployments(ports, run, (all) =>
      withRecord(all, { deployment, status, fence, progress }),
    );
    await logRefusal(ports, run, refusal);
  });
}

const tierOf = ({ scope, environment }: Run): Deployment['tier'] =>
  scope !== mainScope ? 'preview' : environment === 'production' ? 'production' : 'lasting';

/**
 * Ends the deployments that a run without one of its own has outdated: a destroy, an undo, or a release after `github_deployments` was
 * turned off. Call it under the lease, for a scope that has had deployments.
 */
export async function endDeployments(ports: Ports, run: Run, report: RunReport, fence: number): Promise<void> {
  if (report.status !== 'complete') return;
  await tryPublish(ports, run, () => endFormerPlans(ports, run));
  const end = async (status: DeploymentStatus, ends: (record: DeploymentRecord) => boolean): Promise<void> =>
    logRefusal(ports, run, await submitDeployments(ports, run, (all) => withEnded(all, status, ends)));
  if (report.kind === 'destroy') return end(removed, (record) => record.fence <= fence);
  if (report.undoes !== undefined) return end(undone, (record) => record.deployment.run === report.undoes);
  if (appliesPlan(report.kind) && deploysCommit(run) && !run.settings.deployment)
    return end(replaced, (record) => record.fence < fence);
}

/** A renamed plan's resources have passed to its new name, and no run under the old one will come. */
async function endFormerPlans(ports: Ports, run: Run): Promise<void> {
  const isFormer = formerPlans(ports, run.repository);
  for (const head of await listHeads(ports.table, run.repository.id, run.scope)) {
    const address = head['address'] as ScopeAddress;
    const isOther =
      address.environment === run.environment && address.scope === run.scope && address.plan !== run.plan.name;
    if (!isOther || !head['hasDeployments'] || !(await isFormer(address))) continue;
    const former = { ...run, plan: { name: address.plan } };
    await logRefusal(ports, run, await submitDeployments(ports, former, (all) => withEnded(all, replaced, () => true)));
  }
}

/** Returns a test for plans that were renamed or removed in the policy, and manage nothing in the scope. */
export function formerPlans(ports: Ports, repository: Repository): (address: ScopeAddress) => Promise<boolean> {
  let policy: Promise<Policy | undefined> | undefined;
  return async (address) => {
    policy ??= policyIfValid(ports, repository);
    if ((await policy)?.plans.some(({ name }) => name === address.plan) !== false) return false;
    return countManaged(await readLedger(ports.table, scopeKey(address))) === 0;
  };
}
