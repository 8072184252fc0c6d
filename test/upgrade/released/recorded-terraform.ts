import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns a `PATH` whose `terraform` accepts plans that the version `recorded` saved. It is the one on the given
 * `PATH`, which need only have the same plan format.
 */
export function acceptingPlansOf(recorded: string, PATH: string, folder: string): string {
  const output = (program: string, ...args: string[]): string =>
    execFileSync(program, args, { env: { PATH, CHECKPOINT_DISABLE: '1' }, encoding: 'utf8' }).trim();
  const terraform = output('sh', '-c', 'command -v terraform');
  const installed: string = JSON.parse(output(terraform, 'version', '-json')).terraform_version;
  const relabel = `'${process.execPath}' '${join(import.meta.dirname, 'relabel-plan.fixture.ts')}'`;
  const script = `#!/bin/sh
for last; do :; done
case $1 in apply | show) [ ! -f "$last" ] || ${relabel} "$last" ${recorded} ${installed} || exit;; esac
exec '${terraform}' "$@"
`;
  const bin = join(folder, 'relabelling');
  mkdirSync(bin);
  writeFileSync(join(bin, 'terraform'), script, { mode: 0o755 });
  return `${bin}:${PATH}`;
}
