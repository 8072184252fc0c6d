/** What Lockkeeper adds to a Terraform run, and what `when_changed` saves. The roots do no work, so the time is all fixed cost. */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Row, withoutBudget } from '../row.ts';
import { alternate, timeProcess, type Usage } from './process.ts';
import type { CliOptions } from './wall-time.ts';
import { lockkeeperIn, withProject } from './workloads.ts';

const quiet = { CHECKPOINT_DISABLE: '1' };
const bareApply = 'terraform init && terraform plan -out=plan && terraform apply plan';
const secondsText = ({ seconds }: Usage): string => `${seconds.toFixed(2)} s`;

function hasTerraform(): boolean {
  const found = spawnSync('terraform', ['version'], { env: { ...process.env, ...quiet } }).status === 0;
  if (!found) process.stderr.write('Skipped a benchmark of stacks: install `terraform` on the PATH.\n');
  return found;
}

const stateOf = (folder: string, root: string): string => join(folder, `${root}.tfstate`);

function commit(folder: string): void {
  for (const command of [
    'add .',
    '-c user.name=bench -c user.email=bench@example.test commit -q --no-gpg-sign -m roots',
  ])
    execFileSync('git', command.split(' '), { cwd: folder });
}

/** Runs `use` in a repository with the roots r0, r1, …, which share a local module. */
function withRoots<T>(count: number, params: object, use: (folder: string) => Promise<T>): Promise<T> {
  return withProject(0, (folder) => {
    const roots = Array.from({ length: count }, (_, index) => `r${index}`);
    const main = (root: string): string =>
      `terraform {\n backend "local" { path = "${stateOf(folder, root)}" }\n}\nmodule "m" { source = "../module" }\n`;
    const files: Record<string, string> = {
      '.gitignore': '.*\n*.tfstate*\n',
      'lockkeeper.yaml': 'version: 1\nenvironments: { preview: { stacks: {} } }\n',
      'release.plan.yaml': JSON.stringify({
        version: 1,
        changes: roots.map((id) => ({ id, adapter: 'terraform', op: 'root', path: id, ...params })),
      }),
      'module/main.tf': 'resource "terraform_data" "shared" {}\n',
      ...Object.fromEntries(roots.map((root) => [`${root}/main.tf`, main(root)])),
    };
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    commit(folder);
    return use(folder);
  });
}

/** @throws Error unless the first root's state has the resource afterwards. */
async function apply(checkout: string, folder: string, resource = 'shared'): Promise<Usage> {
  const usage = await timeProcess([...lockkeeperIn(checkout), 'apply', '--pr', '1'], folder);
  if (!readFileSync(stateOf(folder, 'r0'), 'utf8').includes(`"${resource}"`))
    throw new Error(`The apply did not create ${resource}.`);
  return usage;
}

export async function stackOverhead({ checkout, runs = 5 }: CliOptions): Promise<Row[]> {
  if (!hasTerraform()) return [];
  const applyOne = (): Promise<Usage> => withRoots(1, {}, (folder) => apply(checkout, folder));
  // The first command may build the CLI.
  await applyOne();
  const [ours, bare] = await alternate(runs, applyOne, () =>
    withRoots(1, {}, (folder) => timeProcess(['sh', '-c', bareApply], join(folder, 'r0'), quiet)),
  );
  const details = [`Lockkeeper: ${secondsText(ours)}`, `terraform init, plan and apply: ${secondsText(bare)}`];
  return [
    withoutBudget('stacks: overhead for one root', {
      value: ours.seconds - bare.seconds,
      digits: 2,
      unit: ' s',
      details,
    }),
  ];
}

export async function whenChanged({ checkout, runs = 1 }: CliOptions): Promise<Row[]> {
  if (!hasTerraform()) return [];
  const changeOne = (params: object): Promise<Usage> =>
    withRoots(20, params, async (folder) => {
      await apply(checkout, folder);
      appendFileSync(join(folder, 'r0/main.tf'), 'resource "terraform_data" "added" {}\n');
      commit(folder);
      return apply(checkout, folder, 'added');
    });
  const [skipping, all] = await alternate(
    runs,
    () => changeOne({ when_changed: true }),
    () => changeOne({}),
  );
  const details = [`With when_changed: ${secondsText(skipping)}`, `Without: ${secondsText(all)}`];
  return [
    withoutBudget('stacks: 1 of 20 roots changed', {
      value: skipping.seconds / all.seconds,
      digits: 2,
      unit: ' ×',
      details,
    }),
  ];
}
