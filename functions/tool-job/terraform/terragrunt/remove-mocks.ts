import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parseHcl } from '../../../../shared/iac/hcl/parse.ts';
import { attributesIn, callsTo, expressionsIn, nodesIn } from '../../../../shared/iac/hcl/syntax.ts';
import { withoutMockOutputs } from '../../../../shared/iac/terraform/configuration/mock-outputs.ts';
import { filesBelow } from '../../../../shared/iac/terraform/configuration/module-files.ts';

/** Removes the mock outputs from the job's checkout, which covers includes and `read_terragrunt_config`. Returns whether there were any. */
export function removeMockOutputs(files: readonly string[]): boolean {
  let hasRemoved = false;
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    const next = text.includes('mock_outputs') ? withoutMockOutputs(file, text) : text;
    if (next !== text) writeFileSync(file, next);
    hasRemoved ||= next !== text;
  }
  return hasRemoved;
}

/** Every file in the checkout that Terragrunt may read as configuration. */
export function configurationFiles(source: string): string[] {
  const files = filesBelow(source);
  const configurations = new Set(files.filter((file) => /\.hcl(?:\.json)?$/.test(file)));
  for (const file of configurations)
    for (const name of includedNames(file, readFileSync(file, 'utf8')))
      for (const other of files) if (basename(other) === name) configurations.add(other);
  return [...configurations];
}

/** Included files whose names do not end in `.hcl`. */
function includedNames(file: string, text: string): string[] {
  const body = parseHcl(file, text);
  const paths = [
    ...attributesIn(body).flatMap(([name, value]) => (name === 'path' ? [value] : [])),
    ...callsTo(/^read_terragrunt_config$/, expressionsIn(body)).flatMap(({ args }) => args.slice(0, 1)),
  ];
  return nodesIn(paths)
    .flatMap((node) => (node.kind === 'text' ? [basename(node.text)] : []))
    .filter((name) => !name.endsWith('.hcl'));
}
