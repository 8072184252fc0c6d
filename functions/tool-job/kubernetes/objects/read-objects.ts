import type { Kinds } from '../../../../shared/iac/kubernetes/kinds.ts';
import {
  addressOf,
  byAddress,
  groupKindOf,
  type KubeObject,
  type ObjectRef,
  refOf,
  serializeObjects,
} from '../../../../shared/iac/kubernetes/object.ts';
import { splitErrors, unservedIn } from '../../../../shared/iac/kubernetes/server-errors.ts';
import type { ToolCall } from '../../process/run-tool.ts';
import type { Collection } from '../access/direct-reads.ts';
import { inBatches } from './batches.ts';
import { type Kubectl, objectsOf } from './client.ts';

export interface LiveObjects {
  /** By address, with their managed fields. An object that does not exist, or whose kind does not, is absent. */
  readonly live: ReadonlyMap<string, KubeObject>;
  /** Addresses that the credentials may not read. They may exist. */
  readonly forbidden: ReadonlySet<string>;
  /** Addresses whose version is not served. They were read in the preferred version. */
  readonly unserved: ReadonlySet<string>;
}

/** Reads located objects, and masks the data of the Secrets among them from now on. @throws ToolFailed */
export async function readObjects(
  kubectl: Kubectl,
  refs: readonly ObjectRef[],
  options: Pick<ToolCall, 'readsBack'> = {},
): Promise<LiveObjects> {
  const kinds = await kubectl.kinds();
  const [live, forbidden, unserved] = [new Map<string, KubeObject>(), new Set<string>(), new Set<string>()];

  function keep(found: readonly KubeObject[]): void {
    kubectl.hideSecrets(found);
    for (const object of found) live.set(addressOf(object), object);
  }

  async function read(batch: readonly ObjectRef[]): Promise<void> {
    const direct = await kubectl.direct.get(batch.map((ref) => placeOf(ref, kinds)));
    if (direct) return keep(direct);
    const args = ['get', '--filename=-', '--ignore-not-found', '--show-managed-fields', '--output=json'];
    const output = await kubectl.call(args, { ...options, input: serializeObjects(batch.map(refOf)) });
    keep(objectsOf(output));
    if (output.exit === 0) return;
    const errors = splitErrors(output.stderr);
    const denied = new Set(errors.map(deniedIn));
    const versions = new Set(errors.map(unservedIn));
    const outdated = batch.filter((ref) => versions.has(`${ref.apiVersion} ${ref.kind}`));
    const isExplained = errors.length > 0 && errors.every((error) => deniedIn(error) ?? unservedIn(error));
    if (!isExplained || outdated.some((ref) => unserved.has(addressOf(ref))))
      throw kubectl.failure('read the objects', output);
    for (const ref of batch) if (denied.has(requestOf(ref, kinds))) forbidden.add(addressOf(ref));
    for (const ref of outdated) unserved.add(addressOf(ref));
    const preferred = (ref: ObjectRef): string => kinds.get(groupKindOf(ref))?.apiVersion ?? ref.apiVersion;
    if (outdated.length > 0) await read(outdated.map((ref) => ({ ...ref, apiVersion: preferred(ref) })));
  }

  await inBatches(
    [...byAddress(refs).values()].filter((ref) => kinds.has(groupKindOf(ref))),
    read,
  );
  return { live, forbidden, unserved };
}

function placeOf(ref: ObjectRef, kinds: Kinds): Collection & { readonly name: string } {
  const { apiVersion, kind, metadata } = ref;
  const { resource = '', namespaced } = kinds.get(groupKindOf(ref)) ?? {};
  const namespace = namespaced ? (metadata.namespace ?? '') : undefined;
  return { apiVersion, kind, plural: resource.split('.')[0] ?? '', namespace, name: metadata.name };
}

const requestOf = (ref: ObjectRef, kinds: Kinds): string =>
  [kinds.get(groupKindOf(ref))?.resource, ref.metadata.name, ref.metadata.namespace ?? ''].join('/');

/** The denied request, in the form of `requestOf`. */
function deniedIn(error: string): string | undefined {
  const [, resource, name] = /^Error from server \(Forbidden\): (\S+) "(.*?)" is forbidden: /.exec(error) ?? [];
  const namespace = resource === 'namespaces' ? '' : / in the namespace "([^"]*)"/.exec(error)?.[1];
  return resource && [resource, name, namespace ?? ''].join('/');
}
