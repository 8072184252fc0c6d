/** Warns before a `once` command runs on a database that may be seeded already. It still runs. */

import type { Problem } from '../../../errors/error.ts';
import { commandEntryIn } from '../../../model/kinds/command.ts';
import type { CommandRecord } from '../../../model/ledger/command-entry.ts';
import { holderLabels } from '../../../store/lease/uses.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import type { CommandContext } from '../records/context.ts';
import { hasSameVariables, readRemovedCommands } from '../records/entry.ts';
import { findAdoptedPreview } from './adopted-preview.ts';
import type { CurrentInputs } from './inputs.ts';
import { type CommandDatabase, isKnownTo, isNewDatabase, isRenewedSince } from './new-database.ts';
import { relayDoubt } from './relayed-database.ts';
import { readAttemptsIn, readOtherHolders } from './shared-database.ts';

export async function secondSeedWarning(
  job: CommandContext,
  current: CurrentInputs,
  last: CommandRecord['last'],
): Promise<Problem | undefined> {
  const isUnseeded = !last || isNewDatabase(current, last);
  return afterOwnRun(job, current, last) ?? (isUnseeded ? afterOtherLines(job, current) : undefined);
}

function afterOwnRun(job: CommandContext, current: CurrentInputs, last: CommandRecord['last']): Problem | undefined {
  if (last?.outcome !== 'succeeded' || last.run === job.run.id) return undefined;
  const hint = 'Unless the seed is safe to repeat, check for duplicate rows.';
  if (!isNewDatabase(current, last)) return warningOf(job, 'it has run before', hint);
  const kept = current.databases.filter(
    (database) =>
      (database.isUsed || database.relay === 'proven') && isKnownTo(last, database) && !isRenewedSince(last, database),
  );
  if (kept[0] && current.databases.some((database) => isRenewedSince(last, database)))
    return warningOf(job, `it also uses ${kept[0].line}, which is not new`, hint);
  const message = current.inputs.addresses?.length ? undefined : relayDoubt(job, current.databases, last);
  return message ? { code: 'TOOL_WARNING', message, hint } : undefined;
}

const afterOtherLines = async (job: CommandContext, current: CurrentInputs): Promise<Problem | undefined> =>
  (await afterSameSeed(job, current)) ??
  (await afterRemovedSeed(job, current)) ??
  (await onSeededCopy(job, current)) ??
  (await onSharedDatabase(job, current)) ??
  onAdoptedPreview(job, current);

const warningOf = ({ line }: CommandContext, why: string, hint: string): Problem => ({
  code: 'TOOL_WARNING',
  message: `Line ${line.spec.id} may seed its database a second time, because ${why}.`,
  hint,
});

async function afterRemovedSeed(job: CommandContext, current: CurrentInputs): Promise<Problem | undefined> {
  const removed = (await readRemovedCommands(job)).find(({ entry }) => {
    const { last } = entry.record;
    // Only lines with `once` or `migrations` record addresses.
    return last?.outcome === 'succeeded' && last.addresses && !last.migrations && !isNewDatabase(current, last);
  });
  const hint = 'To rename a seed without running it again, change its `id` and its command in separate pushes.';
  return removed && warningOf(job, `the removed line ${removed.holder.line} has seeded it`, hint);
}

/** A seed is not recognized under a new id while another command has its old one. */
async function afterSameSeed(job: CommandContext, current: CurrentInputs): Promise<Problem | undefined> {
  const other = (await readLedger(job.ports.table, job.scope)).find((line) => {
    const last = commandEntryIn(line)?.record.last;
    if (last?.outcome !== 'succeeded' || last.definition !== current.inputs.definition) return false;
    return hasSameVariables(last, current.inputs) && !isNewDatabase(current, last);
  });
  const hint = 'A seed is known by its `id`. Keep the old `id` for this command, and give any new seed a new one.';
  return other && warningOf(job, `line ${other.line} has run the same command on it`, hint);
}

/** The ledgers do not tell whether the copy was made before or after the parent's seed. */
async function onSeededCopy(job: CommandContext, current: CurrentInputs): Promise<Problem | undefined> {
  const parents = current.databases.flatMap(({ isUsed, parent }) => (isUsed && parent) || []);
  const hint = 'Make the seed safe to repeat, for example with `ON CONFLICT DO NOTHING`.';
  for (const holder of await readOtherHolders(job, parents)) {
    const attempts = await readAttemptsIn(job, current, holder.scope);
    if (attempts.some(({ outcome }) => outcome === 'succeeded'))
      return warningOf(job, `${holderLabels([holder], job.run)} has seeded its parent`, hint);
  }
  return undefined;
}

/** A reset in this run removes what other scopes have seeded. */
const isReset = ({ result }: CommandDatabase): boolean =>
  (result?.changes ?? []).some(
    ({ kind, fields }) => kind === 'update' && fields.some(({ path }) => path === 'reset_on'),
  );

function onAdoptedPreview(job: CommandContext, { databases }: CurrentInputs): Problem | undefined {
  const adopted = findAdoptedPreview(job.run, databases);
  const hint = 'Apply a preview from one state only, or make the seed safe to repeat.';
  return adopted && warningOf(job, `${adopted.label} already existed`, hint);
}

async function onSharedDatabase(job: CommandContext, { databases }: CurrentInputs): Promise<Problem | undefined> {
  const hint = 'Keep the seed in one plan and environment, or make it safe to repeat.';
  for (const database of databases.filter(
    (candidate) => candidate.isUsed && !candidate.isPlanned && !isReset(candidate),
  )) {
    // Before the first apply, only this note shows that the database is shared.
    const used = database.result?.notes?.['uses'];
    if (used !== undefined) return warningOf(job, `it uses ${used}`, hint);
    const holders = await readOtherHolders(job, database.entries);
    if (holders.length > 0) return warningOf(job, `it shares it with ${holderLabels(holders, job.run)}`, hint);
  }
  return undefined;
}
