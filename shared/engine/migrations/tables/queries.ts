/** Works out which rows in the parent's migration table would make a rebuild useless. Pure. */

import { posix } from 'node:path';
import { historyKey, type ParentQuery, type PreviewQuery } from '../../../model/ledger/migration-record.ts';
import { findOlder } from '../history/conflicts.ts';
import { pairMigrations } from '../history/pairs.ts';
import { recordsFailure } from '../history/transactions.ts';
import { allowsAnyOrder } from '../listing/order.ts';
import { type HistoryTable, versionsIn } from '../model/history-table.ts';
import { type Conflict, fileOf, isTimed, type Migration, pathOf, timeOf } from '../model/migration.ts';
import { isDefinite, type RecordedMigration } from '../model/record.ts';
import { fromTools, historyTables, toolsFor } from '../tools/registry.ts';
import { headTables, type KeySources, keysBehind, keysIn, maxKeyedFiles, tableKeysOf } from './keys.ts';

export function parentQuery(sources: KeySources, causes: readonly Conflict[]): ParentQuery {
  const { tree, current, ofParent } = sources;
  const inherited = pairMigrations(current, ofParent);
  const own = causes.filter(({ now }) => !(now && inherited.has(now)));
  if (own.length > maxKeyedFiles) return { files: [], revisions: [], isTooLarge: true };
  const revisionKeys = (files: readonly Migration[]): string[] =>
    files.flatMap((file) => keysIn(headTables, tree, file));
  const texts = new Set(
    historyTables.flatMap(({ shape, textKey }) =>
      textKey ? current.map((file) => historyKey(shape.tool, textKey(tree, file))) : [],
    ),
  );
  const others = new Set(ofParent.flatMap((file) => tableKeysOf(tree, file)));
  const merged = new Set(revisionKeys([...inherited.keys()]));
  // A revision's keys include all later ones. List each key once, to keep the query small.
  const taken = new Set<string>();
  const files = own.map(({ is, ran }) => {
    // A removed file may have made way for one of the parent's with its version, so that row says nothing about it.
    const counts = (key: string): boolean => !texts.has(key) && !(is === 'removed' && others.has(key));
    const keys = [...new Set(keysBehind(sources, ran, merged))].filter((key) => counts(key) && !taken.has(key));
    for (const key of keys) taken.add(key);
    return { path: pathOf(ran), keys };
  });
  // An older file can be a placeholder for one that the parent ran long ago.
  for (const { is, now } of own)
    if (is === 'older')
      files.push({ path: pathOf(now), keys: tableKeysOf(tree, now).filter((key) => !texts.has(key)) });
  // A parent without the line's files has only other apps' tables.
  const timed = ofParent.length > 0 ? current.filter((file) => isTimed(file) && !inherited.has(file)) : [];
  return {
    files,
    revisions: revisionKeys(current),
    times: timed.slice(0, maxKeyedFiles).map(timeOf),
    ...orderQuery(sources, inherited),
  };
}

function orderQuery(
  { tree, current, ofParent, commands }: KeySources,
  inherited: ReadonlyMap<Migration, Migration>,
): Pick<ParentQuery, 'ahead' | 'strict' | 'versions'> {
  // The keys of the tools that refuse a history have no extension.
  const bareOf = (file: Migration): string => fileOf(file).replace(/\.\w+$/, '');
  const [here, there] = [new Set(current.map(bareOf)), new Set(ofParent.map(bareOf))];
  const merged = new Set([...inherited.values(), ...ofParent.filter((file) => here.has(bareOf(file)))]);
  const definite = current.filter(isDefinite);
  const own = definite.filter((file) => !inherited.has(file) && !there.has(bareOf(file)));
  const checksOrder = own.length > 0 && !allowsAnyOrder(commands);
  const strict = historyTables.filter(
    ({ refusesUnknown }) => refusesUnknown === 'always' || (refusesUnknown && checksOrder),
  );
  const ordered = historyTables.filter(({ refusesOlder }) => refusesOlder && checksOrder);
  const refusing = (file: Migration): HistoryTable[] => [
    ...(merged.has(file) ? [] : strict),
    ...(findOlder(own, [file]).length > 0 ? ordered : []),
  ];
  const ahead = ofParent
    .filter(isDefinite)
    .map((file) => keysIn(refusing(file), tree, file))
    .filter((keys) => keys.length > 0);
  const numbered = own.filter(
    (file) => checksOrder && toolsFor(file).some(({ table }) => table?.refusesOlder === 'by number'),
  );
  return {
    ahead: ahead.slice(-maxKeyedFiles).flat(),
    strict: {
      tools: strict.map(({ shape }) => shape.tool),
      known: definite.slice(-maxKeyedFiles).flatMap((file) => keysIn(strict, tree, file)),
    },
    versions: numbered.slice(0, maxKeyedFiles).flatMap(({ name }) => versionsIn(name).slice(-1)),
  };
}

/** The rows of the preview's own table that show that the changed files are applied. Undefined if a missing row would prove nothing. */
export function previewQuery(sources: KeySources, causes: readonly Conflict[]): PreviewQuery | undefined {
  const { tree, current } = sources;
  const hasLeftPart = ({ ran }: Conflict): boolean =>
    ran.isUncertain === true && (ran.isPartial === true || recordsFailure(tree, ran));
  if (causes.length > maxKeyedFiles || causes.some(hasLeftPart)) return undefined;
  const definite = current.filter(isDefinite);
  if (headTables.some(({ ancestry }) => definite.some((file) => ancestry?.isComputed(tree, file)))) return undefined;
  const files = [...new Set(causes.flatMap((cause) => filesBehind(cause, definite)))];
  if (files.length > maxKeyedFiles) return undefined;
  const keys = files.map((file) => keysBehind(sources, file));
  if (keys.some((ofFile) => ofFile.length === 0)) return undefined;
  const folders = new Set(files.map(({ folder }) => folder));
  // Many tools run SQL, but code in two folders of one line is one tool's.
  const languages = new Set(files.map(({ name = '' }) => posix.extname(name)).filter((ending) => ending !== '.sql'));
  const neighbours = definite.filter(({ folder, name }) => folders.has(folder) || languages.has(posix.extname(name)));
  // A table of revisions lists only its head, which can be any file.
  const sample = neighbours.filter(
    ({ knownBy }, at) => knownBy === 'revision' || at >= neighbours.length - maxKeyedFiles,
  );
  return {
    changed: [...new Set(keys.flat())],
    neighbours: sample.flatMap((file) => tableKeysOf(tree, file)),
    tools: [...new Set(fromTools(({ table }) => table?.shape.tool, files.flatMap(toolsFor)))],
  };
}

/** An older file is in order only if nothing after it is applied. */
function filesBehind({ is, ran, now }: Conflict, all: readonly Migration[]): readonly RecordedMigration[] {
  if (is !== 'older') return [ran];
  return [ran, ...all.filter(({ folder, position }) => folder === now.folder && position > now.position)];
}
