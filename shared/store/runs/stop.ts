import type { LineResult, Run } from '../../model/run/run.ts';
import { appliesPlan } from '../../model/run/run-kind.ts';
import { all, lacks, present } from '../../ports/condition.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { runKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';

/** A failed or blocked line stops an apply: running lines finish, then the run rolls back. */
const stopsTheRun = (run: Run, result: LineResult): boolean =>
  run.phase === 'applying' && appliesPlan(run.kind) && (result.status === 'failed' || result.status === 'blocked');

/** Idempotent, and repeated on redelivery in case a crash interrupted it. */
export async function stopIfFailed(ports: BasePorts, run: Run, line: string, result: LineResult): Promise<void> {
  if (run.stopping || !stopsTheRun(run, result)) return;
  const stopping = { cause: 'failed', round: run.round, ...(result.problem ? { problem: result.problem } : {}) };
  await write(ports, runKey(run.id), { set: { stopping } }, all(present, lacks('stopping')));
  ports.log.warn('line failed, stopping the run', { run: run.id, line, code: result.problem?.code });
}
