/** The same roots with the AWS provider through Lockkeeper and through `terragrunt run --all`. No request leaves the machine. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { atMost, type Row } from '../row.ts';
import { summarize, timeProcessTree, type Usage, usageText } from './process.ts';
import { awsLockFile, awsRoot, awsVariables, hasAwsTools, rootNames, terragruntVariables } from './roots.ts';
import type { CliOptions } from './wall-time.ts';
import { commitFiles, inShell, warmUp, withProject } from './workloads.ts';

type Side = 'Lockkeeper' | 'Terragrunt';

interface Step extends Readonly<Record<Side, string>> {
  readonly name: string;
  readonly target: number;
  /** The resources that each root has afterwards. */
  readonly resources: number;
  readonly isGated?: true;
}

const sides: readonly Side[] = ['Lockkeeper', 'Terragrunt'];
const roots = rootNames(6);

/** Shell commands, in which `lockkeeper` and `terragrunt` stand for each side's way to run all roots. */
const steps: readonly Step[] = [
  { name: 'first apply', target: 2, resources: 10, Lockkeeper: 'lockkeeper apply', Terragrunt: 'terragrunt apply' },
  { name: 'unchanged apply', target: 1, resources: 10, Lockkeeper: 'lockkeeper apply', Terragrunt: 'terragrunt apply' },
  { name: 'plan', target: 1, resources: 10, Lockkeeper: 'lockkeeper plan', Terragrunt: 'terragrunt plan' },
  {
    name: 'plan, approve, apply',
    target: 1.05,
    isGated: true,
    resources: 11,
    Lockkeeper: `lockkeeper approve "$(lockkeeper apply | sed -n 's/^ *Digest *//p')"`,
    Terragrunt: 'terragrunt plan -out=saved; terragrunt show -json saved >/dev/null; terragrunt apply saved',
  },
];

export async function withAwsProvider({ checkout, runs = 3 }: CliOptions): Promise<Row[]> {
  if (!hasAwsTools('the AWS provider')) return [];
  await warmUp(checkout);
  const cases = { 'AWS provider': await awsLockFile(), 'AWS provider, no lock file': undefined };
  const rows: Row[] = [];
  for (const [part, lock] of Object.entries(cases)) {
    const measured: Record<Side, Usage>[][] = [];
    while (measured.length < runs) measured.push(await playSteps(checkout, lock));
    for (const [index, { name, target }] of steps.entries()) {
      const usageOf = (side: Side): Usage => summarize(measured.flatMap((run) => run[index]?.[side] ?? []));
      const details = sides.map((side) => `${side}: ${usageText(usageOf(side))}`);
      const value = usageOf('Lockkeeper').seconds / usageOf('Terragrunt').seconds;
      rows.push(atMost(`${part}: ${name}`, target, { value, digits: 2, unit: ' ×', details }));
    }
  }
  return rows;
}

/** Runs each step on both sides in turn, each in a new repository. @throws Error if a step leaves a state with other resources. */
function playSteps(checkout: string, lock: string | undefined): Promise<Record<Side, Usage>[]> {
  const env = awsVariables();
  const variables = { ...env, ...terragruntVariables() };
  const allRoots = 'terragrunt() { command terragrunt run --all -- "$@"; }';
  async function play(side: Side, folder: string, step: Step): Promise<Usage> {
    const stateOf = (root: string): string => join(folder, '.state', `${root}.tfstate`);
    const filesOf = (root: string): [string, string][] =>
      Object.entries({
        'main.tf': awsRoot(stateOf(root), step.resources),
        ...(lock === undefined ? {} : { '.terraform.lock.hcl': lock }),
        ...(side === 'Terragrunt' ? { 'terragrunt.hcl': '' } : {}),
      }).map(([name, text]) => [`${root}/${name}`, text]);
    const preview = { stacks: { env }, protected: step.isGated === true };
    const changes = roots.map((id) => ({ id, adapter: 'terraform', op: 'root', path: id }));
    const files = Object.entries({
      '.gitignore': '.lockkeeper\n.state\n.terraform*/\n.terragrunt-cache\n',
      'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview } }),
      'release.plan.yaml': JSON.stringify({ version: 1, changes }),
      'step.txt': step.name,
      ...Object.fromEntries(roots.flatMap(filesOf)),
    });
    // Terragrunt runs `init` again for a file that was only touched.
    const isNew = ([path, text]: [string, string]): boolean =>
      orUndefined(() => readFileSync(join(folder, path), 'utf8')) !== text;
    commitFiles(folder, Object.fromEntries(files.filter(isNew)));
    const usage = await timeProcessTree(inShell(checkout, `${allRoots}; ${step[side]}`), folder, variables);
    const found = roots.flatMap((root) => readFileSync(stateOf(root), 'utf8').match(/"index_key"/g) ?? []).length;
    if (found !== roots.length * step.resources) throw new Error(`${side} left ${found} resources after ${step.name}.`);
    return usage;
  }
  return withProject(0, (ours) =>
    withProject(0, async (theirs) => {
      const usages: Record<Side, Usage>[] = [];
      for (const step of steps)
        usages.push({
          Lockkeeper: await play('Lockkeeper', ours, step),
          Terragrunt: await play('Terragrunt', theirs, step),
        });
      return usages;
    }),
  );
}
