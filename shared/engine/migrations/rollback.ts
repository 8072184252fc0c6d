/** What a migration's text says about whether a failure undoes it. A tool's settings can turn transactions off too. */
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { type HistoryFinding, migrationsChanged } from '../../model/ledger/migration-record.ts';
import { pathOf } from './conflicts.ts';
import { contentOf, fileOf, type Migration } from './list.ts';
import type { RecordedMigration } from './record.ts';

const withoutTransaction: readonly RegExp[] = [
  /\+goose no transaction|\btransaction["']? *: *false|\bnoTransaction\b|MigrationNoTx/i,
  /\batomic *= *False|\bautocommit_block\b|\bdisable_ddl_transaction!/,
  /\bindex concurrently\b|(?:^|[;"'`])[ \t]*commit *[;"'`]|\.commit\(/im,
];

export function leavesTransaction(tree: SourceTree, one: Migration): boolean {
  const text = contentOf(tree, fileOf(one));
  return withoutTransaction.some((form) => form.test(text));
}

/** PostgreSQL does not undo `setval` when its transaction rolls back. */
export const setsSequence = (tree: SourceTree, one: Migration): boolean =>
  /\bsetval *\(/i.test(contentOf(tree, fileOf(one)));

/** A repeat can succeed by skipping what the failed run left. @param known each file with its version in the last run. */
export function warnOfHalfApplied(
  line: string,
  known: ReadonlyMap<Migration, RecordedMigration>,
  tree: SourceTree,
): HistoryFinding | undefined {
  const [repeated] = [...known].flatMap(([now, ran]) =>
    (ran.isUncertain || ran.doubt === 'unfinished') && ran.digest === now.digest && leavesTransaction(tree, now)
      ? now
      : [],
  );
  if (!repeated) return undefined;
  const message = `Line ${line} may have half applied ${pathOf(repeated)} in an unsuccessful run, because that file runs outside a transaction. \`IF NOT EXISTS\` keeps what it left, even an invalid index.`;
  const hint = 'Check the schema. `REINDEX INDEX CONCURRENTLY` repairs an invalid index.';
  return migrationsChanged('warn', message, hint);
}
