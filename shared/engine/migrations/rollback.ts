/** What a migration's text says about whether a failure undoes it. A tool's settings can turn transactions off too. */
import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { type HistoryFinding, migrationsChanged } from '../../model/ledger/migration-record.ts';
import { pathOf } from './conflicts.ts';
import { contentOf, fileOf, type Migration } from './migration.ts';
import type { RecordedMigration } from './record.ts';

const withoutTransaction: readonly RegExp[] = [
  /\+goose no transaction|\btransaction["']? *: *false|\bnoTransaction\b|MigrationNoTx/i,
  /\batomic *= *False|\bautocommit_block\b|\bdisable_ddl_transaction!/,
  /\bindex concurrently\b|(?:^|[;"'`])[ \t]*commit *[;"'`]|\.commit\(/im,
];

/** dbmate commits each up block, and records the file with the first: https://github.com/amacneil/dbmate/issues/820 */
export const hasSeveralBlocks = (tree: SourceTree, one: Migration): boolean =>
  contentOf(tree, fileOf(one)).split(/^--\s*migrate:up\b/m).length > 2;

export function leavesTransaction(tree: SourceTree, one: Migration): boolean {
  const text = contentOf(tree, fileOf(one));
  return hasSeveralBlocks(tree, one) || withoutTransaction.some((form) => form.test(text));
}

/** Prisma records a failure, and then refuses to run on that database. Drizzle 1.0 has the same name beside a snapshot. */
export const recordsFailure = (tree: SourceTree, { folder, name = '' }: RecordedMigration): boolean =>
  name.endsWith('/migration.sql') && !tree.files.has(posix.join(folder, name, '../snapshot.json'));

/** Whether the file names one of these database objects. Django's files leave out the app that starts a table's name. */
export function namesAny(tree: SourceTree, one: Migration, objects: readonly string[]): boolean {
  const words = new Set(contentOf(tree, fileOf(one)).toLowerCase().split(/\W+/));
  const app = `${posix.basename(posix.dirname(one.folder))}_`;
  return objects.some((name) => [name, name.replace(app, '')].some((form) => words.has(form.toLowerCase())));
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
  const message = `Line ${line} may have half applied ${pathOf(repeated)} in an unsuccessful run, because that file does not run in one transaction. A repeat can skip the rest, run a part twice or keep an invalid index.`;
  const hint =
    'Check the database, and put anything missing in a new migration. `REINDEX INDEX CONCURRENTLY` repairs an invalid index.';
  return migrationsChanged('warn', message, hint);
}
