/** Follows the migrations that come with installed packages. The commit has no file of theirs, so a new version stands for them. */

import { digestFiles, foldersUp, type SourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandRecord } from '../../../model/ledger/command-entry.ts';
import { filesIn, type LoggedRun, type SchemaLog } from '../../../model/schema/log.ts';
import { filesMatching } from '../model/source-text.ts';
import type { MigrationTool } from '../model/tool.ts';

/** Digests of a line's requirements and lock files. `before` is that of its last run, if that succeeded and stored one. */
export interface PackageChange {
  readonly before: string | undefined;
  readonly now: string;
}

/** Undefined if the line's tools run only the repository's migrations. */
export function digestPackages(tree: SourceTree, root: string, tools: readonly MigrationTool[]): string | undefined {
  const patterns = tools.flatMap(({ packageFiles = [] }) => packageFiles);
  const paths = foldersUp(root).flatMap((folder) => filesMatching(tree, folder, patterns));
  return paths.length === 0 ? undefined : digestFiles(tree, paths).slice(0, 10);
}

type Attempt = Pick<NonNullable<CommandRecord['last']>, 'migrations' | 'outcome'>;

/** Undefined if the line's last run on this database succeeded with these packages, or its tool has none. */
export function packageChange(now: string | undefined, earlier: Attempt | undefined): PackageChange | undefined {
  const before = earlier?.outcome === 'succeeded' ? earlier.migrations?.packages : undefined;
  return now === undefined || now === before ? undefined : { before, now };
}

interface PackageCoverage {
  /** The runs that had new packages and no new file, since the other database had the packages of `before`. */
  readonly runs: readonly LoggedRun[];
  readonly isCovered: boolean;
}

export function findPackageRuns(log: SchemaLog, { before, now }: PackageChange): PackageCoverage {
  const since = log.slice(log.findLastIndex(({ packages }) => before !== undefined && packages === before) + 1);
  const hasRunNow = since.some(({ packages, failed }) => packages === now && !failed);
  return {
    runs: since.filter((entry) => filesIn(entry).length === 0),
    isCovered: hasRunNow && since.every(({ schema }) => schema.is === 'read'),
  };
}
