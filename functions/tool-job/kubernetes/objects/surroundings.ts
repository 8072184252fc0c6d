import { addressOf, groupKindOf, type KubeObject, textAt } from '../../../../shared/iac/kubernetes/object.ts';
import { type Json, tryParseJson } from '../../../../shared/json/json-value.ts';
import type { Kubectl } from './client.ts';

/** The objects of others that explain ours. */
export interface Surroundings {
  /** Objects that have an owner. Only their identity and owner references are read. */
  readonly dependents: readonly KubeObject[];
  /** The address that each HorizontalPodAutoscaler scales, by its own address. */
  readonly autoscalers: ReadonlyMap<string, string>;
}

const autoscaler = 'HorizontalPodAutoscaler.autoscaling';
const ofWorkloads = ['Pod', 'ReplicaSet.apps', 'ControllerRevision.apps', 'Job.batch', 'PersistentVolumeClaim'];
const ofServices = ['EndpointSlice.discovery.k8s.io'];
const ofOperators = ['Deployment.apps', 'StatefulSet.apps', 'DaemonSet.apps', 'Service', 'ConfigMap', 'Secret'];

/** The kinds that an object's controller creates. For a custom resource, the usual ones. */
function relatedKinds(object: KubeObject): string[] {
  const kind = groupKindOf(object);
  if (kind === 'Service') return ofServices;
  if (/^ReplicationController$|\.(?:apps|batch)$/.test(kind)) return [autoscaler, ...ofWorkloads];
  const isCustom = /\..+\./.test(kind) && !kind.endsWith('.k8s.io');
  return isCustom ? [autoscaler, ...ofWorkloads, ...ofServices, ...ofOperators] : [];
}

const columns = [
  'apiVersion',
  'kind',
  'metadata.name',
  'metadata.uid',
  'metadata.ownerReferences',
  'spec.scaleTargetRef',
];
const template = `{range .items[*]}${columns.map((path) => `{.${path}}`).join('{"\\t"}')}{"\\n"}{end}`;

/** One process per namespace. Kinds that the credentials may not list are left out. */
export async function readSurroundings(kubectl: Kubectl, objects: readonly KubeObject[]): Promise<Surroundings> {
  const kinds = await kubectl.kinds();
  const dependents: KubeObject[] = [];
  const autoscalers = new Map<string, string>();
  for (const namespace of new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []))) {
    const related = new Set(objects.filter(({ metadata }) => metadata.namespace === namespace).flatMap(relatedKinds));
    const resources = [...related].flatMap((kind) => kinds.get(kind)?.resource ?? []);
    if (resources.length === 0) continue;
    const args = ['get', resources.join(), `--namespace=${namespace}`, `--output=jsonpath=${template}`];
    for (const row of (await kubectl.call(args)).stdout.toString().split('\n')) {
      const [apiVersion = '', kind = '', name = '', uid = '', ...documents] = row.split('\t');
      const [ownerReferences, target] = documents.map((text) => tryParseJson(text) as Json | undefined);
      if (ownerReferences) dependents.push({ apiVersion, kind, metadata: { name, namespace, uid, ownerReferences } });
      if (target && groupKindOf({ apiVersion, kind }) === autoscaler)
        autoscalers.set(
          addressOf({ apiVersion, kind, metadata: { name, namespace } }),
          targetAddress(target, namespace),
        );
    }
  }
  return { dependents, autoscalers };
}

const targetAddress = (target: Json, namespace: string): string =>
  addressOf({
    apiVersion: textAt(target, 'apiVersion') ?? 'apps/v1',
    kind: textAt(target, 'kind') ?? '',
    metadata: { name: textAt(target, 'name') ?? '', namespace },
  });
