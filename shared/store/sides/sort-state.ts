/** Decides which side gets each item and object of a store without roles. What cannot be placed is production's. */

import { orUndefined } from '../../errors/error.ts';
import { planKey } from '../../model/approval/plan-document.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import type { Item } from '../../ports/table.ts';
import { runKey, scopePartition } from '../../table/keys.ts';
import { type RoleSide, roleSides } from '../../table/side.ts';
import { ownerOfItem } from './item-owners.ts';
import { ownerOfObject } from './object-owners.ts';
import type { Owner } from './owner.ts';
import { isClaimKey, splitClaim } from './split-claim.ts';
import { type ObjectContent, referencesOfItem } from './stored-references.ts';

export interface StoredState {
  readonly items: readonly Item[];
  /** `content` is what `contentOfObject` finds in the newest version. */
  readonly objects: readonly { readonly key: string; readonly content?: ObjectContent | undefined }[];
}

/** Whether the environment of the repository with this id is protected. */
export type IsProtected = (repository: string, environment: string) => boolean;

export interface SortedState {
  /** What each side stores in place of the item. Only a claim's content changes. */
  item(item: Item): Partial<Record<RoleSide, Item>>;
  object(key: string): readonly RoleSide[];
}

/** Undefined if the owner is unknown, or is no single side. */
type SideOf = (owner: Owner | undefined) => RoleSide | undefined;

export function sortState(state: StoredState, isProtected: IsProtected): SortedState {
  const sideOf = sidesOfOwners(state, isProtected);
  const referred = referencesBySide(state, sideOf);

  function sidesOfObject(key: string): readonly RoleSide[] {
    const owner = ownerOfObject(key);
    const referring = roleSides.filter((side) => referred[side].has(key));
    if (owner?.is === 'each-referrer' && referring.length > 0) return referring;
    const own = sideOf(owner);
    // Production gets a copy of a preview's object that it needs. A preview's reference never earns it one.
    if (own === 'preview') return referring.includes('production') ? roleSides : ['preview'];
    // A ledger keeps the files of a `destroy` command for longer than their run is known.
    const isUnowned = own === undefined && (owner?.is === 'referrer' || owner?.is === 'run');
    return isUnowned && referring.length === 1 ? referring : ['production'];
  }

  function sidesOfItem(item: Item): readonly RoleSide[] {
    const owner = ownerOfItem(item);
    if (owner?.is === 'both') return roleSides;
    return owner?.is === 'plan' ? sidesOfObject(planKey(owner.digest)) : [sideOf(owner) ?? 'production'];
  }

  const sideOfScope = (scope: string): RoleSide =>
    sideOf(ownerOfItem({ pk: scopePartition(scope), sk: '' })) ?? 'production';

  return {
    item: (item) =>
      (isClaimKey(item) ? orUndefined(() => splitClaim(item, sideOfScope)) : undefined) ??
      Object.fromEntries(sidesOfItem(item).map((side) => [side, item])),
    object: sidesOfObject,
  };
}

/** Traces runs and plans to their environments. */
function sidesOfOwners({ items, objects }: StoredState, isProtected: IsProtected): SideOf {
  const runs = new Map<string, RoleSide>();
  const documents = new Map(objects.map(({ key, content }) => [key, content?.owner]));

  function sideOf(owner: Owner | undefined): RoleSide | undefined {
    if (owner?.is === 'environment') return isProtected(owner.repository, owner.environment) ? 'production' : 'preview';
    if (owner?.is === 'run') return runs.get(owner.run);
    if (owner?.is === 'plan') return sideOf(documents.get(planKey(owner.digest)));
    return owner?.is === 'production' ? 'production' : undefined;
  }

  /** If the records of a run disagree, it is production's. */
  function place(run: string, environment: Owner | undefined): void {
    if (runs.get(run) !== 'production') runs.set(run, sideOf(environment) ?? 'production');
  }

  for (const item of items) {
    const owner = ownerOfItem(item);
    if (owner?.is === 'run' && item.pk === runKey(owner.run).pk && item.sk === runKey(owner.run).sk)
      place(owner.run, environmentOfRun(item));
  }
  for (const { key, content } of objects) if (content?.run !== undefined) place(content.run, ownerOfObject(key));
  return sideOf;
}

function environmentOfRun(item: Item): Owner | undefined {
  const run = orUndefined(() => decodeRun(item));
  const [repository, environment] = [run?.repository?.id, run?.environment];
  return typeof repository === 'string' && typeof environment === 'string'
    ? { is: 'environment', repository, environment }
    : undefined;
}

/** The keys of the objects that each side's records refer to. */
function referencesBySide({ items, objects }: StoredState, sideOf: SideOf): Record<RoleSide, ReadonlySet<string>> {
  const referred = { preview: new Set<string>(), production: new Set<string>() };
  function add(owner: Owner | undefined, keys: readonly string[]): void {
    for (const key of keys) referred[sideOf(owner) ?? 'production'].add(key);
  }
  for (const item of items) add(ownerOfItem(item), referencesOfItem(item));
  for (const { key, content } of objects) add(ownerOfObject(key), content?.references ?? []);
  return referred;
}
