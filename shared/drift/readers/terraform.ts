/** Parsing shared by the plan and state output of `terraform show -json` and `tofu show -json` (JSON Output Format 1.x). */

import { valueAt } from '../../json/attribute-path.ts';
import {
  childNode,
  hasValue,
  itemsIn,
  type JsonNode,
  membersIn,
  optionalChild,
  textIn,
  textOf,
  textOrNone,
  tokenPattern,
  unreadable,
  versionPattern,
} from '../../json/json-node.ts';
import { isList, isMap, type Json, memberOf } from '../../json/json-value.ts';
import { graphPositionOf } from '../format/address.ts';
import type { Masking } from '../format/masking.ts';
import type { Engine, Evidence } from '../format/record.ts';
import { deposedAddress } from './parsing/reading.ts';
import { markSensitive } from './parsing/sensitive-marks.ts';

/** Uses the caller's engine or infers it from provider registries. Defaults to Terraform, because built-in providers name no registry. */
export function engineOf(root: JsonNode, given: Engine | undefined, providers: Iterable<string>): Engine {
  if (given === 'terraform' || given === 'tofu' || given === 'choudoufu') return given;
  if (given !== undefined) throw unreadable(root, `it is Terraform or OpenTofu output, not ${given} output`);
  for (const provider of providers) if (provider.startsWith('registry.opentofu.org/')) return 'tofu';
  return 'terraform';
}

const newerHint = 'The tool is newer than this version of Lockkeeper supports. Update Lockkeeper.';

/** Validates the format version and returns the tool's name and version. */
export function evidenceOf(root: JsonNode, engine: Engine, command: string): Evidence {
  const format = textIn(childNode(root, 'format_version'));
  if (!/^(?:0\.[12]|1\.\d{1,4})$/.test(format))
    throw unreadable(childNode(root, 'format_version'), 'expected format version 0.1, 0.2 or 1.x', newerHint);
  const tool = textOrNone(childNode(root, 'terraform_version'), versionPattern, 'a version');
  return { tool: engine, ...(tool === undefined ? {} : { version: tool }), command: `${engine} ${command}` };
}

/** A managed resource instance. Data sources and ephemeral resources are not deployed, so they get no records. */
export interface TerraformObject {
  readonly at: JsonNode;
  /** Includes the deposed key, if any. */
  readonly address: string;
  readonly type: string;
  /** The address without the deposed key. */
  readonly current: string;
}

const typeForm = /^[A-Za-z_][A-Za-z0-9_-]{0,255}$/;
const keyForm = /^[0-9a-f]{1,32}$/;

/** @param deposed name of the field that holds the deposed key in this document type. */
export function objectAt(at: JsonNode, deposed: 'deposed' | 'deposed_key'): TerraformObject | undefined {
  const mode = textOf(childNode(at, 'mode'), tokenPattern, 'a mode');
  if (mode === 'data' || mode === 'ephemeral') return undefined;
  if (mode !== 'managed') throw unreadable(childNode(at, 'mode'), 'expected managed, data or ephemeral');
  const current = addressIn(childNode(at, 'address'));
  const type = textOf(childNode(at, 'type'), typeForm, 'a resource type');
  const key = textOrNone(childNode(at, deposed), keyForm, 'the key of a deposed object');
  return { at, address: key === undefined ? current : deposedAddress(current, key), type, current };
}

export function addressIn(node: JsonNode): string {
  const address = textIn(node);
  if (address.length > 4096 || graphPositionOf(address) === undefined || /[\p{Cc}]/u.test(address))
    throw unreadable(node, 'expected a resource address');
  return address;
}

/** Parses a list of resources and rejects duplicate addresses. */
export function objectsIn(list: JsonNode, deposed: 'deposed' | 'deposed_key'): TerraformObject[] {
  return requireUnique(itemsIn(list).flatMap((at) => objectAt(at, deposed) ?? []));
}

/** Returns the managed resources of all modules in a state. An empty state has no `values`. */
export function objectsOfState(values: JsonNode): TerraformObject[] {
  const found: TerraformObject[] = [];
  const walk = (module: JsonNode): void => {
    found.push(...itemsIn(childNode(module, 'resources')).flatMap((at) => objectAt(at, 'deposed_key') ?? []));
    for (const child of itemsIn(childNode(module, 'child_modules'))) walk(child);
  };
  const root = optionalChild(values, 'root_module');
  if (hasValue(root)) walk(root);
  return requireUnique(found);
}

function requireUnique(objects: TerraformObject[]): TerraformObject[] {
  const seen = new Set<string>();
  for (const { address, at } of objects) {
    if (seen.has(address)) throw unreadable(at, 'duplicate address');
    seen.add(address);
  }
  return objects;
}

/** Registers the sensitive values of a state's resources and outputs. */
export function markState(values: JsonNode, masking: Pick<Masking, 'mark'>): void {
  for (const { at } of objectsOfState(values))
    markSensitive(masking, childNode(at, 'values').value, childNode(at, 'sensitive_values').value);
  for (const [, output] of membersIn(optionalChild(values, 'outputs')))
    if (childNode(output, 'sensitive').value === true) masking.mark(childNode(output, 'value').value);
}

/** Registers the sensitive `before` and `after` values of a change. */
export function markChange(change: JsonNode, masking: Pick<Masking, 'mark'>): void {
  if (!hasValue(change)) return;
  for (const phase of ['before', 'after'])
    markSensitive(masking, childNode(change, phase).value, childNode(change, `${phase}_sensitive`).value);
}

/** Registers the values and defaults of sensitive variables. */
export function markVariables(root: JsonNode, masking: Pick<Masking, 'mark'>): void {
  const variables = valueAt(childNode(root, 'configuration').value, ['root_module', 'variables']);
  if (!isMap(variables)) return;
  for (const [name, variable] of membersIn(childNode(root, 'variables'))) {
    const declaration = memberOf(variables, name);
    if (isMap(declaration) && memberOf(declaration, 'sensitive') === true) {
      masking.mark(childNode(variable, 'value').value);
      masking.mark(memberOf(declaration, 'default'));
    }
  }
}

/** What a plan's configuration spells out: its blocks, their arguments, and single constants and variables. */
export function namesInConfiguration(root: JsonNode): string[] {
  const names = new Set<string>();
  /** A constant map or list may be the secret itself. */
  function addSingle(value: Json | undefined): void {
    if (typeof value === 'string' || typeof value === 'number') names.add(String(value));
  }
  function visit(value: Json | undefined): void {
    if (isList(value)) value.forEach(visit);
    if (!isMap(value) || memberOf(value, 'sensitive') === true) return;
    for (const [key, member] of Object.entries(value)) {
      if (key === 'address' || key === 'constant_value' || key === 'default') addSingle(member);
      else visit(member);
      if (key === 'expressions' && isMap(member)) for (const argument of Object.keys(member)) names.add(argument);
    }
  }
  visit(childNode(root, 'configuration').value);
  for (const [, variable] of membersIn(childNode(root, 'variables'))) addSingle(childNode(variable, 'value').value);
  return [...names];
}

/** Yields each row's provider name, for engine detection. */
export function* providersIn(lists: readonly JsonNode[]): Generator<string> {
  for (const list of lists) {
    for (const row of itemsIn(list)) {
      const provider = childNode(row, 'provider_name').value;
      if (typeof provider === 'string') yield provider;
    }
  }
}
