/** What a migration's text says about whether a failure undoes it. A tool's settings can turn transactions off too. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { type Migration, textOf } from '../model/migration.ts';
import type { RecordedMigration } from '../model/record.ts';
import { anyTool, fromTools } from '../tools/registry.ts';

const endsTransaction = /\bindex concurrently\b|(?:^|[;"'`])[ \t]*commit *[;"'`]|\.commit\(/im;

/** Whether the tool commits the file in parts, and records it with the first. */
export function isCommittedInParts(tree: SourceTree, file: Migration): boolean {
  const text = textOf(tree, file);
  return anyTool(({ transactions }) => transactions?.isSplit?.(text));
}

export function leavesTransaction(tree: SourceTree, file: Migration): boolean {
  const text = textOf(tree, file);
  return (
    endsTransaction.test(text) ||
    anyTool(({ transactions }) => transactions?.off?.test(text) || transactions?.isSplit?.(text))
  );
}

/** Whether the tool records the file's failure, and then refuses to run on that database. */
export const recordsFailure = (tree: SourceTree, file: RecordedMigration): boolean =>
  anyTool(({ transactions }) => transactions?.recordsFailure?.(tree, file));

/** Whether the file names one of these database objects. */
export function namesAny(tree: SourceTree, file: Migration, objects: readonly string[]): boolean {
  const words = new Set(textOf(tree, file).toLowerCase().split(/\W+/));
  const prefixes = ['', ...fromTools(({ transactions }) => transactions?.tablePrefix?.(file))];
  return objects.some((name) => prefixes.some((prefix) => words.has(name.replace(prefix, '').toLowerCase())));
}

/** PostgreSQL does not undo `setval` when its transaction rolls back. */
export const setsSequence = (tree: SourceTree, file: Migration): boolean => /\bsetval *\(/i.test(textOf(tree, file));
