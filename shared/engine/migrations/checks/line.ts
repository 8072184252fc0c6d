/** What the checks know about a line. */

import { type HistoryFinding, migrationsChanged } from '../../../model/ledger/migration-record.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { notSharedWith, pairMigrations } from '../history/pairs.ts';
import type { ParentHistory } from '../history/parent-changes.ts';
import { targetOf } from '../model/migration.ts';
import type { CheckedLine, MigrationTool, Notice } from '../model/tool.ts';

export interface LineFacts extends CheckedLine {
  readonly id: string;
  /** The folder in which its command runs. */
  readonly root: string;
  readonly command: CommandLine;
  readonly tools: readonly MigrationTool[];
}

export type LineCheck = (line: LineFacts) => Notice | undefined;

export const asFinding = (line: string, notice: Notice | undefined): HistoryFinding | undefined =>
  notice && migrationsChanged('warn', `Line ${line} ${notice.says}.`, notice.hint);

/** A preview's own files are all that its parent lacks. Any other scope has released those that it has run. */
export function factsOf(
  line: Omit<LineFacts, 'root' | 'known' | 'added' | 'own'>,
  parent: ParentHistory | undefined,
  isPreview: boolean,
): LineFacts {
  const { tree, command, current, ran } = line;
  const known = pairMigrations(current, ran);
  const released = isPreview ? ran.filter(({ isInherited }) => isInherited) : ran;
  return {
    ...line,
    root: targetOf(tree, command.path),
    known,
    added: current.filter((file) => !known.has(file)),
    own: notSharedWith(current, [released, parent?.atTip ?? []]),
  };
}
