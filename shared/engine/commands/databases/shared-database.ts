/** What other scopes have run on a database that they share with this one. */

import { commandEntryIn } from '../../../model/kinds/command.ts';
import type { CommandAttempt, CommandRecord } from '../../../model/ledger/command-entry.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import { type HistoryFinding, migrationsChanged } from '../../../model/ledger/migration-record.ts';
import { runScope } from '../../../model/run/run.ts';
import { type Holder, readClaim } from '../../../store/lease/claim.ts';
import { readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { scopeAddress } from '../../../table/keys.ts';
import { inBatches } from '../../../table/write.ts';
import { pairMigrations } from '../../migrations/history/pairs.ts';
import { pathOf } from '../../migrations/model/migration.ts';
import { isDefinite, unpackMigrations } from '../../migrations/model/record.ts';
import type { CommandContext } from '../records/context.ts';
import { hasSameVariables } from '../records/entry.ts';
import { readIntactLedger } from '../teardown/neighbours.ts';
import type { CurrentInputs } from './inputs.ts';
import { isNewDatabase } from './new-database.ts';

export interface SharedAttempt extends CommandAttempt {
  /** The name of its scope, such as `pr-7`. */
  readonly scope: string;
}

/** The lines of other scopes that own or use the database. */
export async function readOtherHolders(
  { ports, run }: CommandContext,
  identities: readonly Identity[],
): Promise<Holder[]> {
  const claims = await inBatches(identities, (identity) => readClaim(ports, identity));
  const holders = claims.flatMap((claim) => (claim ? [claim, ...(claim.users ?? [])] : []));
  return holders.filter(({ scope }) => scope !== runScope(run));
}

/** The command's successful attempts on the same database. */
export async function readSharedAttempts(job: CommandContext, current: CurrentInputs): Promise<SharedAttempt[]> {
  const [database, ...others] = current.databases.filter(({ isUsed }) => isUsed);
  // If the command uses several databases, the shared one may be only the source of a copy.
  if (!database || others.length > 0) return [];
  const holders = await readOtherHolders(job, database.entries);
  const found = await inBatches([...new Set(holders.map(({ scope }) => scope))], async (key) =>
    (await readAttemptsIn(job, current, key)).map((last) => ({ ...last, scope: scopeAddress(key).scope })),
  );
  return found
    .flat()
    .filter((last) => last.outcome === 'succeeded' && !isNewDatabase(current, last))
    .filter((last) => database.marks.some(({ name }) => name in last.resources));
}

/** Trusts only scopes of the same repository and environment. In another plan, matches by definition and variables, not by id. */
export async function readAttemptsIn(
  { ports, run, line }: CommandContext,
  { inputs, unknown }: CurrentInputs,
  key: string,
): Promise<NonNullable<CommandRecord['last']>[]> {
  const { repository, environment, scope } = scopeAddress(key);
  if (key === runScope({ ...run, scope }))
    return [commandEntryIn(await readLedgerLine(ports.table, key, line.spec.id))?.record.last ?? []].flat();
  if (repository !== run.repository.id || environment !== run.environment || unknown.length > 0) return [];
  return (await readIntactLedger(ports, key)).lines
    .flatMap((holder) => commandEntryIn(holder)?.record.last ?? [])
    .filter((last) => last.definition === inputs.definition && hasSameVariables(last, inputs));
}

/** The attempt to record here for a `once` command that another scope has run on the shared database. */
export function sharedSuccess({ inputs }: CurrentInputs, attempts: readonly SharedAttempt[]): CommandRecord['last'] {
  const same = attempts.find(({ definition }) => definition === inputs.definition);
  return same && { ...inputs, run: same.run, at: same.at, outputs: {}, outcome: 'succeeded' };
}

/** Only a warning, because the ledgers tell which version ran only if the jobs read the tool's table. */
export function sharedFinding(
  { line }: CommandContext,
  { inputs }: CurrentInputs,
  attempts: readonly SharedAttempt[],
): HistoryFinding | undefined {
  const own = inputs.migrations ? unpackMigrations(inputs.migrations).filter(isDefinite) : [];
  for (const { scope, migrations } of attempts) {
    const pairs = pairMigrations(own, migrations ? unpackMigrations(migrations).filter(isDefinite) : []);
    const [edited] = [...pairs].find(([now, ran]) => now.folder === ran.folder && now.digest !== ran.digest) ?? [];
    if (!edited) continue;
    const message = `Line ${line.spec.id} shares its database with ${scope}, which has run another version of ${pathOf(edited)}.`;
    const hint =
      'The migration tool may skip this version. Put the change in a new migration, or give this scope its own database.';
    return migrationsChanged('warn', message, hint);
  }
  return undefined;
}
