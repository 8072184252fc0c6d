import type { EncryptedObjectRef } from '../../../model/iac/tool-work.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import { always, type Table } from '../../../ports/table.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { planDiffKey } from '../../../table/keys.ts';
import { write } from '../../../table/write.ts';
import { runTtl } from '../run-log.ts';

/** Stores the diffs of a plan's stacks under its digest. The lines' own results are replaced by the apply, and by any later plan of the run. */
export async function recordPlanDiffs(
  ports: Pick<Ports, 'table' | 'clock' | 'ids'>,
  digest: string,
  lines: readonly RunLine[],
): Promise<void> {
  const ttl = runTtl(ports.clock.now());
  for (const { spec, result } of lines) {
    const diff = result?.record?.diff;
    if (diff) await write(ports, planDiffKey(digest, spec.id), { put: { format: 1, diff, ttl } }, always);
  }
}

/** Undefined if it has expired, or the plan was made by a version that kept no diffs. */
export const readPlanDiff = async (
  table: Table,
  digest: string,
  line: string,
): Promise<EncryptedObjectRef | undefined> =>
  (await table.get(planDiffKey(digest, line)))?.['diff'] as EncryptedObjectRef | undefined;
