/** Warns before a `once` command runs on a database that may be seeded already. It still runs. */

import { advised } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import { commandEntryIn } from '../../../model/kinds/command.ts';
import type { CommandInputs, CommandRecord } from '../../../model/ledger/command-entry.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import { outputsIn } from '../../../plan/references.ts';
import { opOf } from '../../../runtime/line-call.ts';
import { holderLabels } from '../../../store/lease/uses.ts';
import { readLedger, readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { readLinesOfRound } from '../../../store/runs/run-store.ts';
import { recreateStep } from '../../inspect/values/recreate-advice.ts';
import type { CommandContext } from '../records/context.ts';
import { hasSameVariables, readRemovedCommands } from '../records/entry.ts';
import { findAdoptedPreview } from './adopted-preview.ts';
import { type CurrentInputs, definitionOf } from './inputs.ts';
import { type CommandDatabase, hasGainedDatabase, isKnownTo, isNewDatabase, isRenewedSince } from './new-database.ts';
import { relayDoubt } from './relayed-database.ts';
import { editedVariables } from './seed-edits.ts';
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

/**
 * If a new seed takes the id of a renamed one, the old seed would run twice and the new one never. The two lines can
 * run at the same time, so neither can safely take the other's record. They stop instead.
 */
export async function reusedIdProblem(
  job: CommandContext,
  current: CurrentInputs,
  last: CommandRecord['last'],
): Promise<Problem | undefined> {
  const { id } = job.line.spec;
  const [from, to] = last ? [id, await findNewId(job, current, last)] : [await findOldId(job, current), id];
  if (from === undefined || to === undefined || job.run.request.options.recreate?.includes(to)) return undefined;
  return {
    code: 'PLAN_INVALID',
    message: `Line ${to} has the seed that already ran as ${from}, and ${from} now names another seed. The old seed would run twice, and the new one never.`,
    ...advised(`Keep the \`id\` ${from} for the old seed, and give the new seed a new \`id\`.`, {
      ...recreateStep([to], job.run),
      when: `If ${to} should run anyway`,
    }),
  };
}

const hasSeeded = (current: CurrentInputs, last: NonNullable<CommandRecord['last']>): boolean =>
  last.outcome === 'succeeded' && !isNewDatabase(current, last) && !hasGainedDatabase(current, last);

async function readOtherSeeds({ ports, run, line }: CommandContext): Promise<(LineSpec & { definition: string })[]> {
  return (await readLinesOfRound(ports.table, run)).flatMap(({ spec }) => {
    if (spec.kind !== 'command' || spec.id === line.spec.id || spec.deferred !== undefined || !spec.params['once'])
      return [];
    const op = opOf(ports, spec);
    return op.command ? { ...spec, definition: definitionOf(op, spec.params, op.command.of(spec.params)) } : [];
  });
}

/** The seed that has never run, and has the command that this line ran. */
async function findNewId(
  job: CommandContext,
  current: CurrentInputs,
  last: NonNullable<CommandRecord['last']>,
): Promise<string | undefined> {
  if (last.definition === current.inputs.definition || !hasSeeded(current, last)) return undefined;
  const sourcesOf = ({ params }: LineSpec): string =>
    [...new Set(outputsIn(params).map(({ line }) => line))].sort().join();
  for (const other of await readOtherSeeds(job)) {
    if (other.definition !== last.definition || sourcesOf(other) !== sourcesOf(job.line.spec)) continue;
    if (!commandEntryIn(await readLedgerLine(job.ports.table, job.scope, other.id))) return other.id;
  }
  return undefined;
}

/** The seed that ran this line's command, and now has another command or other variables. */
async function findOldId(job: CommandContext, current: CurrentInputs): Promise<string | undefined> {
  const ran = new Map<string, CommandInputs>();
  for (const holder of await readLedger(job.ports.table, job.scope)) {
    const last = commandEntryIn(holder)?.record.last;
    const isSame = last?.definition === current.inputs.definition && last.run !== job.run.id;
    if (isSame && hasSeeded(current, last)) ran.set(holder.line, last);
  }
  const envOf = ({ params }: LineSpec): string => canonicalJson(params['env'] ?? {});
  return (ran.size === 0 ? [] : await readOtherSeeds(job)).find((other) => {
    const last = ran.get(other.id);
    if (!last) return false;
    if (other.definition !== last.definition) return editedVariables(job, current, last).length === 0;
    return hasSameVariables(last, current.inputs) && envOf(other) !== envOf(job.line.spec);
  })?.id;
}
