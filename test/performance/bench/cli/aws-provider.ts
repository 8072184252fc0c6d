/** The same roots with the AWS provider through Lockkeeper and through `terragrunt run --all`. No request leaves the machine. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { median } from '../median.ts';
import { atMost, type Row } from '../row.ts';
import { timeProcessTree, type Usage, usageText } from './process.ts';
import { pathOf } from './terragrunt.ts';
import type { CliOptions } from './wall-time.ts';
import { applyWithLockkeeper, commitFiles, lockkeeperIn, withProject } from './workloads.ts';

type Side = 'Lockkeeper' | 'Terragrunt';
type Variables = Record<string, string>;

interface Step extends Readonly<Record<Side, string>> {
  readonly name: string;
  readonly target: number;
  /** The resources that each root has afterwards. */
  readonly resources: number;
  readonly isGated?: true;
}

const sides: readonly Side[] = ['Lockkeeper', 'Terragrunt'];
const roots = Array.from({ length: 6 }, (_, index) => `r${index}`);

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

const provider = `provider "aws" {
  region                      = "us-east-1"
  access_key                  = "made-up"
  secret_key                  = "made-up"
  skip_credentials_validation = true
  skip_metadata_api_check     = true
  skip_requesting_account_id  = true
}
data "aws_iam_policy_document" "read" {
  statement {
    actions   = ["s3:GetObject"]
    resources = ["*"]
  }
}
`;

export async function withAwsProvider({ checkout, runs = 3 }: CliOptions): Promise<Row[]> {
  const mirror = process.env['PROVIDER_MIRROR'];
  const hasProvider = mirror !== undefined && existsSync(join(mirror, 'registry.terraform.io/hashicorp/aws'));
  if (!hasProvider || ['terraform', 'terragrunt'].some((tool) => pathOf(tool) === '')) {
    process.stderr.write(
      'Skipped the AWS provider: it needs the tools of .ci/tools, and hashicorp/aws in PROVIDER_MIRROR.\n',
    );
    return [];
  }
  const env = { TF_CLI_ARGS_init: `-plugin-dir=${realpathSync(mirror)}`, AWS_EC2_METADATA_DISABLED: 'true' };
  // The first command may build the CLI.
  await applyWithLockkeeper(checkout, 1);
  const cases = { 'AWS provider': await lockFile(env), 'AWS provider, no lock file': undefined };
  const rows: Row[] = [];
  for (const [part, lock] of Object.entries(cases)) {
    const measured: Record<Side, Usage>[][] = [];
    while (measured.length < runs) measured.push(await playSteps(checkout, env, lock));
    for (const [index, { name, target }] of steps.entries()) {
      const usageOf = (side: Side): Usage => ({
        seconds: median(measured.map((run) => run[index]?.[side].seconds ?? Number.NaN)),
        megabytes: Math.max(...measured.map((run) => run[index]?.[side].megabytes ?? 0)),
      });
      const details = sides.map((side) => `${side}: ${usageText(usageOf(side))}`);
      const value = usageOf('Lockkeeper').seconds / usageOf('Terragrunt').seconds;
      rows.push(atMost(`${part}: ${name}`, target, { value, digits: 2, unit: ' ×', details }));
    }
  }
  return rows;
}

const lockFile = (env: Variables): Promise<string> =>
  withProject(0, async (folder) => {
    writeFileSync(join(folder, 'main.tf'), provider);
    execFileSync(pathOf('terraform'), ['init'], {
      cwd: folder,
      env: { ...env, HOME: folder, CHECKPOINT_DISABLE: '1' },
    });
    return readFileSync(join(folder, '.terraform.lock.hcl'), 'utf8');
  });

/** Runs each step on both sides in turn, each in a new repository. @throws Error if a step leaves a state with other resources. */
function playSteps(checkout: string, env: Variables, lock: string | undefined): Promise<Record<Side, Usage>[]> {
  const variables = { ...env, CHECKPOINT_DISABLE: '1', TG_TF_PATH: pathOf('terraform'), TG_NON_INTERACTIVE: 'true' };
  const functions = `lockkeeper() { '${lockkeeperIn(checkout).join("' '")}' "$@"; }; terragrunt() { command terragrunt run --all -- "$@"; }`;
  async function play(side: Side, folder: string, step: Step): Promise<Usage> {
    const stateOf = (root: string): string => join(folder, '.state', `${root}.tfstate`);
    const filesOf = (root: string): [string, string][] =>
      Object.entries({
        'main.tf': `terraform {\n backend "local" { path = "${stateOf(root)}" }\n}\nresource "terraform_data" "x" { count = ${step.resources} }\n${provider}`,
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
    const usage = await timeProcessTree(['sh', '-ec', `${functions}; ${step[side]}`], folder, variables);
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
