import { maxSourceBytes, sourceTooLarge } from '../../iac/checkout/source-size.ts';
import type { Git } from './git.ts';

export interface IndexEntry {
  readonly path: string;
  /** `100644`, `100755`, `120000` for a link, `160000` for a submodule. */
  readonly mode: string;
  readonly id: string;
  /** Marked skip-worktree, as everything outside a sparse checkout is. */
  readonly skipped: boolean;
}

/** The NUL-separated records that a git command prints. */
export async function records(git: Git, ...args: string[]): Promise<string[]> {
  const { bytes } = await git.runLarge(maxSourceBytes, sourceTooLarge, ...args);
  return bytes.toString('utf8').split('\0').slice(0, -1);
}

/** The index, one entry per path. Lockkeeper's own state holds keys, so it is left out even if it was committed. */
export async function indexEntries(git: Git): Promise<IndexEntry[]> {
  const entries = new Map<string, IndexEntry>();
  for (const record of await records(git, 'ls-files', '-z', '--stage', '-t')) {
    const [tag, mode = '', id = ''] = record.split(' ', 3);
    const path = record.slice(record.indexOf('\t') + 1);
    if (!path.split('/').includes('.lockkeeper')) entries.set(path, { path, mode, id, skipped: tag === 'S' });
  }
  return [...entries.values()];
}

export const isSubmodule = ({ mode }: IndexEntry): boolean => mode === '160000';
