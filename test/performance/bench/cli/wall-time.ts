/** Wall time and peak memory of the CLI, measured as whole processes. */
import { spawnSync } from 'node:child_process';
import { atMost, type Row } from '../row.ts';
import { alternate, usageText } from './process.ts';
import { applyWithLockkeeper, applyWithTerraform, warmUp } from './workloads.ts';

export interface CliOptions {
  /** The checkout whose CLI is measured. */
  readonly checkout: string;
  /** Overrides the number of runs per measurement. */
  readonly runs?: number | undefined;
}

interface Comparison {
  readonly lines: number;
  readonly target: number;
  readonly defaultRuns: number;
}

const ratio = (what: string, target: number, value: number, ...details: string[]): Row =>
  atMost(what, target, { value, digits: 2, unit: ' ×', details });

export const fiveLines = (options: CliOptions): Promise<Row[]> =>
  againstTerraform(options, [{ lines: 5, target: 2.5, defaultRuns: 11 }]);

export const manyLines = (options: CliOptions): Promise<Row[]> =>
  againstTerraform(options, [
    { lines: 200, target: 1.3, defaultRuns: 5 },
    { lines: 1_000, target: 0.5, defaultRuns: 3 },
  ]);

async function againstTerraform({ checkout, runs }: CliOptions, comparisons: readonly Comparison[]): Promise<Row[]> {
  const { stdout, status } = spawnSync('terraform', ['version'], {
    encoding: 'utf8',
    env: { ...process.env, CHECKPOINT_DISABLE: '1' },
  });
  if (status !== 0) {
    process.stderr.write('Skipped the comparison with Terraform: install `terraform` on the PATH.\n');
    return [];
  }
  await warmUp(checkout);
  const rows: Row[] = [];
  for (const { lines, target, defaultRuns } of comparisons) {
    const [ours, theirs] = await alternate(
      runs ?? defaultRuns,
      () => applyWithLockkeeper(checkout, lines),
      () => applyWithTerraform(lines),
    );
    const details = [`Lockkeeper: ${usageText(ours)}`, `${stdout.split('\n')[0]}: ${usageText(theirs)}`];
    const what = `against Terraform: ${lines.toLocaleString('en-US')} lines`;
    rows.push(ratio(what, target, ours.seconds / theirs.seconds, ...details));
  }
  return rows;
}

export async function scale({ checkout, runs = 1 }: CliOptions): Promise<Row[]> {
  await warmUp(checkout);
  const [small, large] = await alternate(
    runs,
    () => applyWithLockkeeper(checkout, 1_000),
    () => applyWithLockkeeper(checkout, 10_000),
  );
  return [
    ratio(
      'scale: time per line',
      1.3,
      large.seconds / 10 / small.seconds,
      `10,000 lines: ${usageText(large)}`,
      `1,000 lines: ${usageText(small)}`,
    ),
    ...(large.megabytes > 0 ? [atMost('scale: peak memory', 512, { value: large.megabytes, unit: ' MB' })] : []),
  ];
}
