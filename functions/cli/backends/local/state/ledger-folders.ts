/** Tells the state folders of one repository apart. Up to 0.3.0, each project folder and each worktree got its own. */

import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { orUndefined } from '../../../../../shared/errors/error.ts';
import { openDatabase } from '../../../../../shared/platform/sqlite/database.ts';
import { sqliteTable } from '../../../../../shared/platform/sqlite/table.ts';
import { listEveryHead } from '../../../../../shared/store/ledger/head.ts';
import { localRepository } from '../../../checkout/git/repository.ts';
import { realPath, worktreesOf } from '../../../checkout/git/worktrees.ts';
import { repositoryRoot } from '../../../checkout/project/project-folder.ts';
import { cloneVariable } from '../../../checkout/release.ts';
import type { Context } from '../../../model/context.ts';
import { databaseFile, hasState } from '../migration/migrate.ts';

/**
 * Whether the folder has a receipt, as opposed to only the runs of `plan` or a first request. A ledger that cannot be
 * read here counts as one that has, so that it is never passed over.
 */
export async function hasReceipts(folder: string, repository?: string): Promise<boolean> {
  if (!hasState(folder)) return false;
  const database = existsSync(databaseFile(folder)) && orUndefined(() => openDatabase(databaseFile(folder)));
  if (!database) return true;
  try {
    const all = database.sql<{ id: string }>('SELECT DISTINCT repo_pk AS id FROM items WHERE repo_pk IS NOT NULL');
    for (const id of repository === undefined ? all.map((row) => row.id) : [repository])
      if ((await listEveryHead(sqliteTable(database), id)).some((head) => head['receipt'] !== undefined)) return true;
    return false;
  } catch {
    return true;
  } finally {
    database.close();
  }
}

/** The worktree that a state folder is in, and the project folder that it is in, relative to that worktree. */
export function placeOfState(root: string, folder: string): { worktree: string; project: string } | undefined {
  const above = dirname(realPath(folder));
  const worktree = worktreesOf(root).find((one) => one === above || one === repositoryRoot(above));
  return worktree === undefined ? undefined : { worktree, project: relative(worktree, above) };
}

/**
 * A repository without a remote is identified by its path. These variables give it that of the worktree whose ledger it
 * uses, unless that ledger already knows it by its own.
 */
export async function identityVariables(cwd: string, stateDir: string, sim = false): Promise<Context['environment']> {
  const [root, folder] = [realPath(repositoryRoot(cwd)), resolve(cwd, stateDir)];
  const { worktree = root } = placeOfState(root, folder) ?? {};
  const isOwn = worktree === root || (await hasReceipts(join(folder, sim ? 'sim' : ''), localRepository({ root }).id));
  return isOwn ? {} : { [cloneVariable]: worktree };
}
