import { importedAddresses } from '../../../../shared/iac/kubernetes/blocking.ts';
import { manifestsOf } from '../../../../shared/iac/kubernetes/manifests/revisions.ts';
import { addressOf } from '../../../../shared/iac/kubernetes/object.ts';
import type { ClusterWork } from '../../../../shared/model/iac/cluster-work.ts';
import type { StateVersion } from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { ApplyResult, StackDriver } from '../../stack/driver.ts';
import { openCluster } from '../access/open-cluster.ts';
import { toolVersion } from '../access/version.ts';
import { createKubectl } from '../objects/client.ts';
import type { NeighbourJob, OpenNeighbours } from '../rollout/neighbours.ts';
import { applyCompared } from './apply.ts';
import { type Compared, compareManifests } from './compare.ts';
import { compareApproved, planOf } from './plan.ts';
import { factsOf, readRecords, type Session, stateOf } from './records.ts';
import { renderManifests } from './render.ts';

/** `kubernetes.manifests`: applies a folder or a kustomization server-side. */
export function manifestsDriver(job: NeighbourJob, openNeighbours: OpenNeighbours): StackDriver {
  let session: Session;
  /** The plan that this job created, if any. */
  let own: Compared | undefined;
  return {
    version: () => toolVersion(job),
    async prepare() {
      session = await openSession(job, openNeighbours);
    },
    async readState() {
      if (!session.isUnsure) return factsOf(session);
      const records = await readRecords(session, { readsBack: true }).catch(() => undefined);
      return records && factsOf({ ...session, records });
    },
    async plan(version) {
      own = await compareManifests(session, job.work.destroys ? [] : await renderManifests(session, job.tree));
      return planOf(session, own, version);
    },
    apply: async (plan) => applyCompared(session, own ?? (await compareApproved(session, plan)), plan.changes),
    leaveAsIs: async ({ outputs, kept }) => ({
      changes: [],
      differs: [],
      outputs,
      resources: (own as Compared).applied.map(addressOf),
      ...stateOf(session.records),
      ...(kept && { kept }),
    }),
    restore: (to) => restore(session, to),
  };
}

async function openSession(job: NeighbourJob, openNeighbours: OpenNeighbours): Promise<Session> {
  const access = await openCluster(job);
  const kubectl = createKubectl(access.run, job.log, job.work.do === 'plan' ? 'plan-failed' : 'apply-failed', access);
  const rollout = { job, kubectl, cluster: job.work.cluster as ClusterWork };
  const neighbours = openNeighbours(job, access, rollout);
  return { ...rollout, access, neighbours, tree: job.tree, records: await readRecords(rollout), isUnsure: false };
}

/** Applies an earlier revision's manifests as a new revision. */
async function restore(session: Session, to: StateVersion): Promise<ApplyResult> {
  const { inventory, secrets } = session.records;
  const refused = (why: string): ToolFailed =>
    new ToolFailed({ cause: 'plan-failed', message: `Revision ${to.serial} cannot be restored: ${why}.` });
  const isSame = inventory && stateOf(session.records).state?.lineage === to.lineage;
  const manifests = isSame && manifestsOf(to.serial, inventory, secrets);
  if (!manifests) throw refused('the cluster does not have its manifests');
  const compared = await compareManifests(session, manifests);
  const [taken] = importedAddresses(compared.plan);
  if (taken !== undefined) throw refused(`somebody else has created ${session.job.log.mask(taken)}`);
  return applyCompared(session, compared, compared.plan.changes);
}
