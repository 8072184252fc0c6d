/** Works out which rows in the preview's own migration table show that the changed files are applied. Pure. */

import { posix } from 'node:path';
import type { PreviewQuery } from '../../model/ledger/migration-record.ts';
import { hasComputedRevision } from './alembic.ts';
import type { Conflict } from './conflicts.ts';
import type { Migration } from './migration.ts';
import { keysBehind, keysOf, maxFiles, type Sources } from './parent-keys.ts';
import { isDefinite, type RecordedMigration } from './record.ts';
import { recordsFailure } from './rollback.ts';
import { toolsFor } from './tables.ts';

/** Undefined if a missing row would prove nothing. */
export function previewQuery(sources: Sources, causes: readonly Conflict[]): PreviewQuery | undefined {
  const { tree, current } = sources;
  const hasLeftPart = ({ ran }: Conflict): boolean =>
    ran.isUncertain === true && (ran.isPartial === true || recordsFailure(tree, ran));
  if (causes.length > maxFiles || causes.some(hasLeftPart)) return undefined;
  const definite = current.filter(isDefinite);
  // Alembic's table lists only the head, and a computed id hides what precedes that.
  if (definite.some((one) => hasComputedRevision(tree, one))) return undefined;
  const files = [...new Set(causes.flatMap((one) => filesBehind(one, definite)))];
  if (files.length > maxFiles) return undefined;
  const keys = files.map((one) => keysBehind(sources, one));
  if (keys.some((some) => some.length === 0)) return undefined;
  const folders = new Set(files.map(({ folder }) => folder));
  // Many tools run SQL, but code in two folders of one line is one tool's.
  const languages = new Set(files.map(({ name = '' }) => posix.extname(name)).filter((one) => one !== '.sql'));
  const neighbours = definite.filter((one) => folders.has(one.folder) || languages.has(posix.extname(one.name)));
  // Alembic lists only its head, which can be any file.
  const sample = neighbours.filter((one, at) => one.knownBy === 'revision' || at >= neighbours.length - maxFiles);
  return {
    changed: [...new Set(keys.flat())],
    neighbours: sample.flatMap((one) => keysOf(tree, one)),
    tools: [...new Set(files.flatMap(toolsFor))],
  };
}

/** An older file is in order only if nothing after it is applied. */
function filesBehind({ is, ran, now }: Conflict, all: readonly Migration[]): readonly RecordedMigration[] {
  if (is !== 'older') return [ran];
  return [ran, ...all.filter((one) => one.folder === now.folder && one.position > now.position)];
}
