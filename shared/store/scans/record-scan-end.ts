import { scanOf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { present } from '../../ports/condition.ts';
import { scanKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { endedAttribute } from './schedule.ts';

/** Records the completion time for the overdue-scan alarm, regardless of the result. Does not use `version`, so it never conflicts with a schedule update. */
export async function recordScanEnd(writer: Writer, run: Run, at: string): Promise<void> {
  if (scanOf(run)?.by === 'push') return;
  await write(
    writer,
    scanKey(run.repository.id, run.environment),
    { set: { [endedAttribute(run.plan.name)]: at } },
    present,
  );
}
