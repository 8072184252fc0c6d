/** The peak memory and time of a plan of many roots with the AWS provider, with and without `--memory`. */
import { join } from 'node:path';
import { atMost, type Row } from '../row.ts';
import { summarize, timeProcessTree, type Usage } from './process.ts';
import { awsRoot, awsVariables, hasAwsTools, rootNames } from './roots.ts';
import type { CliOptions } from './wall-time.ts';
import { commitFiles, lockkeeperIn, warmUp, withProject } from './workloads.ts';

const budget = ['--memory', '4GiB'];
const targets = { megabytes: 4_400, timePerRoot: 1.1 };

/** Only the fewer roots also run without a budget, where the many would not fit most machines. */
export async function memoryBudget({ checkout, runs = 1 }: CliOptions, [few, many] = [18, 60]): Promise<Row[]> {
  if (!hasAwsTools('the memory budget')) return [];
  await warmUp(checkout);
  const measured: Record<'unlimited' | 'few' | 'many', Usage[]> = { unlimited: [], few: [], many: [] };
  for (let run = 0; run < runs; run += 1) {
    measured.few.push(await plan(checkout, few, budget));
    measured.unlimited.push(await plan(checkout, few, []));
    measured.many.push(await plan(checkout, many, budget));
  }
  const unlimited = summarize(measured.unlimited);
  function rowsOf(roots: number, { seconds, megabytes }: Usage): Row[] {
    const columns = (limited: string, free: string): string[] => [
      `${budget.join(' ')}: ${limited}`,
      `${few} roots without it: ${free}`,
    ];
    const [perRoot, unlimitedPerRoot] = [seconds / roots, unlimited.seconds / few];
    return [
      atMost(`memory: ${roots} roots, peak`, targets.megabytes, {
        value: megabytes,
        unit: ' MB',
        sound: megabytes > 0,
        details: columns(`${megabytes.toFixed(0)} MB`, `${unlimited.megabytes.toFixed(0)} MB`),
      }),
      atMost(`memory: ${roots} roots, time per root`, targets.timePerRoot, {
        value: perRoot / unlimitedPerRoot,
        digits: 2,
        unit: ' ×',
        details: columns(`${perRoot.toFixed(2)} s`, `${unlimitedPerRoot.toFixed(2)} s`),
      }),
    ];
  }
  return [...rowsOf(few, summarize(measured.few)), ...rowsOf(many, summarize(measured.many))];
}

/** Plans new roots in a new repository, so that no earlier job has shown what a root needs. */
function plan(checkout: string, count: number, flags: readonly string[]): Promise<Usage> {
  const roots = rootNames(count);
  return withProject(0, (folder) => {
    const changes = roots.map((id) => ({ id, adapter: 'terraform', op: 'root', path: id }));
    commitFiles(folder, {
      'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview: { stacks: { env: awsVariables() } } } }),
      'release.plan.yaml': JSON.stringify({ version: 1, changes }),
      ...Object.fromEntries(roots.map((id) => [`${id}/main.tf`, awsRoot(join(folder, '.state', `${id}.tfstate`), 1)])),
    });
    return timeProcessTree([...lockkeeperIn(checkout), 'plan', ...flags], folder);
  });
}
