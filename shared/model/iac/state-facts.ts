import { sha256 } from '../../json/sha256.ts';

/** What identifies a tool's state, as a job found it. Holds digests only, because backend settings and resource ids can be private. */
export interface StateFacts {
  /** Digest of the backend settings and the workspace. Absent if no known setting selects the state. */
  readonly location?: string;
  /** Absent if there is no state. A tool without a lineage gives the time when the stack was first applied. */
  readonly lineage?: string;
  readonly serial?: number;
  /** The lowest {@link maxSampled} marks of the managed resources, sorted. The same rule for every state makes two samples comparable. */
  readonly resources: readonly string[];
  /** Digests of the provider configurations that the resources need. */
  readonly providers: readonly string[];
  /** Keyed fingerprint of the whole state, with its lineage and serial. Lets the next job recognize it without a pull. */
  readonly content?: string;
  /** The ids of up to {@link maxParts} parts that it manages on resources of other states, such as a role's inline policies. */
  readonly parts?: readonly string[];
  /** A release in a cluster. It cannot be moved or copied, so only its location and lineage together identify it. */
  readonly fixed?: true;
  /** The backend has no such stack yet. An apply that may use this state creates it. */
  readonly absent?: true;
  /** Destroys only, and never recorded: the tool has read the backend, and that has no such workspace. */
  readonly deleted?: true;
  /** Set if the job has applied the state, or found that it matches the configuration. The entry keeps it apart from the other facts. */
  readonly values?: AppliedValues;
}

/** Keyed digests of the values that Lockkeeper has applied. `shared/iac/terraform/state/value-digests.ts` has the format. */
export interface AppliedValues {
  /** Identifies the key. */
  readonly key: string;
  readonly lineage: string;
  /** The serial of the state that has exactly these values, if there is one. */
  readonly serial?: number;
  /** There is one digest per resource, instead of one per attribute. */
  readonly coarse?: true;
  readonly digests: string;
}

/** Enough for 5,000 resources, if each has one digest. */
export const maxDigestsLength = 80 * 1024;

export const maxSampled = 100;
export const maxParts = 1000;

/** Starts the mark of a resource whose id does not tell it from one in another state. Sorts after all others. */
const anonymous = '~';

export const shortDigest = (parts: unknown): string => sha256(JSON.stringify(parts)).slice(0, 12);

export interface StateResource {
  readonly address: string;
  /** The provider's ids, without any that holds a secret. */
  readonly ids: readonly string[];
  readonly provider: string;
}

export function sampleResources(all: readonly StateResource[]): Pick<StateFacts, 'resources' | 'providers'> {
  const markOf = ({ address, ids }: StateResource): string =>
    ids.some((id) => !['', '-', '0', 'none'].includes(id))
      ? shortDigest([address, ids])
      : anonymous + shortDigest(address);
  const lowest = (marks: readonly string[]): string[] => [...new Set(marks)].sort().slice(0, maxSampled);
  return { resources: lowest(all.map(markOf)), providers: lowest(all.map(({ provider }) => shortDigest(provider))) };
}

export const isEmptyState = ({ resources }: { readonly resources?: readonly string[] }): boolean =>
  resources?.length === 0;

export const isDistinctive = (mark: string): boolean => !mark.startsWith(anonymous);

/** Changes when the engine has to judge a state again. An empty state's lineage is left out: a backend may invent one whenever it is opened. */
export const stateId = (facts: StateFacts): string =>
  shortDigest([facts.location, facts.absent ? 'absent' : isEmptyState(facts) ? 'empty' : (facts.lineage ?? 'unknown')]);

/** The part of `recorded` that `found` still has, from 0 to 1. Undefined if the samples allow no answer. */
export function sharedPart(recorded: readonly string[], found: readonly string[]): number | undefined {
  const last = found.length < maxSampled ? undefined : found.at(-1);
  const comparable = recorded.filter((mark) => last === undefined || mark <= last);
  return comparable.length === 0
    ? undefined
    : comparable.filter((mark) => found.includes(mark)).length / comparable.length;
}
