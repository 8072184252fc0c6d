/** Finds new or repeated migrations that their tool would skip, in whole or in part, without an error. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { readTooLate } from '../guesses/index.ts';
import { leavesTransaction } from '../history/transactions.ts';
import { downMarker, upMarker } from '../listing/list.ts';
import { versionsIn } from '../model/history-table.ts';
import { type Migration, pathOf, textOf } from '../model/migration.ts';
import { isDefinite, type RecordedMigration } from '../model/record.ts';
import { hasStatement } from '../model/source-text.ts';
import type { Check, HistoryChange, Notice } from '../model/tool.ts';
import type { LineFacts } from './line.ts';

/** After a revert, the next free number is one that a table of versions still lists. */
export function reusedVersion({ added, ran }: Pick<LineFacts, 'added' | 'ran'>): Notice | undefined {
  const versionOf = ({ folder, name = '' }: RecordedMigration): string => `${versionsIn(name).at(-1)} ${folder}`;
  const gone = new Map(ran.filter(({ caveat }) => caveat === 'gone').map((file) => [versionOf(file), file]));
  for (const file of added) {
    const earlier = versionsIn(file.name).length > 0 ? gone.get(versionOf(file)) : undefined;
    if (earlier)
      return {
        says: `may skip ${pathOf(file)}, because ${pathOf(earlier)} ran with that version before it was removed`,
        hint: 'Give it a later number, unless you rolled the removed file back. If this run has already started the command, keep the file, and put its change in a new migration.',
      };
  }
  return undefined;
}

/** A repeat can succeed by skipping what the failed run left. */
export const halfApplied: Check = ({ tree, known }) => {
  const isRepeated = (now: Migration, ran: RecordedMigration): boolean =>
    (ran.isUncertain === true || ran.caveat === 'unfinished') && ran.digest === now.digest;
  const [file] = [...known].find(([now, ran]) => isRepeated(now, ran) && leavesTransaction(tree, now)) ?? [];
  return (
    file && {
      says: `may have half applied ${pathOf(file)} in an unsuccessful run, because that file does not run in one transaction. A repeat can skip the rest, run a part twice or keep an invalid index`,
      hint: 'Check the database, and put anything missing in a new migration. `REINDEX INDEX CONCURRENTLY` repairs an invalid index.',
    }
  );
};

/** All of its statements are below the down marker, where a generated template ends. */
function hasOnlyDownSection(tree: SourceTree, file: Migration): boolean {
  if (!isDefinite(file) || !file.name.endsWith('.sql')) return false;
  const [up = '', down = '', ...more] = textOf(tree, file).split(downMarker);
  return more.length === 0 && upMarker.test(up) && !upMarker.test(down) && !hasStatement(up) && hasStatement(down);
}

export const emptyUpSection: Check = ({ tree, added }) => {
  const empty = added.find((file) => hasOnlyDownSection(tree, file));
  return (
    empty && {
      says: `applies nothing from ${pathOf(empty)}, because all of its SQL is in the down section`,
      hint: 'Move the SQL to the up section. If the file has already run, put the SQL in a new migration instead.',
    }
  );
};

export function staleReader(line: HistoryChange & Pick<LineFacts, 'root'>): Notice | undefined {
  const paths = readTooLate(line, line.root).map(pathOf);
  if (paths.length === 0) return undefined;
  const names = paths.slice(0, 5).join(', ') + (paths.length > 5 ? ` and ${paths.length - 5} more` : '');
  return {
    says: `may give a new database another schema, because a migration that has run may read ${names}, which ${paths.length > 1 ? 'are' : 'is'} new or newly tracked`,
    hint: 'Make sure that a new migration reads each such file, or has its change.',
  };
}
