import { stackResult } from '../../iac/jobs/outcome-codec.ts';
import { pollJobResult, stopGraceFor, stopToolJob } from '../../iac/jobs/stop-job.ts';
import { readInput } from '../../iac/jobs/worker-mailbox.ts';
import { openJobOf } from '../../model/ledger/codec.ts';
import { isCancelled, type Run, runScope } from '../../model/run/run.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { ledgerKey } from '../../table/keys.ts';

/**
 * Whether the line's tool is still at work, found without the lease or the rest of the ledger line. A job that has not
 * begun is kept from beginning, and that of a cancelled run is stopped.
 */
export async function isToolRunning(ports: WorkerPorts, run: Run, line: string): Promise<boolean> {
  const { table, tools, objects, keys, clock, timing } = ports;
  const record = openJobOf(await table.get(ledgerKey(runScope(run), line)));
  if (!tools || !objects || record?.run !== run.id || clock.now() > record.deadline) return false;
  const jobs = { tools, objects, keys };
  if (record.job !== undefined && !isCancelled(run) && (await readInput(jobs, record)) === 'given')
    return (await pollJobResult(jobs, record, record.job, stackResult)) === undefined;
  return 'atWork' in (await stopToolJob(jobs, record, clock.now(), stopGraceFor(timing), stackResult));
}
