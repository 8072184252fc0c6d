/** Runs the checks of a line's files and command. They warn although the history is in order. */

import type { Problem } from '../../../errors/error.ts';
import { type HistoryFinding, joinFindings } from '../../../model/ledger/migration-record.ts';
import { pairMigrations } from '../history/pairs.ts';
import type { RecordedMigration } from '../model/record.ts';
import type { Notice } from '../model/tool.ts';
import { firstAnswer, fromTools } from '../tools/registry.ts';
import { recordsOnly, resetWarning } from './command.ts';
import { asFinding, type LineCheck, type LineFacts } from './line.ts';
import { misnamedFile, nestedFile, undeclaredSibling, unnumberedFile } from './misplaced.ts';
import { unclearOrder } from './order.ts';
import { emptyUpSection, halfApplied, reusedVersion, staleReader } from './skipped.ts';

const forAnyTool: readonly LineCheck[] = [
  undeclaredSibling,
  nestedFile,
  (line) => misnamedFile(line) ?? unnumberedFile(line),
  unclearOrder,
  recordsOnly,
];

/** These are no findings, because a file that is left out on purpose must not keep `allow` rules from approving. */
export function lintLine(line: LineFacts): Problem[] {
  const checks = [...fromTools(({ checks }) => checks?.lint, line.tools), ...forAnyTool];
  const warnings = checks.map((check) => asFinding(line.id, check(line))?.problem);
  return [...warnings, resetWarning(line.id, line.commands)].flatMap((warning) => warning ?? []);
}

/** The changes that the line's tool may skip. @param atFork the files that a new copy of the parent has run. */
export function findSkipped(
  line: LineFacts,
  atFork: readonly RecordedMigration[] | undefined,
): Record<'onSameDatabase' | 'onNewDatabase', HistoryFinding | undefined> {
  const { id, tools, current } = line;
  const here =
    firstAnswer(({ checks }) => checks?.skippedHere?.(line), tools) ?? reusedVersion(line) ?? halfApplied(line);
  const anywhere = firstAnswer(({ checks }) => checks?.skippedAnywhere?.(line), tools) ?? emptyUpSection(line);
  const onCopy = atFork && staleReader({ ...line, ran: atFork, known: pairMigrations(current, atFork) });
  const joined = (...notices: (Notice | undefined)[]): HistoryFinding | undefined =>
    notices.map((notice) => asFinding(id, notice)).reduce(joinFindings);
  return { onSameDatabase: joined(here, staleReader(line), anywhere), onNewDatabase: joined(onCopy, anywhere) };
}
