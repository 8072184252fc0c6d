import type { StackTool } from '../definition/stack-tool.ts';
import { programsOf } from './configuration/programs.ts';
import { rootLinks, unitLinks } from './links/line-links.ts';
import { root } from './op.ts';
import { followTemplates, inputsAmong, useRoot } from './source.ts';

/** A name with an optional instance key. */
const step = String.raw`[\p{ID_Start}_][\p{ID_Continue}-]*(?:\[(?:\d+|"(?:[^"\\]|\\.)*")\])?`;

export const terraform: StackTool = {
  name: 'terraform',
  op: root,
  minimumVersion: '1.5.0',
  defaultVersion: '1.11.4',
  versionFile: '.terraform-version',
  release: (version, { hashicorp }) => ({
    folder: `${hashicorp}/terraform/${version}`,
    archive: `terraform_${version}_linux_amd64.zip`,
    checksums: `terraform_${version}_SHA256SUMS`,
    packed: 'zip',
  }),
  versionCall: { args: ['--version'], env: { CHECKPOINT_DISABLE: '1' } },
  stackVariable: 'TF_WORKSPACE',
  takesPolicyBackend: true,
  plansNameState: true,
  takesAssumptions: true,
  address: { pattern: new RegExp(`^${step}(?:\\.${step})+$`, 'u'), example: 'module.app.aws_instance.web["blue"]' },
  programsOf,
  findLinks: rootLinks,
  detection: async () => (await import('./cli/init/find-roots.ts')).detection,
  drift: {
    engine: 'terraform',
    reads: ['state', 'plan'],
    scanRead: 'plan',
    hasRoot: true,
    reader: async () => (await import('./cli/read-root.ts')).readTerraform,
    reports: async () => (await import('./cli/reports.ts')).reports,
  },
  source: {
    useRoot,
    inputsAmong,
    useIndirect: followTemplates,
    configuration: /\.(?:tf|tofu|tfvars|tfbackend|hcl)(?:\.json)?$/,
    generated: ['.terraform', '.terragrunt-cache', '.terragrunt-stack'],
    leftovers: /^\.(?:terraform|terragrunt-)|\.tfstate(?:$|\.)|\.tfplan$/,
  },
  reference: {
    title: 'Terraform, OpenTofu',
    summary:
      'A Terraform or OpenTofu root module, using the backend it declares. Lockkeeper applies exactly the saved plan, after approval if required. Stacks are not rolled back. A destroy removes the stack, unless it had state before Lockkeeper first applied it.',
    testedAgainst: 'Real tool (in CI, with its AWS provider on the MiniStack emulator)',
    verified: 'Runs of the real Terraform, and recorded output of both tools.',
  },
};

export const tofu: StackTool = {
  ...terraform,
  name: 'tofu',
  minimumVersion: '1.6.0',
  defaultVersion: '1.10.6',
  versionFile: '.opentofu-version',
  release: (version, { github }) => ({
    folder: `${github}/opentofu/opentofu/releases/download/v${version}`,
    archive: `tofu_${version}_linux_amd64.zip`,
    checksums: `tofu_${version}_SHA256SUMS`,
    packed: 'zip',
  }),
  drift: { ...terraform.drift, engine: 'tofu' },
};

export const terragrunt: StackTool = {
  ...terraform,
  name: 'terragrunt',
  minimumVersion: '0.88.0',
  defaultVersion: '1.0.6',
  versionFile: '.terragrunt-version',
  release: (version, { github }) => ({
    folder: `${github}/gruntwork-io/terragrunt/releases/download/v${version}`,
    archive: 'terragrunt_linux_amd64',
    checksums: 'SHA256SUMS',
    packed: 'binary',
  }),
  canExclude: true,
  // A unit's providers come from its source and its includes.
  programsOf: undefined,
  findLinks: unitLinks,
  engines: ['terraform', 'tofu'],
  chooseEngine({ TG_TF_PATH: chosen }, hasVersionFile) {
    if (chosen === 'terraform' || chosen === 'tofu') return chosen;
    return hasVersionFile('terraform') && !hasVersionFile('tofu') ? 'terraform' : 'tofu';
  },
  drift: { ...terraform.drift, reader: async () => (await import('./cli/read-unit.ts')).readTerragrunt },
};
