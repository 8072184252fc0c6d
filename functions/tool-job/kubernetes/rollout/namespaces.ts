import { repeatUntil } from '../../../../shared/async/retry.ts';
import { parseKinds } from '../../../../shared/iac/kubernetes/kinds.ts';
import {
  addressOf,
  groupOf,
  type KubeObject,
  listAt,
  namespaceRef,
  serializeObjects,
  textAt,
} from '../../../../shared/iac/kubernetes/object.ts';
import {
  createdMark,
  foreignObjects,
  isOurNamespace,
} from '../../../../shared/iac/kubernetes/rollout/namespace-content.ts';
import { reasonToKeep } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import { type Json, tryParseJson } from '../../../../shared/json/json-value.ts';
import { listed } from '../../../../shared/text/quoted.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { listObjects, readObjects } from '../objects/read-objects.ts';
import type { Rollout } from './rollout.ts';
import { waitUntilGone } from './wait.ts';

/** Whether an object is the tool's record of this line, which does not keep the namespace. */
export type IsRecord = (object: KubeObject) => boolean;

/** The line's namespace. A role that is confined to it may be unable to read it. */
export async function readNamespace({ kubectl, cluster }: Rollout): Promise<KubeObject | 'missing' | 'unreadable'> {
  const ref = namespaceRef(cluster.namespace);
  const { live, forbidden } = await readObjects(kubectl, [ref]);
  return live.get(addressOf(ref)) ?? (forbidden.size > 0 ? 'unreadable' : 'missing');
}

export const namespaceMissing = ({ cluster }: Rollout): ToolFailed =>
  new ToolFailed({
    cause: 'plan-failed',
    message: `The namespace ${cluster.namespace} does not exist. Create it, or remove \`create_namespace: false\`.`,
  });

/**
 * Creates the line's namespace if it is missing, with our mark in the same write. One that is still terminating, as when
 * a pull request is reopened, is waited for. Only an apply may call this.
 * @param known the result of `readNamespace`, if the caller has just read it.
 */
export async function ensureNamespace(
  rollout: Rollout,
  known?: Awaited<ReturnType<typeof readNamespace>>,
): Promise<void> {
  const { kubectl, cluster, job } = rollout;
  const found = known ?? (await readNamespace(rollout));
  if (found === 'unreadable') return;
  if (found !== 'missing' && found.metadata.deletionTimestamp === undefined) return;
  if (found !== 'missing') await waitUntilGone(rollout, [found]);
  if (!cluster.createsNamespace) throw namespaceMissing(rollout);
  const { namespace: name } = cluster;
  const marked = { ...namespaceRef(name), metadata: { name, annotations: { [createdMark]: name } } };
  const args = ['create', '--field-manager=lockkeeper', '--validate=false', '--filename=-'];
  const output = await kubectl.call(args, { input: serializeObjects([marked]) });
  if (output.exit === 0) job.log.append(`Created the namespace ${name}.`);
  else if (!output.stderr.includes('(AlreadyExists)')) throw kubectl.failure(`create the namespace ${name}`, output);
}

/**
 * Completes "kept because …". Undefined if we created the namespace, and it holds nothing of anyone else.
 * @param leaving the live objects that the removal deletes.
 */
export async function reasonToKeepNamespace(
  rollout: Rollout,
  namespace: KubeObject,
  leaving: readonly KubeObject[],
  isRecord: IsRecord,
): Promise<string | undefined> {
  // mutation-point: rollout.own-namespace
  if (!isOurNamespace(namespace)) return 'Lockkeeper did not create it';
  if (namespace.metadata.deletionTimestamp !== undefined) return undefined;
  const look = (): Promise<string | undefined> => reasonInContent(rollout, namespace, leaving, isRecord);
  // A CRD that is created or deleted meanwhile makes a listing fail once.
  const attempts = { attempts: 5, pause: (attempt: number) => rollout.job.sleep(300 * attempt) };
  const isFinal = (reason: string | undefined): boolean => !reason?.startsWith(unknownKinds);
  return reasonToKeep(namespace, rollout.cluster) ?? repeatUntil(look, isFinal, attempts);
}

const unknownKinds = 'some kinds';

async function reasonInContent(
  { kubectl, cluster, job }: Rollout,
  namespace: KubeObject,
  leaving: readonly KubeObject[],
  isRecord: IsRecord,
): Promise<string | undefined> {
  const served = await kubectl.call(['api-resources', '--no-headers', '--namespaced', '--verbs=list,delete']);
  const kinds = parseKinds(served.stdout.toString());
  const silent = namesIn(served.stderr, /([\w.-]+\/v\w+): /g) ?? (await silentGroups(kubectl));
  if (served.exit !== 0 || kinds.size === 0 || silent !== undefined) {
    job.log.append(served.stderr);
    return `the API ${silent ?? 'of the cluster'} does not answer, so it may hold objects of others`;
  }
  const resources = [...kinds]
    .filter(([kind]) => !/^Event(?:\.events\.k8s\.io)?$/.test(kind))
    .map(([, one]) => one.resource);
  const { objects, errors } = await listObjects(kubectl, resources, namespace.metadata.name);
  const others = objects.filter((one) => !isRecord(one) || reasonToKeep(one, cluster) !== undefined);
  const content = { objects: others, kinds: new Set([...kinds.keys()].map(kindOf)) };
  const foreign = foreignObjects(content, leaving);
  // mutation-point: rollout.foreign-content
  if (foreign.length > 0) return holdsText(job, foreign);
  if (errors === undefined) return undefined;
  job.log.append(errors);
  const unlisted = namesIn(errors, /cannot list resource "([^"]+)"/g) ?? unknownKinds;
  return `${unlisted} cannot be listed, so it may hold objects of others`;
}

export function holdsText({ log }: Rollout['job'], objects: readonly KubeObject[]): string {
  const names = objects.map(({ kind, metadata }) => log.mask(`${kind}/${metadata.name}`));
  return `it holds ${listed(names, 'and', 5)}`;
}

const kindOf = (groupKind: string): string => groupKind.replace(/\..*/, '');

function namesIn(text: string, form: RegExp): string | undefined {
  const names = new Set([...text.matchAll(form)].map(([, name = '']) => name));
  return names.size === 0 ? undefined : listed([...names], 'and', 3);
}

/**
 * Groups that the server announces without any kinds. kubectl does not always report an aggregated API that is down.
 */
async function silentGroups(kubectl: Rollout['kubectl']): Promise<string | undefined> {
  const { exit, stdout } = await kubectl.raw('/apis');
  if (exit !== 0) return 'of the cluster';
  const answering = new Set([...(await kubectl.kinds()).values()].map(groupOf));
  const failing: string[] = [];
  for (const group of listAt(tryParseJson(stdout.toString()) as Json, 'groups')) {
    if (answering.has(textAt(group, 'name') ?? '')) continue;
    // The group may only be newer than our list of kinds, or gone by now.
    const version = textAt(group, 'preferredVersion', 'groupVersion') ?? '';
    const asked = await kubectl.raw(`/apis/${version}`);
    if (asked.exit !== 0 && !asked.stderr.includes('(NotFound)')) failing.push(version);
  }
  return failing.length === 0 ? undefined : listed(failing, 'and', 3);
}
