import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

const npmArguments = [
  'ci',
  '--omit=dev',
  '--omit=optional',
  '--ignore-scripts',
  '--prefer-offline',
  '--loglevel=error',
  '--no-update-notifier',
];

/** Installs the locked production packages into the action's own folder, once per job. Returns the reason if that fails. */
export function installDependencies(root: string): string | undefined {
  // npm writes this file last, so an interrupted install is repeated.
  if (existsSync(join(root, 'node_modules', '.package-lock.json'))) return undefined;
  const options = { cwd: root, stdio: 'inherit' } as const;
  // The job's npm may be old or missing. The runner's Node.js includes one, except on Windows and Alpine.
  const bundled = join(dirname(process.execPath), '..', 'lib', 'node_modules', 'npm', 'bin', 'npm-cli.js');
  const { status, signal, error } = existsSync(bundled)
    ? spawnSync(process.execPath, [bundled, ...npmArguments], options)
    : spawnSync(`npm ${npmArguments.join(' ')}`, { ...options, shell: true });
  return status === 0 ? undefined : (error?.message ?? `npm ci exited with ${status ?? signal}`);
}
