/** Turns two snapshots of a catalog into the changes that a person would name. */

import { type Alteration, isLoss, type SchemaChange } from '../../../../shared/model/schema/difference.ts';
import type { CatalogObject, Column, Table } from '../../../../shared/platform/postgres/catalog/objects.ts';
import type { After, Before } from '../../../../shared/platform/postgres/catalog/snapshot.ts';
import { type Matched, matchObjects, type Pair } from './match.ts';
import { fullName, type Mask, type Objects, withoutPublic } from './names.ts';
import { type Finding, foldIntoParents } from './partitions.ts';
import { toolObjects } from './tool-objects.ts';

interface Comparison extends Matched {
  readonly rows: Before['rows'];
  readonly after: After;
  readonly mask: Mask;
}

type Without<Union, Keys extends PropertyKey> = Union extends unknown ? Omit<Union, Keys> : never;
type Change = Without<SchemaChange, 'kind' | 'name' | 'rows'>;

export function compareCatalogs(before: Before, after: After, mask: Mask): SchemaChange[] {
  const comparison = { ...matchObjects(before, after), rows: before.rows, after, mask };
  const isNoise = toolObjects(after);
  const findings = comparison.pairs.flatMap((pair) =>
    changesOf(pair, comparison)
      .filter(({ is }) => !isNoise(pair.now ?? pair.was, is))
      .map((change) => findingOf(pair, change, comparison)),
  );
  return foldIntoParents([...findings, ...partitionedStorage(findings, comparison)]);
}

function findingOf(pair: Pair, what: Change, { was, now, partners, rows, mask }: Comparison): Finding {
  const [object, objects] = pair.now ? [pair.now, now] : [pair.was, was];
  const generated = !pair.now && object.kind === 'column' && object.isGenerated && { isGenerated: true as const };
  const change = { kind: object.kind, name: fullName(object, objects, mask), ...what, ...generated };
  const lineage = lineageOf(object.kind === 'column' ? object.within : object.id, objects);
  const [table] = lineage;
  if (!table) return { change };
  const old = pair.now ? partners.get(table) : table;
  const stored = old && (table.storage === 0 ? 0 : rows.get(old.id));
  // An empty parent can change alone, as by a rename, while its partitions have rows.
  const own = stored === 0 && !isLoss(change) && change.is !== 'rewritten' ? undefined : stored;
  return { change, place: { lineage, column: object === table ? undefined : object.name, rows: own } };
}

function lineageOf(id: string | null, objects: Objects): Table[] {
  const table = objects.get(id);
  return table?.kind === 'table' ? [table, ...lineageOf(table.parent, objects)] : [];
}

/** A partitioned table has no file. It is emptied or rewritten if all of its partitions are. */
function partitionedStorage(findings: readonly Finding[], comparison: Comparison): Finding[] {
  const { after, now, partners } = comparison;
  const stored = after.objects.filter((object) => object.kind === 'table' && object.storage !== 0 && object.parent);
  const ancestors = stored.flatMap((leaf) => lineageOf(leaf.id, now).map((table) => ({ table, leaf })));
  const partitioned = Map.groupBy(
    ancestors.filter(({ table, leaf }) => table.storage === 0 && partners.has(leaf)),
    ({ table }) => table,
  );
  return (['emptied', 'rewritten'] as const).flatMap((is) => {
    const changed = new Set(
      findings.filter(({ change }) => change.is === is).map(({ place }) => place?.lineage[0]?.id),
    );
    return [...partitioned]
      .filter(([, parts]) => parts.every(({ leaf }) => changed.has(leaf.id)))
      .map(([table]) => findingOf({ now: table }, { is }, comparison));
  });
}

function changesOf({ was, now }: Pair, comparison: Comparison): Change[] {
  if (isInvalid(now) && !isInvalid(was)) return [altered('invalid')];
  if (!was) return isImplied(now, comparison.now, comparison) ? [] : [{ is: 'added' }];
  // The rows of an extension's table are lost too.
  if (!now) return was.kind !== 'table' && isImplied(was, comparison.was, comparison) ? [] : [{ is: 'dropped' }];
  const changes = differences(was, now, comparison);
  return changes.length > 0 && isImplied(now, comparison.now, comparison) ? [] : changes;
}

const isInvalid = (object: CatalogObject | undefined): boolean => object?.kind === 'index' && object.isInvalid === true;

function differences(was: CatalogObject, now: CatalogObject, comparison: Comparison): Change[] {
  const changes = renaming(was, now, comparison);
  if (was.kind === 'column' && now.kind === 'column') return [...changes, ...columnChanges(was, now, comparison)];
  if (was.kind === 'table' && now.kind === 'table') changes.push(...storageChanges(was, now, comparison));
  return was.definition === now.definition ? changes : [...changes, altered('definition')];
}

const altered = (how: Alteration): Change => ({ is: 'altered', how });

/** Whether another object's change says it all, as a new table's does for its columns. */
function isImplied(object: CatalogObject, objects: Objects, matched: Matched): boolean {
  const owner = objects.get(object.owner);
  if (object.isImplied || !owner) return object.isImplied;
  return !matched.partners.has(owner) || isImplied(owner, objects, matched);
}

/** A move to another schema counts, unless it only follows its owner. */
function renaming(was: CatalogObject, now: CatalogObject, { was: objects, partners, mask }: Comparison): Change[] {
  const within = now.owner ? undefined : objects.get(was.within);
  const hasMoved = within && partners.get(within)?.id !== now.within;
  const from = was.name !== now.name || hasMoved ? fullName(was, objects, mask) : undefined;
  return from === undefined ? [] : [{ is: 'renamed', from }];
}

function columnChanges(was: Column, now: Column, { mask }: Comparison): Change[] {
  const changes: Change[] = [];
  const isRetyped = was.typeId !== now.typeId;
  if (isRetyped && was.type !== now.type)
    changes.push({ is: 'retyped', from: withoutPublic(mask(was.type)), to: withoutPublic(mask(now.type)) });
  else if (isRetyped || was.definition !== now.definition) changes.push(altered('definition'));
  if (was.isRequired !== now.isRequired) changes.push(altered(now.isRequired ? 'not-null' : 'nullable'));
  // PostgreSQL converts the default along with the column.
  const isConverted = isRetyped && was.default !== null && now.default !== null;
  if (was.default !== now.default && !isConverted) changes.push(altered('default'));
  return changes;
}

/** `ALTER TABLE` changes the layout, and `VACUUM FULL` measures the new file. `TRUNCATE` does neither, even if rows follow it. */
function storageChanges(was: Table, now: Table, { after, rows }: Comparison): Change[] {
  if (was.storage === now.storage) return [];
  const isTruncated = was.layout === now.layout && now.isUnmeasured;
  return [{ is: isTruncated || (after.empty.has(now.id) && rows.get(was.id) !== 0) ? 'emptied' : 'rewritten' }];
}
