import { execFile } from 'node:child_process';
import { constants, setPriority } from 'node:os';
import { promisify } from 'node:util';
import { largeYoungGeneration } from './young-generation.ts';

const root = new URL('../../', import.meta.url);

/**
 * Runs a simulation in a process of its own, and parses the JSON that it prints.
 * @param file relative to the repository root.
 * @param spare gives the process the lowest priority, and ends it at the signal.
 */
export async function runScript<Printed>(file: string, spare?: { readonly signal: AbortSignal }): Promise<Printed> {
  const args = [...largeYoungGeneration, '--disable-warning=ExperimentalWarning', file];
  const running = promisify(execFile)(process.execPath, args, { cwd: root, maxBuffer: 2 ** 26, ...spare });
  if (spare && running.child.pid !== undefined) setPriority(running.child.pid, constants.priority.PRIORITY_LOW);
  return JSON.parse((await running).stdout) as Printed;
}
