/** Warns before a `once` command first runs on a database that another line may have seeded. It may be a different seed, so it still runs. */

import type { Problem } from '../../errors/error.ts';
import { holderLabels } from '../../store/lease/uses.ts';
import { readRemovedCommands } from './entry.ts';
import type { CommandContext, CurrentInputs } from './inputs.ts';
import { isNewDatabase } from './new-database.ts';
import { readOtherHolders } from './shared-database.ts';

export const secondSeedWarning = async (job: CommandContext, current: CurrentInputs): Promise<Problem | undefined> =>
  (await afterRemovedSeed(job, current)) ?? onSharedDatabase(job, current);

const warningOf = ({ line }: CommandContext, why: string, hint: string): Problem => ({
  code: 'TOOL_WARNING',
  message: `Line ${line.spec.id} may seed its database a second time, because ${why}.`,
  hint,
});

async function afterRemovedSeed(job: CommandContext, current: CurrentInputs): Promise<Problem | undefined> {
  const removed = (await readRemovedCommands(job)).find(({ entry }) => {
    const { last } = entry.command;
    // Only lines with `once` or `migrations` record addresses.
    return last?.outcome === 'succeeded' && last.addresses && !last.migrations && !isNewDatabase(current, last);
  });
  const hint = 'To rename a seed without running it again, change its `id` and its command in separate pushes.';
  return removed && warningOf(job, `the removed line ${removed.holder.line} has seeded it`, hint);
}

async function onSharedDatabase(job: CommandContext, { databases }: CurrentInputs): Promise<Problem | undefined> {
  const hint = 'Keep the seed in one plan and environment, or make it safe to repeat.';
  for (const database of databases.filter(({ isUsed, isPlanned }) => isUsed && !isPlanned)) {
    // Before the first apply, only this note shows that the database is shared.
    const used = database.result?.notes?.['uses'];
    if (used !== undefined) return warningOf(job, `it uses ${used}`, hint);
    const holders = await readOtherHolders(job, database);
    if (holders.length > 0) return warningOf(job, `it shares it with ${holderLabels(holders, job.run)}`, hint);
  }
  return undefined;
}
