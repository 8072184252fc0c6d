/** Terraform, and OpenTofu before 1.8, skip `.tofu` files without a word, so the resources in them look removed. */
import { existsSync, readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isConfigurationFile } from '../../../../shared/iac/terraform/configuration/declarations.ts';
import { moduleFolders } from '../../../../shared/iac/terraform/configuration/module-folders.ts';
import { isAtLeast } from '../../../../shared/iac/values/version.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { StackContext } from '../../stack/driver.ts';

const tofuSuffix = /\.tofu(\.json)?$/;

/**
 * Checks the root and, after `init`, every module that it calls.
 * @param data the tool's data folder.
 * @throws ToolFailed `source-unusable`
 */
export function rejectIgnoredFiles(
  { work, root }: Pick<StackContext, 'work' | 'root'>,
  version: string,
  data: string,
): void {
  if (work.tool === 'tofu' && isAtLeast(version, '1.8.0')) return;
  const fetched = join(data, 'modules');
  const folders = new Set(moduleFolders(root, data).values());
  const [first, ...others] = [...folders]
    .filter(existsSync)
    .flatMap((folder) => tofuFilesIn(folder, folder.startsWith(`${fetched}/`)));
  if (first === undefined) return;
  const named = `${join(work.root.path, relative(root, first)).slice(0, 500)}${others.length === 0 ? '' : ` and ${others.length} more`}`;
  const remedy =
    work.tool === 'tofu'
      ? 'Use OpenTofu 1.8 or later'
      : 'Use OpenTofu (`tool: tofu`, or `TG_TF_PATH: tofu` under Terragrunt)';
  throw new ToolFailed({
    cause: 'source-unusable',
    message: `${work.tool} ${version} would ignore ${named}. ${remedy} or rename the file to .tf, and ${work.destroys ? 'apply that before you destroy' : 'run again'}.`,
  });
}

/** A published module can support both tools with pairs such as `versions.tf` and `versions.tofu`, and its user cannot edit it. */
function tofuFilesIn(folder: string, allowsPairs: boolean): string[] {
  const names = readdirSync(folder).filter(isConfigurationFile);
  const isPaired = (name: string): boolean => allowsPairs && names.includes(name.replace(tofuSuffix, '.tf$1'));
  return names.filter((name) => tofuSuffix.test(name) && !isPaired(name)).map((name) => join(folder, name));
}
