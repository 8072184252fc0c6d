import { together } from '../../async/together.ts';
import { isJobOpen, type ToolRecord } from '../../model/iac/tool-record.ts';
import { ledgerLineOf, openJobOf } from '../../model/ledger/codec.ts';
import { all, atMost, type Item, present, ResponseLost } from '../../ports/table.ts';
import { unlessDamaged } from '../../table/damaged.ts';
import { headKey, ledgerPrefix, lineOfKey, scopePartition } from '../../table/keys.ts';
import { bulkWrites, inBatches } from '../../table/write.ts';
import { type StopJobsPorts, stopRecordedJobs } from '../tool-jobs/stop-recorded-jobs.ts';

/**
 * Raises the fence on the head and every ledger line, so late writes from earlier holders are rejected (P3), and stops other runs' tool jobs
 * (P9). Idempotent; never creates an item or changes its `version`.
 * @throws RetryLater while a tool job is still stopping.
 */
export async function fenceScope(ports: StopJobsPorts, scope: string, run: string, fence: number): Promise<void> {
  const { table } = ports;
  // Both reads follow the grant. Neither depends on the other.
  const [lines, head] = await together([table.query(scopePartition(scope), ledgerPrefix), table.get(headKey(scope))]);
  // Use each item as of its fencing: no other run can change it afterwards.
  const fenced = await inBatches(
    [...lines, ...(head ? [head] : [])],
    async (item) => ((item['fence'] as number) < fence ? raiseFence(ports, item, fence) : item),
    bulkWrites,
  );
  const running = fenced.filter((item) => item !== undefined && isOtherRunsOpenJob(openJobOf(item), run)) as Item[];
  const readable = running.map(
    (item) =>
      unlessDamaged(() => ledgerLineOf(item)) ?? { line: lineOfKey(item, ledgerPrefix), external: openJobOf(item) },
  );
  await stopRecordedJobs(ports, scope, fence, readable);
}

const isOtherRunsOpenJob = (record: ToolRecord | undefined, run: string): boolean => {
  // mutation-point: tool-job.stop-on-takeover
  return isJobOpen(record) && record.run !== run;
};

/** Returns the item as it was before the write, or undefined if it already has a newer fence. */
async function raiseFence({ table }: StopJobsPorts, item: Item, fence: number): Promise<Item | undefined> {
  const key = { pk: item.pk, sk: item.sk };
  const change = { set: { fence } };
  const when = all(present, atMost('fence', fence));
  const send = async (): Promise<Item | undefined> => {
    const response = await table.write(key, change, when);
    return response.applied ? (response.before ?? table.get(key)) : undefined;
  };
  try {
    return await send();
  } catch (error) {
    if (!(error instanceof ResponseLost)) throw error;
    return send();
  }
}
