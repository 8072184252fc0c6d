import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { blocksOf } from '../../../../shared/iac/hcl/syntax.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { StackContext } from '../../stack/driver.ts';
import { applyEdits, isEditable, parseModule, readsOf, redirectReads, unknownValue } from './edit-module.ts';

/**
 * The tool takes no unknown value for a variable. So the root reads an unknown local instead, and declares the variable without its checks.
 * @returns the variables that the root reads.
 * @throws ToolFailed `plan-failed`
 */
export function makeVariablesUnknown({ root, work }: StackContext, names: readonly string[]): string[] {
  if (names.length === 0) return [];
  const files = parseModule(root, work.tool);
  if (!files.every(isEditable))
    throw new ToolFailed({ cause: 'plan-failed', message: 'Only a root in valid HCL can take an unknown variable.' });
  const declared = names.filter((name) => files.some(({ body }) => blocksOf(body, 'variable', name).length > 0));
  for (const file of files)
    applyEdits(
      file,
      declared.flatMap((name) => [
        ...blocksOf(file.body, 'variable', name).map(({ start, end }) => ({ start, end, text: '' })),
        ...redirectReads(file, ['var', name], 'local.lockkeeper_unknown'),
      ]),
    );
  const blocks = declared.map((name) => `variable "${name}" { default = null }`);
  const text = [...blocks, `locals { lockkeeper_unknown = ${unknownValue} }`, ''].join('\n');
  writeFileSync(join(root, 'lockkeeper_variables.tf'), text);
  return declared.filter((name) => files.some((file) => readsOf(file, ['var', name]).length > 0));
}
