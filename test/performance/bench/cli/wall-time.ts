/** Wall time and peak memory of the CLI, measured as whole processes. */
import { spawnSync } from 'node:child_process';
import { atMost, type Row, withoutBudget } from '../row.ts';
import { latencyMs } from './neon-stub.ts';
import { alternate, timeProcess, type Usage, usageText } from './process.ts';
import { applyWithLockkeeper, applyWithTerraform, lockkeeperIn, withProject } from './workloads.ts';

export interface CliOptions {
  /** The checkout whose CLI is measured. */
  readonly checkout: string;
  /** Overrides the number of runs per measurement. */
  readonly runs?: number | undefined;
}

const comparisons = [
  { lines: 5, target: 3, defaultRuns: 5 },
  { lines: 200, target: 1.3, defaultRuns: 5 },
  { lines: 1_000, target: 0.5, defaultRuns: 3 },
  { lines: 200, otherRequestsMs: latencyMs, defaultRuns: 3 },
];
const startUpTargets = { '--version': 4, '--help': 4, validate: 8 };

const milliseconds = ({ seconds }: Usage): string => `${(seconds * 1000).toFixed(0)} ms`;

function ratio(what: string, target: number | undefined, value: number, ...details: string[]): Row {
  const measured = { value, digits: 2, unit: ' ×', details };
  return target === undefined ? withoutBudget(what, measured) : atMost(what, target, measured);
}

/** The first command after a change builds the CLI and fills its compile cache. */
const warmUp = (checkout: string): Promise<Usage> => applyWithLockkeeper(checkout, 1);

export async function againstTerraform({ checkout, runs }: CliOptions): Promise<Row[]> {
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
  for (const { lines, target, otherRequestsMs, defaultRuns } of comparisons) {
    const [ours, theirs] = await alternate(
      runs ?? defaultRuns,
      () => applyWithLockkeeper(checkout, lines, { otherRequestsMs }),
      () => applyWithTerraform(lines),
    );
    const details = [`Lockkeeper: ${usageText(ours)}`, `${stdout.split('\n')[0]}: ${usageText(theirs)}`];
    const what = `against Terraform: ${lines.toLocaleString('en-US')} lines${otherRequestsMs ? ', every request delayed' : ''}`;
    rows.push(ratio(what, target, ours.seconds / theirs.seconds, ...details));
  }
  return rows;
}

export async function startUp({ checkout, runs = 11 }: CliOptions): Promise<Row[]> {
  await warmUp(checkout);
  return withProject(5, async (folder) => {
    const rows: Row[] = [];
    for (const [command, target] of Object.entries(startUpTargets)) {
      const [ours, empty] = await alternate(
        runs,
        () => timeProcess([...lockkeeperIn(checkout), command], folder),
        () => timeProcess([process.execPath, '-e', ''], folder),
      );
      rows.push(
        ratio(
          `start-up: ${command}`,
          target,
          ours.seconds / empty.seconds,
          `Lockkeeper: ${milliseconds(ours)}`,
          `Empty Node.js: ${milliseconds(empty)}`,
        ),
      );
    }
    return rows;
  });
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
