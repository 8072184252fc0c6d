/** An environment variable as the Vercel API returns it. */
import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import type { AdoptedLine } from '../../model/op/op.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import { stateDigest } from '../params/digest.ts';
import { keepAll, keptHash } from '../params/named-variable.ts';
import { everyBranch, isTarget } from './target.ts';

const listedVariable = z.object({
  id: z.string().min(1),
  key: z.string(),
  /** Plaintext if `decrypted` is true or the type is `plain`. Otherwise ciphertext or absent. */
  value: z.string().optional(),
  type: z.string(),
  visibility: z.string().nullish(),
  target: z.union([z.string(), z.array(z.string())]).nullish(),
  gitBranch: z.string().nullish(),
  customEnvironmentIds: z.array(z.string()).nullish(),
  createdAt: z.number().optional(),
  updatedAt: z.number().optional(),
  decrypted: z.boolean().optional(),
});

/** `visibility: secret` makes a variable write-only whatever its type (V27). */
export const variableRecord = listedVariable.transform(({ visibility, ...record }) =>
  visibility === 'secret' ? { ...record, type: 'sensitive' } : record,
);
export type VariableRecord = z.infer<typeof variableRecord>;

/** Live variables by name. */
export type LiveVariables = Readonly<Record<string, VariableRecord>>;

/** Identifies a variable. `branch` is `*` for all branches. */
export interface VariableLocation {
  readonly target: string;
  readonly branch: string;
  readonly name: string;
}

export const keyOf = ({ target, branch, name }: VariableLocation): string => `env:${target}:${branch}:${name}`;
export const labelOf = ({ target, branch, name }: VariableLocation): string =>
  `Vercel variable ${name} (${target}${branch === everyBranch ? '' : `, branch ${branch}`})`;

/** Returns undefined for a malformed key. Branches and names cannot contain colons. */
export function parseVariableKey(key: string): VariableLocation | undefined {
  const [, target, branch, name] = /^env:([^:]+):([^:]+):([^:]+)$/.exec(key) ?? [];
  return target === undefined || branch === undefined || name === undefined ? undefined : { target, branch, name };
}

export const isAt = (record: VariableRecord, place: VariableLocation): boolean =>
  record.key === place.name && targetsOf(record).includes(place.target) && branchOf(record) === place.branch;

/** True when a change of the record would change other environments too. */
export const isShared = (record: VariableRecord): boolean =>
  targetsOf(record).length + (record.customEnvironmentIds ?? []).length > 1;

export const targetsOf = ({ target }: VariableRecord): readonly string[] =>
  typeof target === 'string' ? [target] : (target ?? []);
const branchOf = (record: VariableRecord): string => record.gitBranch || everyBranch;

export const sharedVariableError = (place: VariableLocation): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_CONFLICT',
    message: `Vercel variable \`${place.name}\` for ${place.target} is shared with other environments, which a change would also affect. Create a separate variable for ${place.target} in Vercel.`,
    details: { adapter: 'vercel', name: place.name },
  });

/** Returns undefined if the value is encrypted in this response or has type `sensitive`. */
export function plaintextOf(record: VariableRecord): string | undefined {
  return record.type === 'plain' || (record.decrypted === true && record.type === 'encrypted')
    ? record.value
    : undefined;
}

/** True if the variable must be fetched individually to get its plaintext. */
export const isCiphertext = (record: VariableRecord): boolean =>
  record.type === 'encrypted' && record.decrypted !== true;

/** Converts a variable to a resource. The hash covers its value or, if it is unreadable or has moved, its metadata and update time. */
export function resourceAt(record: VariableRecord, place: VariableLocation): LiveResource {
  const value = plaintextOf(record);
  const atLocation = isAt(record, place);
  const metadata = {
    id: record.id,
    changed: String(record.updatedAt ?? ''),
    targets: targetsOf(record).join(','),
    branch: branchOf(record),
    name: record.key,
  };
  return {
    key: keyOf(place),
    id: record.id,
    hash: value !== undefined && atLocation ? sha256(value) : stateDigest(metadata),
    label: labelOf(place),
    ...(record.createdAt === undefined ? {} : { createdAt: record.createdAt }),
    ...(record.updatedAt === undefined ? {} : { changedAt: record.updatedAt }),
    ...(atLocation ? {} : { moved: true }),
    ...(record.type === 'sensitive' ? { writeOnly: true } : {}),
  };
}

/** Converts a `keep` variable to a resource with a constant hash, so that value changes are not drift. */
export function keptAt(record: VariableRecord, place: VariableLocation): LiveResource {
  const { changedAt: _changedAt, ...resource } = resourceAt(record, place);
  return { ...resource, hash: keptHash, kept: true };
}

/** Builds one line per target and branch, with every value set to `keep`. The branch is explicit so that the line means the same variables on any branch. */
export function adoptVariables(keys: readonly string[]): readonly AdoptedLine[] {
  const places = keys.flatMap((key) => parseVariableKey(key) ?? []);
  const groups = Map.groupBy(places, ({ target, branch }) => JSON.stringify([target, branch]));
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    return first ? [lineOf(first, group)] : [];
  });
}

function lineOf({ target, branch }: VariableLocation, group: readonly VariableLocation[]): AdoptedLine {
  const where = {
    [isTarget(target) ? 'target' : 'custom_environment']: target,
    ...(target === 'preview' && { branch }),
  };
  const id = branch === everyBranch ? `env-${target}` : `env-${target}-${branch}`;
  return { id, params: { ...where, values: keepAll(group) }, keys: group.map(keyOf) };
}
