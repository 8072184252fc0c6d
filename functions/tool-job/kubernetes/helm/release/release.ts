import { locateObjects } from '../../../../../shared/iac/kubernetes/kinds.ts';
import { markedOwner, ownerText } from '../../../../../shared/iac/kubernetes/manifests/object-owner.ts';
import { helmReleaseOf } from '../../../../../shared/iac/kubernetes/manifests/ownership.ts';
import { addressOf, type KubeObject } from '../../../../../shared/iac/kubernetes/object.ts';
import { isOurNamespace } from '../../../../../shared/iac/kubernetes/rollout/namespace-content.ts';
import { withEncodedData } from '../../../../../shared/iac/kubernetes/secret-data.ts';
import type { ClusterWork } from '../../../../../shared/model/iac/cluster-work.ts';
import type { StateVersion } from '../../../../../shared/model/iac/tool-work.ts';
import { type Fingerprint, fingerprint } from '../../../../../shared/secrets/fingerprint.ts';
import { epochSeconds } from '../../../../../shared/time/timestamps.ts';
import { type ApplyResult, readerContext, type StackContext } from '../../../stack/driver.ts';
import { type Cluster, openCluster } from '../../access/open-cluster.ts';
import { createKubectl, type Kubectl } from '../../objects/client.ts';
import type { NeighbourJob, Neighbours, OpenNeighbours } from '../../rollout/neighbours.ts';
import type { Outputs } from '../../rollout/outputs.ts';
import type { Helm } from '../client/call.ts';
import { installation, type Operator } from './history.ts';
import { isHook, objectsIn, type Rendering, withHelmMarks } from './rendering.ts';
import { type Revision, readRevisions } from './revisions.ts';

export interface Release extends Helm, Pick<Cluster, 'location' | 'checkLimits' | 'labelNamespaces'> {
  readonly job: StackContext;
  readonly cluster: ClusterWork;
  readonly kubectl: Kubectl;
  readonly neighbours: Neighbours;
  readonly operator: Operator;
  readonly helmVersion: string;
  /** Stands for the release itself among its objects. */
  readonly address: string;
  /** Oldest first. Read once, until `forgetRevisions`. */
  revisions(): Promise<readonly Revision[]>;
  forgetRevisions(): void;
}

/** After its time limit a job interrupts its tool, and kills it well within this time. */
const secondsToEnd = 600;

export async function openRelease(
  job: NeighbourJob,
  cluster: ClusterWork,
  helmVersion: string,
  openNeighbours: OpenNeighbours,
): Promise<Release> {
  const access = await openCluster(job);
  const { run, direct, location, checkLimits, labelNamespaces } = access;
  const { log, work } = job;
  const { namespace, name } = cluster;
  const began = epochSeconds(Date.parse(job.began));
  const deadline = began + Math.ceil(work.timeoutMs / 1000) + secondsToEnd;
  const kubectl = createKubectl(run, log, work.do === 'plan' ? 'plan-failed' : 'apply-failed', access);
  let read: Promise<Revision[]> | undefined;
  return {
    ...{ job, cluster, helmVersion, run, log, location, checkLimits, labelNamespaces },
    kubectl,
    neighbours: openNeighbours(job, access, { job, cluster, kubectl }),
    operator: { owner: keyedLabel(job, 'owner'), began, deadline },
    address: `Release.helm.sh/${namespace}/${name}`,
    revisions() {
      read ??= readRevisions({ run, log }, direct, cluster);
      return read;
    },
    forgetRevisions() {
      read = undefined;
    },
  };
}

export const keyed = (job: StackContext, parts: unknown): Fingerprint =>
  fingerprint(readerContext(job).key, JSON.stringify(parts));

/** Keyed, because anyone who lists the history can read a label, and values hold secrets. */
export const keyedLabel = (job: StackContext, text: string): string => keyed(job, text).mac.slice(0, 40);

/** Helm copies the time of the first install to every later revision. Empty if the release does not exist. */
export function stateOf(revisions: readonly Revision[]): { readonly state?: StateVersion } {
  const record = installation(revisions).at(-1)?.record;
  return record ? { state: { lineage: record.info.first_deployed, serial: record.version } } : {};
}

export const withRevision = (outputs: Outputs, { state }: ReturnType<typeof stateOf>): Outputs => ({
  ...outputs,
  ...(state && { revision: { value: state.serial, sensitive: false } }),
});

/** The result of an apply that has left these objects in the release. */
export async function resultOf(
  release: Release,
  objects: readonly KubeObject[],
  outputs: Outputs,
): Promise<ApplyResult> {
  const state = stateOf(await release.revisions());
  const resources = [release.address, ...objects.map(addressOf)];
  return { changes: [], differs: [], outputs: withRevision(outputs, state), resources, ...state };
}

export interface Contents {
  /** As Helm applies them. A Secret has only `data`: the server records no owner for keys from `stringData`. */
  readonly objects: readonly KubeObject[];
  readonly hooks: readonly KubeObject[];
  readonly crds: readonly KubeObject[];
}

/** Locates a rendering's objects, and masks its Secrets from now on. */
export async function contentsOf(release: Release, { documents, crds }: Rendering): Promise<Contents> {
  const { kubectl, cluster } = release;
  const definitions = crds.flatMap(objectsIn);
  const all = locateObjects(
    [...definitions, ...documents.flatMap(objectsIn)],
    cluster.namespace,
    await kubectl.kinds(),
  );
  kubectl.hideSecrets(all);
  const rendered = all.slice(definitions.length);
  return {
    objects: rendered
      .filter((object) => !isHook(object))
      .map((object) => withHelmMarks(withEncodedData(object), cluster)),
    hooks: rendered.filter(isHook),
    crds: all.slice(0, definitions.length),
  };
}

/** Returns a function that puts an object where the server will. */
export async function locatorOf({ kubectl, cluster }: Release): Promise<(object: KubeObject) => KubeObject> {
  const kinds = await kubectl.kinds();
  return (object) => locateObjects([object], cluster.namespace, kinds)[0] ?? object;
}

export const isMarkedOurs = ({ cluster }: Release, live: KubeObject): boolean =>
  helmReleaseOf(live) === `${cluster.namespace}/${cluster.name}`;

export function otherOwnerOf(release: Release, live: KubeObject): string | undefined {
  const owner = isMarkedOurs(release, live) ? undefined : markedOwner(live);
  return owner && ownerText(owner);
}

export const isOfRelease = (release: Release, live: KubeObject): boolean =>
  isMarkedOurs(release, live) || isOurNamespace(live);
