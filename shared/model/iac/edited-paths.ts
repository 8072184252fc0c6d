/** Which attributes of an outside edit a change writes. */
import type { Attribute } from '../../drift/format/record.ts';
import { type AttributePath, parseAttributePath } from '../../json/attribute-path.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { sha256 } from '../../json/sha256.ts';

/** An attribute that was changed outside Lockkeeper. */
export interface EditedPath {
  readonly path: string;
  /** Identifies the attribute together with its live value, so that a second edit differs from the first. */
  readonly fingerprint: string;
}

export const editedPathOf = ({ path, after, fingerprints }: Attribute): EditedPath => ({
  path,
  fingerprint: sha256(canonicalJson([path, fingerprints?.after ?? after ?? null])).slice(0, 16),
});

/** A change to one resource. A replacement has the actions `create` and `delete`. */
export interface PathChange {
  readonly actions: readonly string[];
  readonly paths: readonly string[];
}

/** Whether the change leaves nothing of the resource as it is. */
export const writesWhole = ({ actions }: Pick<PathChange, 'actions'>): boolean =>
  actions.includes('create') || actions.includes('delete');

/** The drifted attributes of a resource that the change writes. An update writes only those at, above or below its paths. */
export function writtenPaths<T extends { readonly path: string }>(
  drifted: readonly T[],
  change: PathChange | undefined,
): T[] {
  if (change && writesWhole(change)) return [...drifted];
  if (!change?.actions.includes('update')) return [];
  return drifted.filter(({ path }) => change.paths.some((one) => overlaps(one, path)));
}

const stepsOf = (path: string): AttributePath => parseAttributePath(path) ?? (path === '' ? [] : [path]);

/**
 * Whether one path is at or below the other. The empty path is the whole resource.
 * A drift record may name a list's item by an id where a plan has its index. Those may be the same item.
 */
export function overlaps(first: string, second: string): boolean {
  const [one, other] = [stepsOf(first), stepsOf(second)];
  return one.slice(0, other.length).every((step, at) => step === other[at] || typeof step !== typeof other[at]);
}
