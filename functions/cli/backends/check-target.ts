import { LockkeeperError } from '../../../shared/errors/error.ts';
import { namedStack, stackExists } from '../checkout/configured-installation.ts';
import type { Target } from '../model/input.ts';

/**
 * Refuses a local write to a repository that an installation manages, unless `--local` or `--sim` is set.
 * @returns the installation that `--local` bypasses.
 * @throws LockkeeperError USAGE, STACK_EXISTS
 */
export async function judgeWhere(target: Target, cwd: string, access: 'read' | 'write'): Promise<string | undefined> {
  const { stack, local, sim } = target;
  if (stack !== undefined) judgeFlags(target);
  if (stack !== undefined || access === 'read' || sim) return undefined;
  const named = await namedStack(cwd);
  if (named !== undefined && !local) throw stackExists(named, undefined);
  return named;
}

function judgeFlags({ sim, local, stateDir, concurrency }: Target): void {
  const [flag] = [
    ...(sim ? ['--sim'] : []),
    ...(local ? ['--local'] : []),
    ...(stateDir === '.lockkeeper' ? [] : ['--state-dir']),
    ...(concurrency === undefined ? [] : ['--concurrency']),
  ];
  if (flag === undefined) return;
  const message = `${flag} applies to local runs and cannot be combined with --stack.`;
  throw new LockkeeperError({ code: 'USAGE', message, hint: 'Remove one of the two flags.' });
}
