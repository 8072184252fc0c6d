/** Finds the migration that failed. Order proves nothing, because a tool may run all its files in one transaction. */
import { contentOf, fileOf, type Migration, targetOf } from '../../../../shared/engine/migrations/model/migration.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import { printedNames } from './printed.ts';
import type { SeenError } from './report.ts';

interface Evidence extends Pick<SeenError, 'sqlstate' | 'frames' | 'statement'> {
  readonly output: string;
  /** The checkout's real path. */
  readonly source: string;
}

/** The paths among `pending` that the evidence points at. Several are candidates. */
export function locate(tree: SourceTree, pending: readonly Migration[], evidence: Evidence): string[] {
  const { sqlstate, frames = [], output, source } = evidence;
  const statement = evidence.statement?.trim().replaceAll('\r\n', '\n') ?? '';
  const paths = pending.map(fileOf);
  const called = onStack(tree, paths, frames, source);
  if (called) return [called];
  const names = printedNames(output, sqlstate, statement);
  const named = paths.filter((path) => names.some((name) => hasWords(path, name)));
  if (named.length > 0) return named;
  // A single word, such as the tool's own COMMIT, may also be in a file.
  const sql = Buffer.from(statement).toString('latin1');
  return /\s/.test(sql) ? paths.filter((path) => hasWords(contentOf(tree, path), sql)) : [];
}

/** The outermost of `paths`, because a migration can call a function of another. */
export const onStack = (
  tree: SourceTree,
  paths: readonly string[],
  frames: readonly string[],
  source: string,
): string | undefined =>
  frames.flatMap((frame) => paths.filter((path) => frame === `${source}/${targetOf(tree, path)}`))[0];

/** Whether `part` occurs in the text without continuing a word. */
export function hasWords(text: string, part: string): boolean {
  const isInsideWord = (at: number): boolean => at > 0 && /^\w\w$/.test(text.slice(at - 1, at + 1));
  for (let at = text.indexOf(part); at >= 0 && part !== ''; at = text.indexOf(part, at + 1))
    if (!isInsideWord(at) && !isInsideWord(at + part.length)) return true;
  return false;
}
