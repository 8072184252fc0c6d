import { ledgerLineOf } from '../ledger/ledger-line.ts';
import { AnswerLost, type Item } from '../ports/table.ts';
import { type EndsJobs, endRecorded } from '../stacks/end-recorded.ts';
import { isOpen, type ToolRecord } from '../stacks/tool-record.ts';
import { all, atMost, present } from '../table/condition.ts';
import { inBatches } from '../table/in-batches.ts';
import { headKey, ledgerPrefix, scopePartition } from '../table/keys.ts';

/**
 * Raises the fence on the head and every ledger line, so late writes from earlier holders are rejected (P3), and stops other runs' tool jobs
 * (P9). Idempotent; never creates an item or changes its `version`.
 * @throws RetryLater while a tool job is still stopping.
 */
export async function sealScope(world: EndsJobs, scope: string, run: string, fence: number): Promise<void> {
  const { table } = world;
  const lines = await table.query(scopePartition(scope), ledgerPrefix);
  const head = await table.get(headKey(scope));
  // Use each item as of its fencing: no other run can change it afterwards.
  const sealed = await inBatches([...lines, ...(head ? [head] : [])], async (item) => ((item['fence'] as number) < fence ? raise(world, item, fence) : item));
  const atWork = sealed.filter((item) => item !== undefined && isOpenOfAnother(item['external'], run)) as Item[];
  await endRecorded(world, scope, fence, atWork.map(ledgerLineOf));
}

const isOpenOfAnother = (found: unknown, run: string): found is ToolRecord => {
  const record = found as ToolRecord | undefined;
  // mutation-point: tool-job.stop-on-takeover
  return isOpen(record) && record.run !== run;
};

/** Returns the item as it was before the write, or undefined if it already has a newer fence. */
async function raise({ table }: EndsJobs, item: Item, fence: number): Promise<Item | undefined> {
  const key = { pk: item.pk, sk: item.sk };
  const change = { set: { fence } };
  const when = all(present, atMost('fence', fence));
  const send = async (): Promise<Item | undefined> => {
    const answer = await table.write(key, change, when);
    return answer.applied ? (answer.before ?? table.get(key)) : undefined;
  };
  try {
    return await send();
  } catch (error) {
    if (!(error instanceof AnswerLost)) throw error;
    return send();
  }
}
