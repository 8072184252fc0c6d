import { LockkeeperError } from '../../../shared/errors/error.ts';
import { namedStack, stackExists } from '../checkout/configured-installation.ts';
import type { Target } from '../model/input.ts';

/**
 * Where a command may be at work. With `--stack` nothing of this machine is used; without it, a repository that names a stack is left
 * to that stack, unless `--local` says otherwise. The fake cloud is nobody's world: `--sim` may always.
 *
 * @returns the stack that is bypassed by `--local`, for the receipt. @throws LockkeeperError USAGE, STACK_EXISTS.
 */
export async function judgeWhere(target: Target, cwd: string, access: 'read' | 'write'): Promise<string | undefined> {
  const { stack, local, sim } = target;
  if (stack !== undefined) judgeFlags(target);
  if (stack !== undefined || access === 'read' || sim) return undefined;
  const named = await namedStack(cwd);
  if (named !== undefined && !local) throw stackExists(named, undefined);
  return named;
}

/** What a command through a stack cannot be told: all of it is about the stack of this machine. */
function judgeFlags({ sim, local, stateDir, concurrency }: Target): void {
  const [flag] = [
    ...(sim ? ['--sim'] : []),
    ...(local ? ['--local'] : []),
    ...(stateDir === '.lockkeeper' ? [] : ['--state-dir']),
    ...(concurrency === undefined ? [] : ['--concurrency']),
  ];
  if (flag === undefined) return;
  const message = `${flag} is about the stack of this machine, --stack about a deployed one.`;
  throw new LockkeeperError({ code: 'USAGE', message, hint: 'Leave one of the two out.' });
}
