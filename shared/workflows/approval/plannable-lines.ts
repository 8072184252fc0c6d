import { emptyResult } from '../../engine/values/job-outcomes.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { kindPartOf } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { runLineCodec } from '../../model/run/lines/run-line-codec.ts';
import { continuesOnFailure, isLeftOut } from '../../model/run/on-failure.ts';
import type { Run } from '../../model/run/run.ts';
import { all, equal } from '../../ports/condition.ts';
import type { Ports } from '../../runtime/ports.ts';
import { inBatches } from '../../table/in-batches.ts';
import { lineKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';

/** Whether a plan with failed lines goes on with the others. */
export const goesOnWithout = (run: Run, lines: readonly RunLine[]): boolean =>
  continuesOnFailure(run) && !run.progress.stopping && lines.some(({ result }) => result && !isLeftOut(result));

/** Stores the results of lines that only the controller found to conflict, so that the apply leaves them out too. */
export async function saveBlockedLines(
  ports: Pick<Ports, 'table' | 'ids'>,
  planned: readonly RunLine[],
  checked: readonly RunLine[],
): Promise<void> {
  const blocked = checked.filter(({ result }, at) => result?.status !== planned[at]?.result?.status);
  await inBatches(blocked, ({ run, spec, round, phase, result: found }) => {
    const { problem, names } = found ?? {};
    // Without its changes, which may be too many for the item.
    const result = {
      ...emptyResult,
      status: 'blocked',
      ...definedFields({ problem, names }),
      ...kindPartOf(found ?? {}),
    } as const;
    const set = runLineCodec.encode({ result });
    return write(ports, lineKey(run, spec.id), { set }, all(equal('round', round), equal('phase', phase)));
  });
}
