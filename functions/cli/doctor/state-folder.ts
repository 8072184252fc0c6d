/** Checks a local state folder. Changes nothing, so a folder that needs a migration is not opened. */

import { relative } from 'node:path';
import type { Table } from '../../../shared/ports/table.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { listScopes } from '../../../shared/store/keys/key-use.ts';
import { assertNotMoved } from '../../../shared/store/moves/move-mark.ts';
import { damagedRuns } from '../../../shared/store/runs/latest-runs.ts';
import type { Backend } from '../backends/backend.ts';
import { hasState, isMigrated } from '../backends/local/migration/migrate.ts';
import { findStateFolder } from '../backends/local/state/state-folder.ts';
import { readKeys } from '../backends/local/workers/key-file.ts';
import type { Target } from '../model/input.ts';
import { type Finding, failed, passed, warning } from './report.ts';
import { checkScopeKeys } from './scope-keys.ts';

const check = 'state folder';

/** Whether the folder still has the files of the first version. */
export function isFirstFolder({ stateDir, sim }: Target, cwd: string): boolean {
  const folder = findStateFolder(cwd, stateDir, sim);
  return folder !== undefined && hasState(folder) && !isMigrated(folder);
}

export async function checkStateFolder(target: Target, cwd: string, backend: Backend): Promise<Finding[]> {
  try {
    const folder = findStateFolder(cwd, target.stateDir, target.sim);
    if (folder === undefined || !hasState(folder)) return [passed(check, 'none yet; the first run creates it')];
    const name = relative(cwd, folder) || '.';
    if (!isMigrated(folder))
      return [warning(check, `${name} is from an early version`, 'Copy it first. The next command migrates it.')];
    return await backend.read(async ({ store, repository }) => {
      await assertNotMoved(store.table, repository.id);
      const scopes = await listScopes(store.table, [repository.id]);
      const damaged = await damagedRuns(store, repository.id);
      return [
        passed(check, `${name} has ${count(scopes.length, 'scope')} of this repository`),
        ...(scopes.length > 0 ? await checkKeys(folder, store.table, repository.id) : []),
        ...(damaged.length > 0
          ? [warning('runs', `${count(damaged.length, 'run')} cannot be read`, { verb: 'list-runs', to: 'see which' })]
          : []),
      ];
    });
  } catch (error) {
    return [failed(check, error)];
  }
}

async function checkKeys(folder: string, table: Table, repository: string): Promise<Finding[]> {
  try {
    const found = await checkScopeKeys(table, repository, readKeys(folder), 'secrets.json');
    return found.length > 0 ? found : [passed('state key', 'the keys fit the state')];
  } catch (error) {
    return [failed('state key', error)];
  }
}
