/** Finds a line's objects by their marks, after its inventory or Helm's history has lost them. */

import { type Attempts, repeatUntil } from '../../../../shared/async/retry.ts';
import { type Kinds, parseKinds } from '../../../../shared/iac/kubernetes/kinds.ts';
import { managerNames } from '../../../../shared/iac/kubernetes/managed-fields.ts';
import { type KubeObject, listAt, namespaceRef } from '../../../../shared/iac/kubernetes/object.ts';
import { isOurNamespace } from '../../../../shared/iac/kubernetes/rollout/namespace-content.ts';
import type { KeptObject } from '../../../../shared/model/iac/cluster-work.ts';
import type { StateVersion } from '../../../../shared/model/iac/tool-work.ts';
import { listed } from '../../../../shared/text/quoted.ts';
import { readObjects } from '../objects/read-objects.ts';
import { keptObject } from './removal.ts';
import { namespacesOf, type Rollout } from './rollout.ts';

/** What every apply of a line leaves on its objects. */
interface Marks {
  readonly annotation: string;
  readonly value: string;
  readonly manager: string;
  isMarked(live: KubeObject): boolean;
}

export interface Unlisted {
  /** Live objects that the line has written. */
  readonly objects: readonly KubeObject[];
  /** Objects that have only its mark, as a copy does. */
  readonly uncertain: readonly KubeObject[];
  /** The kinds that could not be searched. */
  readonly unseen: readonly KeptObject[];
}

export const noneUnlisted: Unlisted = { objects: [], uncertain: [], unseen: [] };

/** Whether the record in the cluster is gone, or is older than the one that the ledger knows. */
export const isRecordLost = ({ cluster: { recorded } }: Rollout, found: StateVersion | undefined): boolean =>
  recorded !== undefined &&
  (found === undefined || (found.lineage === recorded.lineage && found.serial < (recorded.serial ?? 0)));

export const keptUncertain = (rollout: Rollout, object: KubeObject): KeptObject =>
  keptObject(rollout, object, 'it has the line’s mark, but may be a copy; delete it by hand if it is unused');

const searches: Attempts = { attempts: 3, pause: () => Promise.resolve() };

/** Searches the whole cluster, or the line's namespace as far as the credentials are confined to it. Writes nothing. */
export async function findUnlisted(rollout: Rollout, marks: Marks): Promise<Unlisted> {
  const search = (): Promise<Search> => searchOnce(rollout, marks);
  const { unlisted } = await repeatUntil(search, ({ isOutdated }) => !isOutdated, searches);
  return unlisted;
}

interface Search {
  readonly unlisted: Unlisted;
  /** The cluster stopped serving a kind during the search. */
  readonly isOutdated: boolean;
}

async function searchOnce(rollout: Rollout, marks: Marks): Promise<Search> {
  const { kubectl, cluster } = rollout;
  const served = await kubectl.call(['api-resources', '--no-headers', '--verbs=list,delete']);
  const all = parseKinds(served.stdout.toString());
  const kinds = [...all.values()].filter((one) => !/^events\b/.test(one.resource));
  if (kinds.length === 0) throw kubectl.failure('list the kinds that the cluster serves', served);
  const everywhere = await listMarked(rollout, marks, kinds, '--all-namespaces');
  const namespaced = kinds.filter((one) => one.namespaced);
  const home = everywhere.isWhole
    ? everywhere
    : await listMarked(rollout, marks, namespaced, `--namespace=${cluster.namespace}`);
  const { live, forbidden } = await readObjects(kubectl, [...everywhere.refs, ...home.refs]);
  // A controller copies annotations to what it creates, as a Deployment's does to its ReplicaSets.
  const isWritten = (one: KubeObject): boolean => managerNames(one).includes(marks.manager);
  const isChild = (one: KubeObject): boolean => listAt(one, 'metadata', 'ownerReferences').length > 0;
  const marked = [...live.values()].filter(marks.isMarked);
  const objects = marked.filter(isWritten);
  const others = namespacesOf(objects).filter((name) => name !== cluster.namespace);
  const namespaces = [...(await readObjects(kubectl, others.map(namespaceRef))).live.values()];
  const isWhole = served.exit === 0 && everywhere.isWhole && forbidden.size === 0;
  const denied = home.isWhole ? 'everything outside its namespace' : home.denied;
  const unlisted = {
    objects: [...objects, ...namespaces.filter((one) => isOurNamespace(one) && isWritten(one))],
    uncertain: marked.filter((one) => !isWritten(one) && !isChild(one)),
    unseen: isWhole ? [] : [unseenObjects(marks, everywhere.isWhole ? 'every kind' : denied)],
  };
  return { unlisted, isOutdated: !everywhere.isWhole && (await isAnyGone(rollout, all)) };
}

/** `kubectl get a,b,c` fails whole if one of the kinds no longer exists, for example because its CRD was just deleted. */
async function isAnyGone({ kubectl }: Rollout, searched: Kinds): Promise<boolean> {
  kubectl.forgetKinds();
  const served = await kubectl.kinds();
  return [...searched.keys()].some((kind) => !served.has(kind));
}

const unseenObjects = ({ annotation, value }: Marks, what: string): KeptObject => ({
  address: `any other objects with the annotation ${annotation}=${value}`,
  reason: `the line’s record in the cluster is lost, and the job could not list ${what}; look for them, and delete those that are unused`,
});

/** Prints only names, since a cluster's objects may not fit in the job's memory. */
async function listMarked(
  { kubectl }: Rollout,
  { annotation, value }: Marks,
  kinds: readonly { readonly resource: string }[],
  where: string,
): Promise<{ readonly refs: KubeObject[]; readonly isWhole: boolean; readonly denied: string }> {
  const filter = `@.metadata.annotations.${annotation.replaceAll('.', '\\.')}=="${value}"`;
  const row = '{.apiVersion}{"\\t"}{.kind}{"\\t"}{.metadata.name}{"\\t"}{.metadata.namespace}{"\\n"}';
  const resources = kinds.map(({ resource }) => resource).join();
  const format = `--output=jsonpath={range .items[?(${filter})]}${row}{end}`;
  const { exit, stdout, stderr } = await kubectl.call(['get', resources, where, format]);
  const refs = stdout
    .toString()
    .split('\n')
    .flatMap((text): KubeObject[] => {
      const [apiVersion, kind, name, namespace] = text.split('\t');
      return apiVersion && kind && name
        ? [{ apiVersion, kind, metadata: { name, ...(namespace && { namespace }) } }]
        : [];
    });
  const names = [...stderr.matchAll(/cannot list resource "([^"]+)"/g)].map(([, name = '']) => name);
  return { refs, isWhole: exit === 0, denied: names.length === 0 ? 'every kind' : listed(names, 'and', 3) };
}
