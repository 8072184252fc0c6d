/** A line's variables and backend settings, for a read in the user's working tree. */
import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { locatesState, recordedBackend } from '../../../../shared/iac/terraform/backend.ts';
import { attributesIn } from '../../../../shared/iac/terraform/declarations.ts';
import { variableValues } from '../../../../shared/iac/terraform/variables.ts';
import { optionalText, readDeclarations } from '../../../../shared/platform/terraform-files.ts';
import type { ToolRead } from './tool-read.ts';

const valuesFile = (scratch: string): string => join(scratch, 'values.tfvars.json');

export function writeValues({ scratch, line, folder }: ToolRead): void {
  if (Object.keys(line.variables).length === 0) return;
  writeFileSync(valuesFile(scratch), JSON.stringify(variableValues(line, readDeclarations(folder, line.tool))), {
    mode: 0o600,
  });
}

export const varFilesOf = ({ scratch, line }: ToolRead): string[] => [
  ...line.root.varFiles,
  ...[valuesFile(scratch)].filter(existsSync),
];

/** Settings in which the folder's initialised backend differs from `backend_config`. With any, a read would show another environment's state. */
export function otherBackendSettings({ line, folder, unitFolder = folder, environment }: ToolRead): string[] {
  const recorded = recordedBackend(
    optionalText(resolve(folder, environment['TF_DATA_DIR'] || '.terraform', 'terraform.tfstate')),
  );
  if (line.backend === undefined || recorded === undefined) return [];
  const ofValues = (values: unknown) => attributesIn('.json', JSON.stringify(values));
  const given = line.backend.config.flatMap((part) =>
    typeof part === 'string' ? attributesIn(part, optionalText(resolve(unitFolder, part))) : ofValues(part),
  );
  const wanted = new Map(
    given.filter(({ path: [name = ''] }) => locatesState(name)).map(({ path, value }) => [path.join('.'), value]),
  );
  // Secrets that are not available here are null, and expressions are not evaluated.
  const isLiteral = (value: string | undefined): boolean =>
    value !== undefined && !/^(?:null|var|local)$|\$\{|\\/.test(value);
  return ofValues(recorded.config)
    .map(({ path, value }) => ({ name: path.join('.'), value }))
    .filter(({ name, value }) => isLiteral(wanted.get(name)) && wanted.get(name) !== value)
    .map(({ name }) => name);
}
