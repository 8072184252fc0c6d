/** The same Terraform roots through Lockkeeper and through `terragrunt run --all`. */
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { median } from '../median.ts';
import { atMost, type Row } from '../row.ts';
import { type Measure, timeProcess, type Usage, usageText, weighProcessTree } from './process.ts';
import { backendOf, hasTools, rootNames, terragruntVariables } from './roots.ts';
import type { CliOptions } from './wall-time.ts';
import { commitFiles, lockkeeperIn, withProject } from './workloads.ts';

type Side = 'Lockkeeper' | 'Terragrunt';

interface Workload {
  readonly roots: number;
  readonly line?: object;
  readonly steps: readonly Step[];
}

interface Step {
  /** A step without a row only prepares the next one. */
  readonly row?: { readonly name: string; readonly target: number };
  readonly command: 'apply' | 'plan';
  /** Adds a resource to the first root beforehand. */
  readonly edits?: true;
}

const perRoot = 10;
const resources = `resource "terraform_data" "x" {\n count = ${perRoot}\n input = count.index\n}\n`;

const everyday: readonly Step[] = [
  { command: 'apply', row: { name: 'first apply', target: 2 } },
  { command: 'apply', row: { name: 'unchanged apply', target: 1.3 } },
  { command: 'plan', row: { name: 'plan', target: 1.3 } },
];

const workloads: readonly Workload[] = [
  { roots: 20, steps: everyday },
  {
    roots: 100,
    line: { when_changed: true },
    steps: [
      { command: 'apply' },
      { command: 'apply', edits: true, row: { name: 'one root of 100 changed', target: 0.25 } },
    ],
  },
];

export async function againstTerragrunt({ checkout, runs = 3 }: CliOptions): Promise<Row[]> {
  if (!hasTools('the comparison with Terragrunt')) return [];
  const play = (side: Side, workload: Workload, measure: Measure): Promise<Usage[]> =>
    playSteps(side, workload, measure, checkout);
  // The first command may build the CLI.
  await play('Lockkeeper', { roots: 1, steps: everyday }, timeProcess);
  const rows: Row[] = [];
  for (const workload of workloads) {
    const timed: Record<Side, Usage[][]> = { Lockkeeper: [], Terragrunt: [] };
    for (let run = 0; run < runs; run += 1)
      for (const side of sides) timed[side].push(await play(side, workload, timeProcess));
    // Sampling a process tree slows it, so memory has a run of its own.
    const weighed = {
      Lockkeeper: await play('Lockkeeper', workload, weighProcessTree),
      Terragrunt: await play('Terragrunt', workload, weighProcessTree),
    };
    const usageOf = (side: Side, step: number): Usage => ({
      seconds: median(timed[side].map((run) => run[step]?.seconds ?? Number.NaN)),
      megabytes: weighed[side][step]?.megabytes ?? 0,
    });
    rows.push(...workload.steps.flatMap((step, index) => rowOf(step, (side) => usageOf(side, index))));
  }
  return rows;
}

const sides: readonly Side[] = ['Lockkeeper', 'Terragrunt'];

function rowOf({ row }: Step, usageOf: (side: Side) => Usage): Row[] {
  if (row === undefined) return [];
  const figure = {
    value: usageOf('Lockkeeper').seconds / usageOf('Terragrunt').seconds,
    digits: 2,
    unit: ' ×',
    details: sides.map((side) => `${side}: ${usageText(usageOf(side))}`),
  };
  return [atMost(`against Terragrunt: ${row.name}`, row.target, figure)];
}

/** Runs the steps in a new repository. @throws Error if a root's state lacks a resource afterwards. */
function playSteps(side: Side, workload: Workload, measure: Measure, checkout: string): Promise<Usage[]> {
  const roots = rootNames(workload.roots);
  const program = side === 'Lockkeeper' ? lockkeeperIn(checkout) : ['terragrunt', 'run', '--all'];
  return withProject(0, async (folder) => {
    const stateOf = (root: string): string => join(folder, '.state', `${root}.tfstate`);
    const changes = roots.map((id) => ({ id, adapter: 'terraform', op: 'root', path: id, ...workload.line }));
    commitFiles(folder, {
      '.gitignore': '.*\n',
      'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview: { stacks: {} } } }),
      'release.plan.yaml': JSON.stringify({ version: 1, changes }),
      ...Object.fromEntries(roots.map((root) => [`${root}/main.tf`, backendOf(stateOf(root)) + resources])),
      ...Object.fromEntries(side === 'Terragrunt' ? roots.map((root) => [`${root}/terragrunt.hcl`, '']) : []),
    });
    const usages: Usage[] = [];
    for (const { command, edits } of workload.steps) {
      if (edits) {
        appendFileSync(join(folder, 'r0/main.tf'), 'resource "terraform_data" "added" { count = 1 }\n');
        commitFiles(folder, {});
      }
      usages.push(await measure([...program, command], folder, terragruntVariables()));
    }
    const found = roots.flatMap((root) => readFileSync(stateOf(root), 'utf8').match(/"index_key"/g) ?? []).length;
    const expected = roots.length * perRoot + workload.steps.filter(({ edits }) => edits).length;
    if (found !== expected) throw new Error(`${side} left ${found} of ${expected} resources.`);
    return usages;
  });
}
