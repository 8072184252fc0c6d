import { usageError } from '../../../shared/errors/error.ts';
import { configuredInstallation, wrongTargetError } from '../checkout/project/configured-installation.ts';
import type { Target } from '../model/input.ts';

/**
 * Refuses a local write to a repository that an installation manages, unless `--local` or `--sim` is set.
 * @returns the installation that `--local` bypasses.
 * @throws LockkeeperError USAGE, STACK_EXISTS
 */
export async function checkTarget(target: Target, cwd: string, access: 'read' | 'write'): Promise<string | undefined> {
  const { installation, local, sim } = target;
  if (installation !== undefined) rejectLocalFlags(target);
  if (installation !== undefined || access === 'read' || sim) return undefined;
  const named = await configuredInstallation(cwd);
  if (named !== undefined && !local) throw wrongTargetError(named, undefined);
  return named;
}

function rejectLocalFlags({ sim, local, stateDir, concurrency, memory }: Target): void {
  const [flag] = [
    ...(sim ? ['--sim'] : []),
    ...(local ? ['--local'] : []),
    ...(stateDir === '.lockkeeper' ? [] : ['--state-dir']),
    ...(concurrency === undefined ? [] : ['--concurrency']),
    ...(memory === undefined ? [] : ['--memory']),
  ];
  if (flag === undefined) return;
  const message = `${flag} applies to local runs and cannot be combined with --installation.`;
  throw usageError(message, 'Remove one of the two flags.');
}
