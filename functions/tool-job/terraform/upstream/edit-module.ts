/** Edits a module's files in the job's checkout. Every edit keeps the line numbers, so that errors still point at the user's code. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseHcl } from '../../../../shared/iac/hcl/parse.ts';
import {
  attributesIn,
  type Expression,
  type HclFile,
  namesOf,
  nodesIn,
  type Span,
} from '../../../../shared/iac/hcl/syntax.ts';
import { overridesLast } from '../../../../shared/iac/terraform/configuration/declarations.ts';
import { readModuleFiles } from '../../../../shared/iac/terraform/configuration/module-files.ts';

export interface ModuleFile {
  readonly path: string;
  readonly text: string;
  readonly body: HclFile;
}

/** In the order in which the tool merges them. */
export const parseModule = (folder: string, tool: string): ModuleFile[] =>
  Object.entries(readModuleFiles(folder, tool))
    .sort(([a], [b]) => overridesLast(a, b))
    .map(([name, text]) => ({ path: join(folder, name), text, body: parseHcl(name, text) }));

/** Only the native syntax has positions. */
export const isEditable = ({ path, body }: ModuleFile): boolean =>
  !path.endsWith('.json') && body.errorLine === undefined;

export type Traversal = Extract<Expression, { kind: 'traversal' }>;

/** The expressions that read a value whose reference starts with these names. */
export const readsOf = ({ body }: ModuleFile, names: readonly string[]): Traversal[] =>
  nodesIn(attributesIn(body).flatMap(([name, value]) => (name === 'depends_on' ? [] : [value]))).filter(
    (node): node is Traversal => node.kind === 'traversal' && names.every((name, at) => namesOf(node)[at] === name),
  );

export interface Edit extends Span {
  readonly text: string;
}

/** Makes each read of `names` one of `replacement`. */
export const redirectReads = (file: ModuleFile, names: readonly string[], replacement: string): Edit[] =>
  readsOf(file, names).map(({ of: { start } }) => ({
    start,
    end: names.reduce((at, name) => file.text.indexOf(name, at) + name.length, start),
    text: replacement,
  }));

/** An edit inside an earlier one is dropped. */
export function applyEdits({ path, text }: Pick<ModuleFile, 'path' | 'text'>, edits: readonly Edit[]): void {
  let [edited, at] = ['', 0];
  for (const edit of edits.toSorted((a, b) => a.start - b.start)) {
    if (edit.start < at) continue;
    edited += text.slice(at, edit.start) + edit.text + text.slice(edit.start, edit.end).replace(/[^\n]/g, '');
    at = edit.end;
  }
  if (edits.length > 0) writeFileSync(path, edited + text.slice(at));
}

/** The time is unknown in every plan, and decoding it leaves the type open too. */
export const unknownValue = 'jsondecode(timestamp())';

export const hclString = (text: string): string => JSON.stringify(text).replace(/([$%])\{/g, '$1$1{');
