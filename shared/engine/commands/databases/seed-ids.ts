/**
 * If a new seed takes the id of a renamed one, the old seed would run twice and the new one never. The two lines can
 * run at the same time, so neither can safely take the other's record. They stop instead.
 */

import { advised } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import { commandEntryIn } from '../../../model/kinds/command.ts';
import type { CommandInputs, CommandRecord } from '../../../model/ledger/command-entry.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import { outputsIn } from '../../../plan/references.ts';
import { opOf } from '../../../runtime/line-call.ts';
import { readLedger, readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { readLinesOfRound } from '../../../store/runs/run-store.ts';
import { recreateStep } from '../../inspect/values/recreate-advice.ts';
import type { CommandContext } from '../records/context.ts';
import { hasSameVariables } from '../records/entry.ts';
import { type CurrentInputs, definitionOf } from './inputs.ts';
import { hasGainedDatabase, isNewDatabase } from './new-database.ts';
import { editedVariables } from './seed-edits.ts';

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
