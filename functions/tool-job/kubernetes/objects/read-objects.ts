import { together } from '../../../../shared/async/together.ts';
import { orUndefined } from '../../../../shared/errors/error.ts';
import type { Kinds } from '../../../../shared/iac/kubernetes/kinds.ts';
import {
  addressOf,
  byAddress,
  groupKindOf,
  type KubeObject,
  listAt,
  type ObjectRef,
  refOf,
  serializeObjects,
} from '../../../../shared/iac/kubernetes/object.ts';
import { splitErrors, unservedIn } from '../../../../shared/iac/kubernetes/server-errors.ts';
import { parseJson } from '../../../../shared/json/parse-json.ts';
import type { ToolCall } from '../../process/run-tool.ts';
import type { Collection } from '../access/direct-reads.ts';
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

/** kubectl sends its requests one at a time and throttles itself after 300. One batch's errors also fit into stderr. */
const batchSize = 200;
const processes = 4;

/** How `--output=name` prints an object. */
export const printedName = (object: ObjectRef): string =>
  `${groupKindOf(object).toLowerCase()}/${object.metadata.name}`;

/** Runs `each` on batches of the objects, a few at a time. */
export async function inBatches<T, R>(objects: readonly T[], each: (batch: T[]) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  let next = 0;
  async function work(): Promise<void> {
    for (let index = next++; index * batchSize < objects.length; index = next++)
      results[index] = await each(objects.slice(index * batchSize, (index + 1) * batchSize));
  }
  await together(Array.from({ length: processes }, work));
  return results;
}

interface Listing {
  /** Unmasked. */
  readonly objects: readonly KubeObject[];
  /** kubectl's errors, if some kinds could not be listed. */
  readonly errors?: string;
}

/**
 * Lists several kinds in one process.
 * @param resources such as `replicasets.apps`.
 * @param namespace undefined for the whole cluster.
 */
export async function listObjects(
  kubectl: Kubectl,
  resources: readonly string[],
  namespace: string | undefined,
  options: Pick<ToolCall, 'readsBack'> = {},
): Promise<Listing> {
  const where = namespace === undefined ? '--all-namespaces' : `--namespace=${namespace}`;
  const args = ['get', resources.join(), where, '--output=json'];
  const { exit, stdout, stderr } = await kubectl.call(args, options);
  const list = orUndefined(() => parseJson(stdout));
  const objects = listAt(list, 'items') as readonly KubeObject[];
  return exit === 0 && list !== undefined ? { objects } : { objects, errors: stderr };
}
