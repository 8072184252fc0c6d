/**
 * Gives a module's `terraform_remote_state` blocks the outputs of upstream plans. An override file keeps each block's own expressions, so
 * the tool itself works out, for each instance, whether they name an upstream state. If so, the instance reads an assumed state instead.
 * A state cannot hold an unknown value, so the module then reads the block through a local that adds those.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { blocksOf, constantOf, expressionsIn } from '../../../../shared/iac/hcl/syntax.ts';
import { filledOutput } from '../../../../shared/iac/terraform/state/assumed-state.ts';
import { exactJson } from '../../../../shared/iac/values/output-value.ts';
import { isList, isMap, type Json } from '../../../../shared/json/json-value.ts';
import type { NextState } from '../../../../shared/model/iac/upstream.ts';
import { remoteState } from '../output/remote-outputs.ts';
import { upstreamFile } from '../plan/saved-plan.ts';
import {
  applyEdits,
  hclString,
  isEditable,
  type ModuleFile,
  parseModule,
  readsOf,
  redirectReads,
  type Traversal,
  unknownValue,
} from './edit-module.ts';

/** An upstream stack whose outputs change, and the file of its assumed state. */
export interface AssumedState {
  readonly line: string;
  readonly next: NextState;
  readonly file: string;
}

export interface RedirectedModule {
  /** Whether a block of this name may read the output. */
  mayRead(block: string, output: string): boolean;
  /** Whether its code mentions the name at all. */
  mentions(output: string): boolean;
  /** Takes the unknown values out again, so that a second plan can tell whether they matter. */
  dropUnknowns(): void;
}

/** @param addressFile the JSON of each state's addresses, with that state's `file`. */
export function redirectRemoteStates(
  folder: string,
  tool: string,
  states: readonly AssumedState[],
  addressFile: string,
): RedirectedModule {
  const files = parseModule(folder, tool);
  const names = redirectable(files);
  const wrapped = states.some(({ next }) => unknownOutputs(next).length > 0) ? names : [];
  for (const file of files)
    applyEdits(
      file,
      wrapped.flatMap((name) => redirectReads(file, referenceTo(name), `local.lockkeeper_state_${name}`)),
    );
  const edited = wrapped.length > 0 ? parseModule(folder, tool) : files;
  const writeLocals = (withUnknowns: readonly AssumedState[]): void =>
    writeBlocks(folder, upstreamFile, [
      `locals { lockkeeper_addresses = jsondecode(file(${hclString(addressFile)})) }`,
      ...wrapped.map((name) => wrapperOf(name, argumentsOf(edited, name), withUnknowns)),
    ]);
  if (names.length > 0) {
    writeLocals(states);
    const overrides = names.map((name) => overrideOf(name, argumentsOf(edited, name)));
    writeBlocks(folder, 'zz_lockkeeper_upstream_override.tf', overrides);
  }
  return {
    mayRead: (block, output) =>
      files.some((file) => readsOf(file, referenceTo(block)).some((read) => (stepsOf(read)[1] ?? output) === output)),
    mentions: (output) =>
      files
        .flatMap(({ body }) => expressionsIn(body))
        .some((node) => (node.kind === 'traversal' ? node.steps.includes(output) : constantOf(node) === output)),
    dropUnknowns: () => void (wrapped.length > 0 && writeLocals([])),
  };
}

export const unknownOutputs = ({ outputs }: NextState): string[] =>
  Object.keys(outputs).filter((name) => outputs[name]?.unknown !== undefined);

const referenceTo = (name: string): string[] => ['data', remoteState, name];

const writeBlocks = (folder: string, name: string, blocks: readonly string[]): void =>
  writeFileSync(join(folder, name), `${blocks.join('\n')}\n`, { mode: 0o600 });

/** The names that follow the instance, such as `outputs` and `id`. A computed one is undefined. */
function stepsOf({ steps }: Traversal): (string | undefined)[] {
  const rest = steps.slice(2);
  const isInstance = rest[0] === '*' || typeof rest[0] === 'object';
  return rest.slice(isInstance ? 1 : 0).map((step) => (typeof step === 'string' ? step : constantOf(step)));
}

/** A block is left alone if the module reads its arguments back, because they would name the assumed state. */
function redirectable(files: readonly ModuleFile[]): string[] {
  if (files.some((file) => !isEditable(file) && file.text.includes(remoteState))) return [];
  const names = files
    .flatMap(({ body }) => blocksOf(body, 'data', remoteState))
    .flatMap(({ header }) => header[2] ?? []);
  const readsArgument = (read: Traversal): boolean =>
    ['backend', 'config', 'workspace'].includes(stepsOf(read)[0] ?? '');
  return [...new Set(names)].filter(
    (name) => !files.some((file) => readsOf(file, referenceTo(name)).some(readsArgument)),
  );
}

/** The source text of a block's arguments, after its overrides. */
const argumentsOf = (files: readonly ModuleFile[], name: string): ReadonlyMap<string, string> =>
  new Map(
    files.flatMap(({ body, text }) =>
      blocksOf(body, ...referenceTo(name)).flatMap(({ attributes }) =>
        [...attributes].map(([key, { start, end }]) => [key, `(\n${text.slice(start, end)}\n)`] as const),
      ),
    ),
  );

/** Chooses by index, because a conditional would convert both results to one type. */
function overrideOf(name: string, given: ReadonlyMap<string, string>): string {
  const [backend, workspace] = [given.get('backend') ?? 'null', given.get('workspace') ?? 'null'];
  const config = given.get('config') ?? '{}';
  const setting = `try(tostring(${config}[lockkeeper_key]), tostring(${config}.workspaces[trimprefix(lockkeeper_key, "workspaces.")]), null)`;
  const text = `join("", compact([${setting}]))`;
  const compared = `lockkeeper_address.backend == "local" && ${text} != "" ? abspath(${text}) : ${text}`;
  const matches = `[for lockkeeper_address in local.lockkeeper_addresses : lockkeeper_address.file if (
    lockkeeper_address.backend == ${backend} &&
    lockkeeper_address.workspace == coalesce(${workspace}, "default") &&
    alltrue([for lockkeeper_key, lockkeeper_values in lockkeeper_address.settings : contains(lockkeeper_values, ${compared})])
  )]`;
  const choose = (own: string, assumed: string): string =>
    `[for lockkeeper_files in [${matches}] : [${own}, ${assumed}][min(length(lockkeeper_files), 1)]][0]`;
  return `data "${remoteState}" "${name}" {
  backend = ${choose(backend, '"local"')}
  workspace = ${choose(workspace, 'null')}
  config = ${choose(config, '{ path = concat(lockkeeper_files, [""])[0] }')}
}`;
}

function wrapperOf(name: string, given: ReadonlyMap<string, string>, states: readonly AssumedState[]): string {
  const block = referenceTo(name).join('.');
  const files = `[${[...states.map(({ file }) => hclString(file)), 'try(one.config.path, "")'].join(', ')}]`;
  const unknowns = `[${[...states.map(({ next }) => unknownsOf(next)), '{}'].join(', ')}]`;
  const chosen = `${unknowns}[nonsensitive(sensitive(index(${files}, try(one.config.path, ""))))]`;
  const wrap = `merge(one, { outputs = merge(one.outputs, ${chosen}) })`;
  const value = given.has('for_each')
    ? `{ for key, one in ${block} : key => ${wrap} }`
    : given.has('count')
      ? `[for one in ${block} : ${wrap}]`
      : `[for one in [${block}] : ${wrap}][0]`;
  return `locals { lockkeeper_state_${name} = ${value} }`;
}

/** No output can be this very object. */
const gap: Json = {};

/** The known parts of a sensitive output stay out of the code, which an error may quote. */
function unknownsOf({ outputs }: NextState): string {
  const entries = Object.entries(outputs).filter(([, { unknown }]) => unknown !== undefined);
  return expressionOf(
    Object.fromEntries(entries.map(([name, one]) => [name, one.sensitive ? gap : filledOutput(one, gap)])),
  );
}

function expressionOf(value: Json): string {
  if (value === gap) return unknownValue;
  if (isList(value)) return `[${value.map(expressionOf).join(', ')}]`;
  if (!isMap(value)) return typeof value === 'string' ? `jsondecode(${hclString(exactJson(value))})` : exactJson(value);
  const entries = Object.entries(value).map(([key, one]) => `(${expressionOf(key)}) = ${expressionOf(one)}`);
  return `{ ${entries.join(', ')} }`;
}
