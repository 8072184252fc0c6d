/**
 * `terraform_remote_state` drops the mark of a sensitive output. The tool refuses a root that exports a sensitive value without declaring
 * it, so the `output` blocks in the checkout tell which ones had the mark. That needs no process, key or record.
 */

import { basename, dirname } from 'node:path';
import { isSensitiveKey } from '../../../../shared/drift/format/masking.ts';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { parseHcl } from '../../../../shared/iac/hcl/parse.ts';
import { blocksOf, constantOf } from '../../../../shared/iac/hcl/syntax.ts';
import { isConfigurationFile } from '../../../../shared/iac/terraform/configuration/declarations.ts';
import { filesBelow, optionalText } from '../../../../shared/iac/terraform/configuration/module-files.ts';
import { parseStateFile } from '../../../../shared/iac/terraform/state/state-file.ts';
import { valueAt } from '../../../../shared/json/attribute-path.ts';
import { inputBytes } from '../../../../shared/json/input-bytes.ts';
import { isList, isMap, type Json, type JsonMap, jsonEquals } from '../../../../shared/json/json-value.ts';
import { parseJson } from '../../../../shared/json/parse-json.ts';
import type { StackContext } from '../../stack/driver.ts';
import { plannedState } from './planned-state.ts';

export const remoteState = 'terraform_remote_state';

/** Whether each output of one folder is sensitive, by name. */
type DeclaredOutputs = Map<string, boolean>;

/**
 * Masks the sensitive outputs of other states: those that a plan has read, and those that the last apply had read.
 * @param pulled the root's state, and `shown` the plan's JSON. They stand in for the copies in a plan file that is encrypted or missing.
 */
export function maskRemoteOutputs(
  { source, log }: Pick<StackContext, 'source' | 'log'>,
  planFile: string,
  pulled: string | undefined,
  shown?: Uint8Array,
): void {
  const planned = plannedState(planFile);
  const current = planned === undefined && shown ? readsInPlan(shown) : readsInState(planned);
  const earlier = readsInState(plannedState(planFile, 'tfstate-prev') ?? pulled);
  const reads = [...current, ...earlier];
  if (reads.length === 0) return;
  const folders = declaredOutputs(source, [...new Set(reads.flatMap(Object.keys))]);
  const isGone = (name: string, value: Json): boolean =>
    !current.some((read) => Object.hasOwn(read, name) || Object.values(read).some((one) => jsonEquals(one, value)));
  for (const outputs of reads) {
    // Only a folder that declares every output of a state can be its root.
    const roots = folders.filter((declared) => Object.keys(outputs).every((name) => declared.has(name)));
    for (const [name, value] of Object.entries(outputs)) {
      const isDeclared = (roots.length > 0 ? roots : folders).some((declared) => declared.get(name));
      if (isDeclared) log.addSecret(value);
      // A removed output has lost its declaration too.
      else if (roots.length === 0) log.addSecret(isGone(name, value) ? value : credentialsIn({ [name]: value }));
    }
  }
}

/** The data sources that a plan has read. @param document its `show -json`. */
export const dataSourcesIn = (document: Json): Json[] =>
  resourcesIn(valueAt(document, ['prior_state', 'values', 'root_module'])).filter(
    (resource) => valueAt(resource, ['mode']) === 'data',
  );

function resourcesIn(module: Json | undefined): Json[] {
  const [resources, children] = [valueAt(module, ['resources']), valueAt(module, ['child_modules'])];
  return [...(isList(resources) ? resources : []), ...(isList(children) ? children.flatMap(resourcesIn) : [])];
}

const readsInPlan = (shown: Uint8Array): JsonMap[] =>
  dataSourcesIn(orUndefined(() => parseJson(inputBytes(shown))) ?? {})
    .filter((resource) => valueAt(resource, ['type']) === remoteState)
    .map((resource) => valueAt(resource, ['values', 'outputs']))
    .filter(isMap);

const readsInState = (text: string | undefined): JsonMap[] =>
  ((text?.includes(remoteState) && parseStateFile(text)?.resources) || [])
    .filter(({ type }) => type === remoteState)
    .flatMap(({ instances }) => instances.map(({ attributes }) => valueAt(attributes as Json, ['outputs', 'value'])))
    .filter(isMap);

/** Parses only the files that mention one of the names. Of an output and its overrides, one mark is enough. */
function declaredOutputs(source: string, names: readonly string[]): DeclaredOutputs[] {
  const folders = new Map<string, DeclaredOutputs>();
  for (const file of filesBelow(source).filter((path) => isConfigurationFile(basename(path)))) {
    const text = orUndefined(() => optionalText(file)) ?? '';
    if (!text.includes('output') || !names.some((name) => text.includes(name))) continue;
    const declared = folders.get(dirname(file)) ?? new Map<string, boolean>();
    folders.set(dirname(file), declared);
    for (const { header, attributes } of blocksOf(parseHcl(file, text), 'output')) {
      const [name = '', mark] = [header[1], attributes.get('sensitive')];
      declared.set(name, declared.get(name) || (mark !== undefined && constantOf(mark) !== 'false'));
    }
  }
  return [...folders.values()];
}

/** The parts of a value that have a credential's name. */
function credentialsIn(value: Json): Json[] {
  if (isList(value)) return value.flatMap(credentialsIn);
  if (!isMap(value)) return [];
  return Object.entries(value).flatMap(([key, part]) => (isSensitiveKey(key) ? [part] : credentialsIn(part)));
}
