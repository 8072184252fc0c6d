import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const root = new URL('../../', import.meta.url);

/**
 * Runs a simulation in a process of its own, and parses the JSON that it prints.
 * @param file relative to the repository root.
 */
export async function runScript<Printed>(file: string): Promise<Printed> {
  const args = ['--disable-warning=ExperimentalWarning', file];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: root, maxBuffer: 2 ** 26 });
  return JSON.parse(stdout) as Printed;
}
