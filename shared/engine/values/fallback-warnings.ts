import { LockkeeperError, type Problem } from '../../errors/error.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import { resolveParams } from '../../plan/resolve.ts';
import { mainScope } from '../../plan/scope.ts';
import { readOnlyGuard } from '../../runtime/deadline.ts';
import { bindLineOp, opOf } from '../../runtime/line-call.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import type { RunSecrets } from './run-secrets.ts';

/**
 * For a line that is skipped after a failure: the variables for which its preview keeps the value that all previews share.
 * Empty if the provider cannot be read, because the run already has a failure to report.
 */
export async function warningsOfSkipped(
  ports: WorkerPorts,
  run: Run,
  line: RunLine,
  secrets: RunSecrets,
): Promise<Problem[]> {
  if (run.scope === mainScope || !opOf(ports, line.spec).hasFallbacks) return [];
  const params = resolveParams(line.spec.params, {
    output: () => ({ value: undefined, sensitive: false }),
    secret: (address) => secrets.references[address],
  });
  try {
    const { op, call } = await bindLineOp(ports, run, line, secrets, readOnlyGuard);
    const { warnings = [] } = await op.read(params, call);
    return warnings.filter(({ code }) => code === 'VALUE_SHARED');
  } catch (error) {
    if (error instanceof LockkeeperError) return [];
    throw error;
  }
}
