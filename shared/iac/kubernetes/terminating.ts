import { addressOf, byAddress, type KubeObject, namespaceRef, type ObjectRef } from './object.ts';

export const isTerminating = (live: KubeObject | undefined): boolean => live?.metadata.deletionTimestamp !== undefined;

export const namespacesAround = (objects: readonly ObjectRef[]): KubeObject[] => [
  ...byAddress(objects.flatMap(({ metadata: { namespace } }) => (namespace ? [namespaceRef(namespace)] : []))).values(),
];

/**
 * Those of the declared objects and their namespaces that are being deleted, as they are live. The cluster marks the
 * objects in a namespace only some seconds after the namespace.
 */
export function terminatingObjects(
  declared: readonly KubeObject[],
  live: ReadonlyMap<string, KubeObject>,
): KubeObject[] {
  const isMarked = (ref: ObjectRef): boolean => isTerminating(live.get(addressOf(ref)));
  return [...byAddress([...declared, ...namespacesAround(declared)]).values()]
    .filter((one) => isMarked(one) || namespacesAround([one]).some(isMarked))
    .flatMap((one) => live.get(addressOf(one)) ?? []);
}
