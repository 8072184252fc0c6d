import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { zipSync } from 'fflate';
import { describe, expect, it } from 'vitest';
import { type SourceTree, sourceTree } from '../../../shared/iac/checkout/tree.ts';
import { stackTools } from '../../../shared/iac/stack-tools.ts';
import type { ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { plannedWith } from '../terraform/job.ts';
import { versionsToInstall, versionWarning } from './versions.ts';

const work = { tool: 'terraform', root: { path: 'infra/net', varFiles: [] }, environment: {} } as const;
const treeOf = (files: Record<string, string>): SourceTree =>
  sourceTree({ files: Object.entries(files).map(([path, text]) => ({ path, body: Buffer.from(text) })), gaps: [] });
const asking = (text: string): SourceTree => treeOf({ '.terraform-version': text });
const usual = { terraform: stackTools.terraform.defaultVersion };

describe('the version that a job installs', () => {
  it.each<[string, SourceTree, Partial<ToolWork>, object]>([
    [
      'the nearest file',
      treeOf({ '.terraform-version': '1.6.0', 'infra/.terraform-version': '\uFEFF# pinned\r\nv1.9.8\r\n' }),
      {},
      { terraform: '1.9.8' },
    ],
    [
      "the tool's own file",
      treeOf({ '.terraform-version': '1.6.0', '.opentofu-version': '1.9.0-rc1' }),
      { tool: 'tofu' },
      { tofu: '1.9.0-rc1' },
    ],
    ['the line before a file', asking('nonsense'), { version: '1.7.0' }, { terraform: '1.7.0' }],
    ['the default without a file above the root', treeOf({ 'other/.terraform-version': '1.6.0' }), {}, usual],
    ['the default for a keyword', asking('latest-allowed'), {}, usual],
    ['the default to destroy a stack with an unusable file', asking('0.12.0'), { destroys: true }, usual],
    [
      "the file for Terragrunt's engine",
      asking('1.9.8'),
      { tool: 'terragrunt', version: '1.0.1' },
      { terraform: '1.9.8', terragrunt: '1.0.1' },
    ],
  ])('comes from %s', (_, tree, more, expected) => {
    expect(Object.fromEntries(versionsToInstall(tree, { ...work, ...more }, {}))).toEqual(expected);
  });

  it('stays the default for a plan that was approved before version files were read', () => {
    const plan = join(scratchFolder(), 'plan');
    writeFileSync(plan, zipSync({ tfstate: Buffer.from(JSON.stringify({ terraform_version: usual.terraform })) }));
    expect(Object.fromEntries(versionsToInstall(asking('1.9.8'), work, { plannedWith }, plan))).toEqual(usual);
  });

  it.each(['', '1.9', 'latest:^1.5', '1.3.0', '1.9.8/../CANARY'])('is refused for a file that says "%s"', (text) => {
    expect(() => versionsToInstall(asking(text), work, {})).toThrow(/^\.terraform-version (?!.*CANARY)/);
  });
});

it('warns only if another version runs than the file asks for', () => {
  expect(versionWarning(asking('1.9.8'), work, '1.9.8')).toBeUndefined();
  expect(versionWarning(asking('1.9.8'), work, '1.11.4')).toContain(
    '.terraform-version asks for 1.9.8, but terraform 1.11.4 is used',
  );
  expect(versionWarning(asking('CANARY'), work, '1.11.4')).toMatch(/^(?!.*CANARY).*exact version/);
});
