import type { StackTool } from '../definition/stack-tool.ts';
import { followTemplates, inputsAmong, useRoot } from './source.ts';

/** A name with an optional instance key. */
const step = String.raw`[\p{ID_Start}_][\p{ID_Continue}-]*(?:\[(?:\d+|"(?:[^"\\]|\\.)*")\])?`;

export const terraform: StackTool = {
  name: 'terraform',
  minimumVersion: '1.5.0',
  defaultVersion: '1.11.4',
  versionFile: '.terraform-version',
  release: (version, { hashicorp }) => ({
    folder: `${hashicorp}/terraform/${version}`,
    archive: `terraform_${version}_linux_amd64.zip`,
    checksums: `terraform_${version}_SHA256SUMS`,
    packed: 'zip',
  }),
  adapter: 'terraform',
  versionCall: { args: ['--version'], env: { CHECKPOINT_DISABLE: '1' } },
  stackVariable: 'TF_WORKSPACE',
  takesPolicyBackend: true,
  plansNameState: true,
  address: { pattern: new RegExp(`^${step}(?:\\.${step})+$`, 'u'), example: 'module.app.aws_instance.web["blue"]' },
  drift: { engine: 'terraform', reads: ['state', 'plan'], scanRead: 'plan', hasRoot: true },
  source: { useRoot, inputsAmong, useIndirect: followTemplates },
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
  engines: ['terraform', 'tofu'],
};
