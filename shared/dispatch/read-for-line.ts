import { usesToolJob } from '../model/run/lines/line-spec.ts';
import type { RunLine } from '../model/run/lines/run-line.ts';
import type { Table } from '../ports/table.ts';
import type { Ports } from '../runtime/ports.ts';
import { providerPauseKey } from '../runtime/provider-pause.ts';
import { readWithLease } from '../store/lease/read-with-lease.ts';
import { ledgerKey, runSecretsKey } from '../table/keys.ts';
import { readAhead } from '../table/read-ahead.ts';

/**
 * Reads ahead what a line job starts with. Call it after the claim, so that the ledger line shows every earlier attempt.
 * These reads need not follow that of the run: secrets are stored and the lease is granted before a phase's messages are sent, and a pause is
 * only advisory. Other jobs than a plain apply read the ledger themselves: a scan, for example, must read the lease first.
 */
export async function readForLine(
  ports: Pick<Ports, 'table' | 'clock'>,
  { run, scope, phase, spec, result }: RunLine,
): Promise<Table> {
  if (result) return ports.table;
  const secrets = runSecretsKey(run);
  if (scope === undefined || phase !== 'applying' || usesToolJob(spec) || spec.redeploy)
    return readAhead(ports, [secrets]);
  return readWithLease(ports, scope, run, [secrets, providerPauseKey(spec), ledgerKey(scope, spec.id)]);
}
