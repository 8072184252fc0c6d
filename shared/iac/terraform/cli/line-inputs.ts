/** A line's variables and backend settings, for a read in the user's working tree. */
import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { ToolRead } from '../../definition/drift-reader.ts';
import { parseHcl } from '../../hcl/parse.ts';
import { type Body, constantOf, type Expression } from '../../hcl/syntax.ts';
import { variableValues } from '../commands/variables.ts';
import { locatesState, recordedBackend } from '../configuration/backend.ts';
import { optionalText, readDeclarations } from '../configuration/module-files.ts';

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
  const ofValues = (values: unknown) => settingsIn(parseHcl('.tfvars.json', JSON.stringify(values)));
  const ofFile = (name: string) =>
    settingsIn(parseHcl(name.replace(/\.json$/, '.tfvars.json'), optionalText(resolve(unitFolder, name))));
  const given = line.backend.config.flatMap((part) => (typeof part === 'string' ? ofFile(part) : ofValues(part)));
  const wanted = new Map(
    given.filter(({ path: [name = ''] }) => locatesState(name)).map(({ path, value }) => [path.join('.'), value]),
  );
  // Secrets that are not available here are null, and expressions are not evaluated.
  const isLiteral = (value: string | undefined): boolean => value !== undefined && !/^null$|\$\{/.test(value);
  return ofValues(recorded.config)
    .map(({ path, value }) => ({ name: path.join('.'), value }))
    .filter(({ name, value }) => isLiteral(wanted.get(name)) && wanted.get(name) !== value)
    .map(({ name }) => name);
}

interface Setting {
  readonly path: readonly string[];
  /** Undefined if it is computed. */
  readonly value: string | undefined;
}

const settingsIn = ({ attributes, blocks }: Body, path: readonly string[] = []): Setting[] => [
  ...[...attributes].flatMap(([name, value]) => settingsOf(value, [...path, name])),
  ...blocks.flatMap((block) => settingsIn(block, [...path, ...block.header])),
];

function settingsOf(node: Expression, path: readonly string[]): Setting[] {
  if (node.kind === 'list') return node.items.flatMap((item) => settingsOf(item, path));
  if (node.kind !== 'object') return [{ path, value: constantOf(node) }];
  return node.entries.flatMap(({ key, value }) => settingsOf(value, [...path, constantOf(key) ?? '']));
}
