import { definedFields } from '../../../json/defined-fields.ts';
import { isWrite } from '../../../model/approval/effect.ts';
import type { EncryptedObjectRef } from '../../../model/iac/tool-work.ts';
import { commandSettingsOf } from '../../../model/kinds/command.ts';
import type { NewMigrations } from '../../../model/ledger/migration-record.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import { always, type Table } from '../../../ports/table.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { planDiffKey } from '../../../table/keys.ts';
import { write } from '../../../table/write.ts';
import { runTtl } from '../run-log.ts';

/** Stores the diffs of a plan's stacks and its new migrations under its digest. The lines' own results are replaced by the apply, and by any later plan of the run. */
export async function recordPlanDiffs(
  ports: Pick<Ports, 'table' | 'clock' | 'ids'>,
  digest: string,
  lines: readonly RunLine[],
): Promise<void> {
  const ttl = runTtl(ports.clock.now());
  for (const { spec, result } of lines) {
    const migrations = result?.effects?.some(isWrite) ? commandSettingsOf(spec)?.history?.added : undefined;
    const shown = definedFields({ diff: result?.record?.diff, migrations });
    if (shown.diff ?? migrations)
      await write(ports, planDiffKey(digest, spec.id), { put: { format: 1, ...shown, ttl } }, always);
  }
}

/** Undefined if it has expired, or the plan was made by a version that kept no diffs. */
export const readPlanDiff = async (
  table: Table,
  digest: string,
  line: string,
): Promise<EncryptedObjectRef | undefined> =>
  (await table.get(planDiffKey(digest, line)))?.['diff'] as EncryptedObjectRef | undefined;

/** Undefined if the line brings none, or as for {@link readPlanDiff}. */
export const readNewMigrations = async (
  table: Table,
  digest: string,
  line: string,
): Promise<NewMigrations | undefined> =>
  (await table.get(planDiffKey(digest, line)))?.['migrations'] as NewMigrations | undefined;
