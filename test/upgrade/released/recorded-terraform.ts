import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/**
 * Shell commands for a wrapper of `terraform`, which make it accept a plan that the version `recorded` saved.
 * The installed version need only have the same plan format.
 */
export function acceptingPlansOf(recorded: string): string {
  const env = { PATH: process.env['PATH'], CHECKPOINT_DISABLE: '1' };
  const version = execFileSync('terraform', ['version', '-json'], { env, encoding: 'utf8' });
  const installed: string = JSON.parse(version).terraform_version;
  const relabel = `'${process.execPath}' '${join(import.meta.dirname, 'relabel-plan.fixture.ts')}'`;
  return `for last; do :; done
case $1 in apply | show) [ ! -f "$last" ] || ${relabel} "$last" ${recorded} ${installed} || exit;; esac`;
}
