/** Decides where a line may write. Each function returns the reason for a refusal, with the next step. */
import type { ClusterLimits, ReservedNamespace } from '../../model/config/cluster-limits.ts';
import { shortDigest } from '../../model/iac/state-facts.ts';
import { matchesGlob } from '../../text/name-glob.ts';

/** Where an object is, or will be. */
export interface PlacedObject {
  /** Empty for the core group. */
  readonly group: string;
  readonly kind: string;
  readonly name: string;
  /** Undefined exactly if the kind is cluster-scoped. */
  readonly namespace?: string | undefined;
}

/** On a namespace that a protected environment has written to. Other repositories and installations see it too. */
export const protectedLabel = 'lockkeeper.dev/protected';

export const systemNamespaces: readonly string[] = ['kube-system', 'kube-public', 'kube-node-lease'];

export const isNamespaceName = (name: string): boolean => /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/.test(name);

/** `StateFacts.location` of a release. @param uid of the cluster's `kube-system` namespace. */
export const releaseLocation = (uid: string, namespace: string, name: string): string =>
  shortDigest([uid, namespace, name]);

const isNamespace = ({ group, kind }: PlacedObject): boolean => group === '' && kind === 'Namespace';

/** The namespace that an object is in, or that it is. */
export const namespaceOf = (object: PlacedObject): string | undefined =>
  isNamespace(object) ? object.name : object.namespace;

const setting = ({ environment }: ClusterLimits, list: string): string =>
  `\`environments.${environment}.stacks.kubernetes.${list}\``;

/** A `*` stops at `/`, so that the pattern of a host cannot match a path on another host. */
function matchesCluster(pattern: string, name: string): boolean {
  const partsOf = (text: string): string[] =>
    text
      .toLowerCase()
      .replace(/:443(?=\/|$)|\/+$/g, '')
      .split(/\/+/);
  const [wanted, found] = [partsOf(pattern), partsOf(name)];
  return wanted.length === found.length && wanted.every((part, at) => matchesGlob(part, found[at] ?? ''));
}

/** @param names the cluster's URL, and its ARN and UID where known. */
export function clusterRefusal(limits: ClusterLimits, names: readonly string[]): string | undefined {
  if (limits.clusters?.some((pattern) => names.some((name) => matchesCluster(pattern, name))) !== false) return;
  const list = setting(limits, 'clusters');
  return `The policy does not allow the line’s cluster. Use another one, or add its URL, ARN or UID to ${list}.`;
}

/** @param own the line's namespace, which it may always declare. */
export function kindRefusal(limits: ClusterLimits, object: PlacedObject, own: string): string | undefined {
  const { group, kind, name, namespace } = object;
  if (namespace !== undefined || (isNamespace(object) && name === own)) return undefined;
  const names = [kind, `${kind}.${group}`];
  if (limits.clusterKinds?.some((pattern) => names.some((one) => matchesGlob(pattern, one))) !== false) return;
  const list = setting(limits, 'cluster_kinds');
  return `The policy does not allow the cluster-scoped ${kind} ${name}. Remove it, or add ${kind} to ${list}.`;
}

export function namespaceRefusal(limits: ClusterLimits, namespace: string): string | undefined {
  if (limits.namespaces?.some((pattern) => matchesGlob(pattern, namespace)) !== false) return undefined;
  const list = setting(limits, 'namespaces');
  return `The policy does not allow the namespace ${namespace}. Use one that matches ${list}, or add it there.`;
}

/** The policy shares a reserved namespace by listing its exact name for the unprotected environment. */
export const isGranted = ({ namespaces = [] }: ClusterLimits, namespace: string): boolean =>
  namespaces.includes(namespace);

/**
 * For an unprotected environment.
 * @param cluster `isLabelled`: the namespace has {@link protectedLabel}.
 */
export function reservationRefusal(
  limits: ClusterLimits,
  namespace: string,
  cluster: { readonly uid: string; readonly isLabelled: boolean },
): string | undefined {
  if (isGranted(limits, namespace)) return undefined;
  if (!isNamespaceName(namespace)) return `${JSON.stringify(namespace)} is not a valid name for a namespace.`;
  // mutation-point: cluster.reserved-namespace
  const holder = limits.reserved?.find((one) => reserves(one, limits, namespace, cluster.uid));
  const why = [
    systemNamespaces.includes(namespace) && 'belongs to Kubernetes',
    holder && `belongs to the protected environment ${holder.environment}`,
    cluster.isLabelled && `has the label ${protectedLabel}, because a protected environment has used it`,
  ].find(Boolean);
  if (!why) return undefined;
  const share = `To share it, add its exact name to ${setting(limits, 'namespaces')}.`;
  const refusal = `The unprotected environment ${limits.environment} cannot use the namespace ${namespace}`;
  return `${refusal}, which ${why}. Use another one, such as \`\${ctx.slug}\`. ${share}`;
}

function reserves(
  { namespace: pattern, release }: ReservedNamespace,
  { namespaces = [] }: ClusterLimits,
  namespace: string,
  uid: string,
): boolean {
  if (!matchesGlob(pattern, namespace)) return false;
  if (release) return release.location === releaseLocation(uid, namespace, release.name);
  // The narrower pattern wins: previews may have `shop-pr-*` beside production's `shop-*`.
  return !namespaces.some((own) => own !== pattern && matchesGlob(own, namespace) && matchesGlob(pattern, own));
}
