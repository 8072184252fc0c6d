import { addressOf, groupKindOf, type KubeObject, textAt } from '../../../../shared/iac/kubernetes/object.ts';
import { endOfExpired } from '../../../../shared/iac/kubernetes/rollout/expired-job.ts';
import { explain, explanationText } from '../../../../shared/iac/kubernetes/rollout/explanation.ts';
import {
  awaitsConsumer,
  expires,
  isSilent,
  promisesReady,
  type Unready,
  whyUnready,
} from '../../../../shared/iac/kubernetes/rollout/readiness.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { Kubectl } from '../objects/client.ts';
import { type LiveObjects, listObjects, readObjects } from '../objects/read-objects.ts';
import { namespacesOf, type Rollout } from './rollout.ts';

export type Waiting = Laggard & Unready;

const hidden: Unready = { reason: 'the credentials may not read it', isFinal: true };

/** What a wait remembers of each Job that can expire, by address: its last state, or that its end is settled. */
export type SeenJobs = Map<string, KubeObject | 'settled'>;

/** The applied objects that are not ready. Reads more only when that can end the wait or prolong it. */
export async function unreadyAmong(
  rollout: Rollout,
  objects: readonly KubeObject[],
  { live, forbidden }: LiveObjects,
  jobs: SeenJobs = new Map(),
): Promise<Waiting[]> {
  const { kubectl } = rollout;
  const expired: KubeObject[] = [];
  const waiting = objects.flatMap((applied): Waiting[] => {
    const address = addressOf(applied);
    const object = live.get(address);
    if (expires(applied) && object) jobs.set(address, object);
    if (expires(applied) && !object && !forbidden.has(address)) {
      expired.push(applied);
      return [];
    }
    const unready = forbidden.has(address) ? hidden : whyUnready(applied, object);
    return unready ? [{ object: object ?? applied, ...unready }] : [];
  });
  for (const job of expired) waiting.push(...(await unfinished(rollout, job, jobs)));
  if (!waiting.every(({ object }) => object.kind === 'PersistentVolumeClaim')) return waiting;
  const silent = objects.flatMap((one) => live.get(addressOf(one)) ?? []).filter(isSilent);
  return [...(await unboundClaims(kubectl, waiting)), ...(await unreported(kubectl, silent))];
}

/** The expired Job, unless it completed or the cluster cannot tell. */
async function unfinished({ kubectl, job }: Rollout, applied: KubeObject, jobs: SeenJobs): Promise<Waiting[]> {
  const address = addressOf(applied);
  const object = jobs.get(address) ?? applied;
  if (object === 'settled' || textAt(object, 'status', 'completionTime') !== undefined) return [];
  const { objects, errors } = await listObjects(kubectl, ['events'], applied.metadata.namespace ?? '');
  if (errors !== undefined && !/forbidden/i.test(errors)) throw kubectl.failure('list the events', { stderr: errors });
  const end = endOfExpired(object, errors === undefined ? objects : undefined);
  if (typeof end === 'object') return [{ object, ...end }];
  jobs.set(address, 'settled');
  const remedy = errors === undefined ? '' : ', or allow the credentials `list` on `events`';
  const message = `${address} was deleted before its end was seen, so it may have failed. Raise its \`ttlSecondsAfterFinished\` to 60${remedy}.`;
  if (end === 'unknown') job.warn({ code: 'TOOL_WARNING', message: job.log.mask(message) });
  return [];
}

async function unboundClaims(kubectl: Kubectl, claims: readonly Waiting[]): Promise<Waiting[]> {
  const related: KubeObject[] = [];
  for (const namespace of namespacesOf(claims.map(({ object }) => object)))
    related.push(...(await listObjects(kubectl, ['storageclasses.storage.k8s.io', 'events'], namespace)).objects);
  return claims.filter(({ object }) => !awaitsConsumer(object, related));
}

/** If the credentials may not read a resource's CRD, it counts as ready. */
async function unreported(kubectl: Kubectl, silent: readonly KubeObject[]): Promise<Waiting[]> {
  const kinds = await kubectl.kinds();
  const crdOf = (object: KubeObject): KubeObject => ({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: kinds.get(groupKindOf(object))?.resource ?? '' },
  });
  const { live } = await readObjects(kubectl, silent.map(crdOf));
  return silent
    .filter((object) => promisesReady(live.get(addressOf(crdOf(object)))))
    .map((object) => ({ object, reason: 'its controller has not reported on it yet' }));
}

interface Laggard {
  /** Live, if it exists. */
  readonly object: KubeObject;
  readonly reason: string;
}

const relatedKinds = ['pods', 'replicasets.apps', 'persistentvolumeclaims', 'events'];

/**
 * The error that names each object with what the cluster reports about it. The tool output gets the reports in full.
 */
export async function notReady(
  { job: { log }, kubectl }: Rollout,
  headline: string,
  laggards: readonly Laggard[],
  cause: 'not-ready' | 'timed-out' = 'not-ready',
): Promise<ToolFailed> {
  const related: KubeObject[] = [];
  for (const namespace of namespacesOf(laggards.map(({ object }) => object))) {
    const listing = await listObjects(kubectl, relatedKinds, namespace, { readsBack: true }).catch(() => undefined);
    related.push(...(listing?.objects ?? []));
  }
  // mutation-point: rollout.masks-reports
  const explanations = laggards.map(({ object, reason }) => explain(object, reason, related, log.mask));
  for (const { summary, reports } of explanations) log.append([summary, ...reports].join('\n  '));
  return new ToolFailed({ cause, message: `${headline} ${explanationText(explanations)}` });
}

/** Without a length for a single look, which follows a tool's own wait. */
export function timeoutText({ cluster: { timeoutMs } }: Rollout): string {
  const length = timeoutMs % 60_000 === 0 ? `${timeoutMs / 60_000}m` : `${timeoutMs / 1000}s`;
  return `the line’s \`timeout\`${timeoutMs === 0 ? '' : ` of ${length}`}`;
}
