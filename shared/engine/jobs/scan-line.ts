import { RetryLater } from '../../errors/retry-later.ts';
import type { Run } from '../../model/run/run.ts';
import type { LineActivity, RunLine } from '../../model/run/run-line.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { all, equal, lacks } from '../../ports/condition.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { isLive, readLease } from '../../store/lease/lease.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { lineKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import type { LineJob } from '../values/job-outcomes.ts';
import { runPlanJob } from './plan-job.ts';

/**
 * Scans one line by planning it without a lease, so that scans never block runs. The lease and ledger line are read before and after. If the
 * lease was held at either point, or the fence or ledger version changed, the reads may be inconsistent and the findings are discarded.
 */
export const runScanJob: LineJob = async (ports, run, line, secrets) => {
  const before = await (line.spec.stack ? initialScopeActivity : readScopeActivity)(ports, run, line);
  return runPlanJob(ports, run, line, secrets, async () => {
    const after = await readScopeActivity(ports, run, line);
    return before.quiet && after.quiet && before.mark === after.mark;
  });
};

/** A stack scan spans several jobs, so the first one stores its observation in the run line. @throws RetryLater if another job stored one first. */
async function initialScopeActivity(ports: WorkerPorts, run: Run, line: RunLine): Promise<LineActivity> {
  if (line.quiet) return line.quiet;
  const now = await readScopeActivity(ports, run, line);
  const isFirst = all(equal('round', line.round), lacks('quiet'), lacks('result'));
  const noted = await write(ports, lineKey(run.id, line.spec.id), { set: { quiet: now } }, isFirst);
  if (!noted.won) throw new RetryLater(`line ${line.spec.id} is already being scanned`, 1);
  return now;
}

/** Returns whether the scope is idle, and a marker that changes with each lease grant or ledger write. Extends the lease by the allowed clock skew. */
async function readScopeActivity(ports: WorkerPorts, run: Run, { spec }: RunLine): Promise<LineActivity> {
  const scope = runScope(run);
  const lease = await readLease(ports, scope);
  const ledger = await readLedgerLine(ports.table, scope, spec.id);
  const live = isLive(lease, ports.clock.now() - 2 * ports.timing.skew);
  return { quiet: !live, mark: `${lease?.fence ?? 0} ${ledger?.version ?? 'none'}` };
}
