import { definedFields } from '../../json/defined-fields.ts';
import type { Fingerprint } from '../../secrets/fingerprint.ts';
import { actionsOf, type Effect } from '../approval/effect.ts';
import { type EditedPath, type PathChange, writesWhole, writtenPaths } from '../iac/edited-paths.ts';
import type { ScannedResource } from './scanned-line.ts';

/** What the newest scan that a release may rely on found in one line. That scan read the line, and ran code that is merged or being released. */
export interface ScannedEdits {
  readonly run: string;
  /** When the scan began, ISO 8601. */
  readonly at: string;
  readonly commit: string;
  /** Without ignored and accepted drift. */
  readonly edits: readonly ScannedEdit[];
}

export interface ScannedEdit extends Pick<ScannedResource, 'address' | 'label'> {
  readonly drifted: NonNullable<ScannedResource['drifted']>;
  /** Known only for a stack's resource. `kept`: the scan's own plan leaves the attribute as it is. */
  readonly paths: readonly (EditedPath & { readonly kept?: true })[];
  /** As in {@link Effect.before}. */
  readonly live?: Fingerprint;
}

export const scannedEditsOf = (resources: readonly ScannedResource[]): ScannedEdit[] =>
  resources.flatMap(({ address, label, drifted, edited = [], effect }) => {
    if (!drifted) return [];
    const reverted = new Set(writtenPaths(edited, effect && changeOfEffect(effect)));
    const paths = edited.map((one) => (reverted.has(one) ? one : { ...one, kept: true as const }));
    return [{ address, label, drifted, paths, ...definedFields({ live: effect?.before }) }];
  });

export const changeOfEffect = (effect: Effect): PathChange => ({
  actions: actionsOf(effect),
  paths: effect.paths.map(({ path }) => path),
});

/**
 * The edited attributes that the change overwrites, or undefined if it leaves the edit in place. If the attributes are
 * unknown, any update counts. So does any change of a deleted resource that needs it to exist.
 */
export function overwrittenPaths(
  edit: { readonly isMissing: boolean; readonly paths: readonly EditedPath[] },
  change: PathChange,
): EditedPath[] | undefined {
  const updates = change.actions.includes('update');
  if (edit.isMissing) return updates || change.actions.includes('create') ? [] : undefined;
  if (edit.paths.length === 0) return updates || writesWhole(change) ? [] : undefined;
  const written = writtenPaths(edit.paths, change);
  return written.length > 0 ? written : undefined;
}

/** Like {@link overwrittenPaths}, for a plan that did not read the edit. An edit that the same commit keeps has the planned value already. */
export function overwrittenByPlan(edit: ScannedEdit, effect: Effect, isSameCommit: boolean): EditedPath[] | undefined {
  // The plan knows that the resource does not exist.
  if (effect.action === 'create') return undefined;
  const change = changeOfEffect(effect);
  const paths = isSameCommit && !writesWhole(change) ? edit.paths.filter(({ kept }) => !kept) : edit.paths;
  if (paths.length === 0 && edit.paths.length > 0) return undefined;
  return overwrittenPaths({ isMissing: edit.drifted === 'missing', paths }, change);
}
