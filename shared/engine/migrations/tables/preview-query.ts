/** Works out which rows in the preview's own migration table show that the changed files are applied. Pure. */

import { posix } from 'node:path';
import type { PreviewQuery } from '../../../model/ledger/migration-record.ts';
import { recordsFailure } from '../history/transactions.ts';
import type { Conflict } from '../model/conflict.ts';
import type { Migration } from '../model/migration.ts';
import { isDefinite, type RecordedMigration } from '../model/record.ts';
import { fromTools, toolsFor } from '../tools/registry.ts';
import { headTables, type KeySources, keysBehind, maxKeyedFiles, tableKeysOf } from './keys.ts';

/** Undefined if a missing row would prove nothing. */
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
