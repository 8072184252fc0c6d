import { valueAt } from '../../../json/attribute-path.ts';
import type { Json } from '../../../json/json-value.ts';
import { groupKindOf, type KubeObject, listAt, numberAt, textAt } from '../object.ts';
import { isCustom } from './retention.ts';

/** Why an object is not ready. `reason` is our own text, and never holds a value of the object. */
export interface Unready {
  readonly reason: string;
  /** Waiting longer cannot help. */
  readonly isFinal?: true;
  /** The controller has stopped waiting, but the object can still recover. */
  readonly isStalled?: true;
}

type Check = (object: KubeObject) => Unready | undefined;

const conditionOf = (object: KubeObject, type: string): Json | undefined =>
  listAt(object, 'status', 'conditions').find((condition) => textAt(condition, 'type') === type);

const statusOf = (object: KubeObject, type: string): string | undefined => textAt(conditionOf(object, type), 'status');

const unobserved: Unready = { reason: 'its controller has not seen this version yet' };

function isBehind({ metadata }: KubeObject, observed: number | undefined): boolean {
  return observed !== undefined && observed < (numberAt(metadata, 'generation') ?? 0);
}

function atLeast(object: KubeObject, field: string, wanted: number, state: string): Unready | undefined {
  const count = numberAt(object, 'status', field) ?? 0;
  return count < wanted ? { reason: `${count} of ${wanted} pods are ${state}` } : undefined;
}

const replicasOf = (object: KubeObject): number => numberAt(object, 'spec', 'replicas') ?? 1;

/** With `OnDelete`, pods are updated only when somebody deletes them. */
const rollsByItself = (object: KubeObject): boolean => textAt(object, 'spec', 'updateStrategy', 'type') !== 'OnDelete';

/** A workload's status describes the previous version until its controller has observed this one. */
const workload =
  (check: Check): Check =>
  (object) =>
    isBehind(object, numberAt(object, 'status', 'observedGeneration') ?? 0) ? unobserved : check(object);

function deployment(object: KubeObject): Unready | undefined {
  if (valueAt(object, ['spec', 'paused']) === true) return undefined;
  const wanted = replicasOf(object);
  const old = (numberAt(object, 'status', 'replicas') ?? 0) - (numberAt(object, 'status', 'updatedReplicas') ?? 0);
  const unready =
    atLeast(object, 'updatedReplicas', wanted, 'updated') ??
    (old > 0 ? { reason: `it still has ${old} of its old pods` } : undefined) ??
    atLeast(object, 'availableReplicas', wanted, 'available');
  const hasGivenUp = textAt(conditionOf(object, 'Progressing'), 'reason') === 'ProgressDeadlineExceeded';
  return unready && hasGivenUp ? { ...unready, isStalled: true } : unready;
}

function statefulSet(object: KubeObject): Unready | undefined {
  const wanted = replicasOf(object);
  const held = rollsByItself(object)
    ? (numberAt(object, 'spec', 'updateStrategy', 'rollingUpdate', 'partition') ?? 0)
    : wanted;
  return (
    atLeast(object, 'updatedReplicas', wanted - held, 'updated') ?? atLeast(object, 'readyReplicas', wanted, 'ready')
  );
}

function daemonSet(object: KubeObject): Unready | undefined {
  const wanted = numberAt(object, 'status', 'desiredNumberScheduled') ?? 0;
  return (
    atLeast(object, 'updatedNumberScheduled', rollsByItself(object) ? wanted : 0, 'updated') ??
    atLeast(object, 'numberAvailable', wanted, 'available')
  );
}

const replicaSet: Check = (object) => atLeast(object, 'availableReplicas', replicasOf(object), 'available');

function job(object: KubeObject): Unready | undefined {
  if (statusOf(object, 'Failed') === 'True') return { reason: 'it has failed', isFinal: true };
  const isOver = statusOf(object, 'Complete') === 'True' || valueAt(object, ['spec', 'suspend']) === true;
  return isOver ? undefined : { reason: 'it has not completed' };
}

function pod(object: KubeObject): Unready | undefined {
  const phase = textAt(object, 'status', 'phase');
  if (phase === 'Failed') return { reason: 'it has failed', isFinal: true };
  return phase === 'Succeeded' || statusOf(object, 'Ready') === 'True' ? undefined : { reason: 'it is not ready' };
}

function claim(object: KubeObject): Unready | undefined {
  const phase = textAt(object, 'status', 'phase');
  if (phase === 'Lost') return { reason: 'its volume is lost', isFinal: true };
  return phase === 'Bound' ? undefined : { reason: 'it is not bound to a volume' };
}

const service: Check = (object) =>
  textAt(object, 'spec', 'type') === 'LoadBalancer' && listAt(object, 'status', 'loadBalancer', 'ingress').length === 0
    ? { reason: 'its load balancer has no address' }
    : undefined;

function definition(object: KubeObject): Unready | undefined {
  if (statusOf(object, 'NamesAccepted') === 'False') return { reason: 'its names are in use', isFinal: true };
  return statusOf(object, 'Established') === 'True' ? undefined : { reason: 'it is not established' };
}

/** The conventions that most controllers follow. An object that reports none of them is ready. */
function byConditions(object: KubeObject): Unready | undefined {
  const type = ['Ready', 'Available', 'Programmed'].find((one) => conditionOf(object, one) !== undefined);
  const reports = [valueAt(object, ['status']), type && conditionOf(object, type)];
  if (reports.some((report) => isBehind(object, numberAt(report, 'observedGeneration')))) return unobserved;
  if (statusOf(object, 'Stalled') === 'True') return { reason: 'its controller has given up', isStalled: true };
  if (statusOf(object, 'Reconciling') === 'True') return { reason: 'its controller is still at work' };
  return type && statusOf(object, type) !== 'True' ? { reason: `its condition ${type} is not true` } : undefined;
}

const checks: ReadonlyMap<string, Check> = new Map([
  ['Deployment.apps', workload(deployment)],
  ['StatefulSet.apps', workload(statefulSet)],
  ['DaemonSet.apps', workload(daemonSet)],
  ['ReplicaSet.apps', workload(replicaSet)],
  ['ReplicationController', workload(replicaSet)],
  ['Job.batch', job],
  ['Pod', pod],
  ['PersistentVolumeClaim', claim],
  ['Service', service],
  ['CustomResourceDefinition.apiextensions.k8s.io', definition],
]);

/** Whether it is a Job that the cluster deletes when it has finished. */
export const expires = (object: KubeObject): boolean =>
  groupKindOf(object) === 'Job.batch' && numberAt(object, 'spec', 'ttlSecondsAfterFinished') !== undefined;

/** Undefined if the applied object is ready. @param live undefined if it is not in the cluster. */
export function whyUnready(applied: KubeObject, live: KubeObject | undefined): Unready | undefined {
  if (live === undefined) return { reason: 'it does not exist' };
  if (live.metadata.deletionTimestamp !== undefined && !expires(applied)) return { reason: 'it is being deleted' };
  return (checks.get(groupKindOf(live)) ?? byConditions)(live);
}

/** Whether an object of this kind can be anything but ready. The others need not be read. */
export const hasReadiness = (object: KubeObject): boolean =>
  !['ConfigMap', 'Secret', 'ServiceAccount'].includes(groupKindOf(object)) &&
  !object.apiVersion.startsWith('rbac.authorization.k8s.io/');

/** A custom resource that reports no conditions, which may be only because its controller has not seen it yet. */
export const isSilent = (object: KubeObject): boolean =>
  isCustom(object) && listAt(object, 'status', 'conditions').length === 0;

/** Whether `kubectl get` shows the `Ready` condition of the CRD's objects, so that each will get one. */
export const promisesReady = (crd: KubeObject | undefined): boolean =>
  listAt(crd, 'spec', 'versions')
    .flatMap((version) => listAt(version, 'additionalPrinterColumns'))
    .some((column) => /^\.status\.conditions\[.*["']Ready["']/.test(textAt(column, 'jsonPath') ?? ''));

/**
 * Whether a claim gets its volume only when a pod uses it. If one does, the wait for its workload covers the claim.
 * @param related storage classes and events. Either tells, and a role may be unable to read the classes.
 */
export function awaitsConsumer(object: KubeObject, related: readonly KubeObject[]): boolean {
  if (groupKindOf(object) !== 'PersistentVolumeClaim' || textAt(object, 'status', 'phase') !== 'Pending') return false;
  return related.some((one) =>
    one.kind === 'StorageClass'
      ? one.metadata.name === textAt(object, 'spec', 'storageClassName') &&
        textAt(one, 'volumeBindingMode') === 'WaitForFirstConsumer'
      : textAt(one, 'involvedObject', 'uid') === object.metadata.uid &&
        textAt(one, 'reason') === 'WaitForFirstConsumer',
  );
}
