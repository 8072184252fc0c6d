/** A pull request that changes one of many roots with the AWS provider, planned by Lockkeeper and by `terragrunt run --all`. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { atMost, type Row } from '../row.ts';
import { alternate, timeProcess, timeProcessTree, type Usage, usageText } from './process.ts';
import {
  awsLockFile,
  awsRoot,
  awsVariables,
  builtInResources,
  fileAfter,
  hasAwsTools,
  rootNames,
  terragruntVariables,
} from './roots.ts';
import type { CliOptions } from './wall-time.ts';
import { commitFiles, inShell, warmUp, withProject } from './workloads.ts';

type Files = Readonly<Record<string, string>>;
/** Plans the pull request. */
type Plan = () => Promise<Usage>;

const resources = 10;
const target = 0.15;
const terragrunt = ['terragrunt', 'run', '--all', '--parallelism', '4'];

export async function pullRequest({ checkout, runs = 1 }: CliOptions, count = 30): Promise<Row[]> {
  if (!hasAwsTools('the pull request')) return [];
  await warmUp(checkout);
  const roots = rootNames(count);
  const lock = await awsLockFile();
  return withProject(0, (ours) =>
    withProject(0, async (theirs) => {
      // Both sides read the same states, which no plan changes.
      const stateOf = (root: string): string => join(theirs, '.git', `${root}.tfstate`);
      await writeStates(roots.map(stateOf));
      const main = Object.fromEntries(
        roots.flatMap((root) => [
          [`${root}/main.tf`, awsRoot(stateOf(root), resources)],
          [`${root}/.terraform.lock.hcl`, lock],
        ]),
      );
      const change = { 'r0/main.tf': awsRoot(stateOf('r0'), resources + 1) };
      const units = Object.fromEntries(roots.map((root) => [`${root}/terragrunt.hcl`, '']));
      const planOurs = await prepareLockkeeper(checkout, ours, main, change);
      const planTheirs = await prepareTerragrunt(theirs, { ...main, ...units, ...change });
      const first = await planOurs();
      const [later, other] = await alternate(runs, planOurs, planTheirs);
      return Object.entries({ 'first plan': first, 'later plan': later }).map(([name, usage]) =>
        atMost(`pull request: ${name}`, target, {
          value: usage.seconds / other.seconds,
          digits: 2,
          unit: ' ×',
          details: [`Lockkeeper: ${usageText(usage)}`, `Terragrunt: ${usageText(other)}`],
        }),
      );
    }),
  );
}

/** Gives every root its resources. Applying each with the provider would take minutes. */
async function writeStates(files: readonly string[]): Promise<void> {
  const state = JSON.parse(
    await fileAfter(['apply', '-auto-approve'], builtInResources(resources), 'terraform.tfstate'),
  );
  for (const file of files) writeFileSync(file, JSON.stringify({ ...state, lineage: randomUUID() }));
}

/** Releases `main` with the plan that `init` writes, and commits the change on a branch. */
async function prepareLockkeeper(checkout: string, folder: string, main: Files, change: Files): Promise<Plan> {
  execFileSync('git', ['rm', '-q', 'release.plan.yaml'], { cwd: folder });
  commitFiles(folder, main);
  await timeProcess(inShell(checkout, 'lockkeeper init'), folder);
  const policy = parseDocument(readFileSync(join(folder, 'lockkeeper.yaml'), 'utf8'));
  policy.setIn(['environments', 'production', 'stacks', 'env'], awsVariables());
  commitFiles(folder, { 'lockkeeper.yaml': String(policy) });
  // It changes nothing, so it needs no approval.
  await timeProcess(inShell(checkout, 'lockkeeper apply --env production'), folder);
  execFileSync('git', ['switch', '-qc', 'change'], { cwd: folder });
  commitFiles(folder, change);
  return async () => {
    const usage = await timeProcessTree(
      inShell(checkout, 'lockkeeper plan --env production --json >.git/plan.json'),
      folder,
    );
    const { lines }: RunReport = JSON.parse(readFileSync(join(folder, '.git/plan.json'), 'utf8'));
    const changed = lines.filter(({ status }) => status !== 'unchanged').map(({ id }) => id);
    if (changed.join() !== 'r0') throw new Error(`The plan changes [${changed.join(', ')}] instead of r0.`);
    return usage;
  };
}

async function prepareTerragrunt(folder: string, files: Files): Promise<Plan> {
  const variables = { ...awsVariables(), ...terragruntVariables() };
  commitFiles(folder, files);
  await timeProcess([...terragrunt, 'init'], folder, variables);
  return () => timeProcessTree([...terragrunt, 'plan'], folder, variables);
}
