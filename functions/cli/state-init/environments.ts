/** Which environments `state init` gives to the production role. */

import type { Problem } from '../../../shared/errors/error.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import { gitCodeHost } from '../../../shared/platform/git/code-host.ts';
import { ulids } from '../../../shared/platform/ids.ts';
import type { PostgresDatabase } from '../../../shared/platform/postgres/database.ts';
import type { Undivided } from '../../../shared/platform/postgres/roles/divide.ts';
import { hasLedger } from '../../../shared/platform/postgres/roles/other-side.ts';
import { postgresTable } from '../../../shared/platform/postgres/table.ts';
import { alwaysProtected, isProtected } from '../../../shared/policy/policy.ts';
import { always } from '../../../shared/ports/table.ts';
import { loadPolicy } from '../../../shared/store/repositories/load-policy.ts';
import {
  environmentSideKey,
  holdEnvironment,
  ledgerIsWithPreviews,
} from '../../../shared/store/sides/environment-side.ts';
import type { IsProtected } from '../../../shared/store/sides/sort-state.ts';
import { scopeAddress } from '../../../shared/table/keys.ts';
import { roleSides } from '../../../shared/table/side.ts';
import { write } from '../../../shared/table/write.ts';
import { confirmRepository, type Identified } from '../backends/local/identity/identify.ts';
import { recordNames } from '../backends/local/identity/records.ts';
import { movedWarnings } from '../backends/moved-state.ts';
import { resolveCheckout } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';

/** The repository in which the command runs, with its default branch's policy. */
export interface Project {
  readonly repository: string;
  readonly policy: Policy;
  readonly identified: Identified;
}

export async function readProject({ cwd, environment }: Context, database: PostgresDatabase): Promise<Project> {
  const { repository, folder } = await resolveCheckout(cwd, environment);
  const tables = (['single', 'production', 'preview'] as const).map((side) => postgresTable(database, side));
  const identified = await confirmRepository(tables, { cwd, environment });
  return {
    repository: identified.id,
    identified,
    policy: await loadPolicy({ codeHost: gitCodeHost(folder) }, repository),
  };
}

/** For another repository in the same database, its ledger says what was protected when it last ran. */
export function protectionIn({ items }: Undivided, { repository: own, policy }: Project): IsProtected {
  const recorded = new Set(
    items
      .filter(({ item }) => item.pk.startsWith('SCOPE#') && item['protected'] === true && !item['writes'])
      .map(({ item }) => scopeAddress(item.pk.slice('SCOPE#'.length)))
      .map(({ repository, environment }) => JSON.stringify([repository, environment])),
  );
  return (repository, environment) =>
    repository === own
      ? isProtected(policy, environment)
      : environment === alwaysProtected || recorded.has(JSON.stringify([repository, environment]));
}

/**
 * Records the repository on both sides. Gives production each protected environment, and takes back each one that is unprotected and empty.
 * @param force also if the preview role has a ledger for it.
 * @returns production's environments, and a warning for each that was left with the previews, or if the state has moved.
 */
export async function assignEnvironments(
  database: PostgresDatabase,
  { repository, policy, identified }: Project,
  force: boolean,
): Promise<{ readonly environments: string[]; readonly warnings: Problem[] }> {
  const production = { table: postgresTable(database, 'production'), ids: ulids(database.clock) };
  for (const side of identified.mayRecord ? roleSides : [])
    await recordNames({ ...production, table: postgresTable(database, side) }, repository, identified.names);
  const { query } = database;
  const stored = await query<{ pk: string }>(
    "SELECT pk FROM lockkeeper.items WHERE side = 'production' AND starts_with(pk, 'ENV#') AND sk = 'SIDE'",
  );
  const held = stored
    .map(({ pk }) => pk.split('#').map(decodeURIComponent))
    .flatMap(([, id, environment = '']) => (id === repository ? [environment] : []));
  const environments: string[] = [];
  const warnings = await movedWarnings(production.table, repository);
  for (const environment of new Set([alwaysProtected, ...Object.keys(policy.environments), ...held])) {
    const isHeld = held.includes(environment) || environment === alwaysProtected;
    if (!isProtected(policy, environment)) {
      if (isHeld && (await hasLedger(database, 'production', repository, environment))) environments.push(environment);
      else if (isHeld) await write(production, environmentSideKey(repository, environment), { delete: true }, always);
    } else if (isHeld || force || !(await hasLedger(database, 'preview', repository, environment))) {
      await holdEnvironment(production, repository, environment);
      environments.push(environment);
    } else warnings.push(ledgerIsWithPreviews(environment).problem);
  }
  return { environments, warnings };
}
