/** The same Terraform roots through Lockkeeper and through `terragrunt run --all`. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { median } from '../median.ts';
import { atMost, type Row, withoutBudget } from '../row.ts';
import { type Measure, timeProcess, type Usage, usageText, weighProcessTree } from './process.ts';
import type { CliOptions } from './wall-time.ts';
import { commitFiles, lockkeeperIn, withProject } from './workloads.ts';

type Side = 'Lockkeeper' | 'Terragrunt';

interface Workload {
  readonly roots: number;
  /** The resources of each root. `@` stands for a path that is unique to the root. */
  readonly resources: string;
  readonly line?: object;
  readonly steps: readonly Step[];
}

interface Step {
  /** A step without a name only prepares the next one. */
  readonly name?: string;
  readonly command: 'apply' | 'plan';
  /** Adds a resource to the first root beforehand. */
  readonly edits?: true;
  readonly target?: number;
}

const perRoot = 10;
const builtIn = `resource "terraform_data" "x" {\n count = ${perRoot}\n input = count.index\n}\n`;
const withProvider = `resource "local_file" "x" {\n count = ${perRoot}\n filename = "@/\${count.index}"\n content = "x"\n}\n`;

const everyday: readonly Step[] = [
  { name: 'first apply', command: 'apply', target: 2 },
  { name: 'unchanged apply', command: 'apply', target: 1.3 },
  { name: 'plan', command: 'plan', target: 1.3 },
];

const oneOfMany: Workload = {
  roots: 100,
  resources: builtIn,
  line: { when_changed: true },
  steps: [{ command: 'apply' }, { name: 'one root of 100 changed', command: 'apply', edits: true, target: 0.25 }],
};

const providerSteps = everyday.map(({ name, command }) => ({ name: `${name}, with a provider`, command }));

export async function againstTerragrunt({ checkout, runs = 3 }: CliOptions): Promise<Row[]> {
  const mirror = process.env['PROVIDER_MIRROR'];
  if (!mirror || ['terraform', 'terragrunt'].some((tool) => pathOf(tool) === '')) {
    process.stderr.write(
      'Skipped the comparison with Terragrunt: it needs the tools and PROVIDER_MIRROR of .ci/tools.\n',
    );
    return [];
  }
  const workloads: Workload[] = [
    { roots: 20, resources: builtIn, steps: everyday },
    oneOfMany,
    { roots: 1, resources: builtIn, steps: [{ name: 'a single root, first apply', command: 'apply' }] },
    { roots: 20, resources: withProvider, steps: providerSteps },
  ];
  const play = (side: Side, workload: Workload, measure: Measure): Promise<Usage[]> =>
    playSteps(side, workload, measure, { checkout, mirror });
  // The first command may build the CLI.
  await play('Lockkeeper', { roots: 1, resources: builtIn, steps: everyday }, timeProcess);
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

export const pathOf = (tool: string): string =>
  spawnSync('sh', ['-c', `command -v ${tool}`], { encoding: 'utf8' }).stdout.trim();

function rowOf({ name, target }: Step, usageOf: (side: Side) => Usage): Row[] {
  if (name === undefined) return [];
  const figure = {
    value: usageOf('Lockkeeper').seconds / usageOf('Terragrunt').seconds,
    digits: 2,
    unit: ' ×',
    details: sides.map((side) => `${side}: ${usageText(usageOf(side))}`),
  };
  const what = `against Terragrunt: ${name}`;
  return [target === undefined ? withoutBudget(what, figure) : atMost(what, target, figure)];
}

interface Tools {
  readonly checkout: string;
  readonly mirror: string;
}

/** Runs the steps in a new repository. @throws Error if a root's state lacks a resource afterwards. */
function playSteps(side: Side, workload: Workload, measure: Measure, { checkout, mirror }: Tools): Promise<Usage[]> {
  const roots = Array.from({ length: workload.roots }, (_, index) => `r${index}`);
  const env = { TF_CLI_ARGS_init: `-plugin-dir=${realpathSync(mirror)}` };
  const variables = { ...env, CHECKPOINT_DISABLE: '1', TG_TF_PATH: pathOf('terraform'), TG_NON_INTERACTIVE: 'true' };
  const program = side === 'Lockkeeper' ? lockkeeperIn(checkout) : ['terragrunt', 'run', '--all'];
  return withProject(0, async (folder) => {
    const stateOf = (root: string): string => join(folder, '.state', `${root}.tfstate`);
    const mainOf = (root: string): string =>
      `terraform {\n backend "local" { path = "${stateOf(root)}" }\n}\n${workload.resources.replace('@', join(folder, '.files', root))}`;
    const changes = roots.map((id) => ({ id, adapter: 'terraform', op: 'root', path: id, ...workload.line }));
    commitFiles(folder, {
      '.gitignore': '.*\n',
      'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview: { stacks: { env } } } }),
      'release.plan.yaml': JSON.stringify({ version: 1, changes }),
      ...Object.fromEntries(roots.map((root) => [`${root}/main.tf`, mainOf(root)])),
      ...Object.fromEntries(side === 'Terragrunt' ? roots.map((root) => [`${root}/terragrunt.hcl`, '']) : []),
    });
    const usages: Usage[] = [];
    for (const { command, edits } of workload.steps) {
      if (edits) {
        appendFileSync(join(folder, 'r0/main.tf'), 'resource "terraform_data" "added" { count = 1 }\n');
        commitFiles(folder, {});
      }
      usages.push(await measure([...program, command], folder, variables));
    }
    const found = roots.flatMap((root) => readFileSync(stateOf(root), 'utf8').match(/"index_key"/g) ?? []).length;
    const expected = roots.length * perRoot + workload.steps.filter(({ edits }) => edits).length;
    if (found !== expected) throw new Error(`${side} left ${found} of ${expected} resources.`);
    return usages;
  });
}
