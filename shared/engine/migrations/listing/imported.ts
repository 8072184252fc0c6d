/** The files outside `migrations` that a line's migrations load. The record lists them, so that an edit warns. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { calledScripts, readByMigrations } from '../guesses/index.ts';
import type { MigrationsIn } from '../model/input-rules.ts';
import { type Migration, targetOf } from '../model/migration.ts';
import { importedFolder, isImported, type RecordedMigration, shortDigest } from '../model/record.ts';
import { unplaced } from '../model/tool.ts';
import { fromTools } from '../tools/registry.ts';

/** The code and data outside `declared` that the migrations load, and the settings that decide what they do. */
export function listImported(line: MigrationsIn, declared: readonly string[], run: CommandLine['run']): Migration[] {
  const { tree, root } = line;
  const own = new Set(declared.map((path) => targetOf(tree, path)));
  const commands = (): string =>
    calledScripts(tree, { path: root, run })
      .map(({ text }) => text)
      .join('\n');
  const appliedOnce = fromTools(({ inputs }) => inputs?.appliedOnce?.({ ...line, commands }));
  return [...new Set([...readByMigrations(line, own), ...appliedOnce])]
    .filter((path) => !own.has(path))
    .map((path) => {
      const name = `${importedFolder}${path}`;
      return { ...unplaced(tree, path), folder: importedFolder, name, id: shortDigest(name), caveat: 'unclear' };
    });
}

/** The files that migrations imported in `ran`, and that were deleted since. A moved file does not count. */
export function deletedImports<M extends RecordedMigration>(
  tree: SourceTree,
  current: readonly Migration[],
  ran: readonly M[],
): M[] {
  const [ids, digests] = [new Set(current.map(({ id }) => id)), new Set(current.map(({ digest }) => digest))];
  const former = ran.filter((file) => isImported(file) && !ids.has(file.id) && !digests.has(file.digest));
  if (former.length === 0) return [];
  const present = new Set([...tree.files.keys()].map((path) => shortDigest(`${importedFolder}${path}`)));
  return former.filter(({ id }) => !present.has(id));
}
