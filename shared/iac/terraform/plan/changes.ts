import { createMasking } from '../../../drift/format/masking.ts';
import { fingerprintJson } from '../../../drift/readers/parsing/disclose.ts';
import { deposedAddress } from '../../../drift/readers/parsing/reading.ts';
import type { ShowPattern } from '../../../drift/readers/parsing/show.ts';
import { isEmpty, isSameDocument } from '../../../drift/readers/refresh/equivalence.ts';
import { addressIn, evidenceOf, objectsOfState } from '../../../drift/readers/terraform.ts';
import { markPlan } from '../../../drift/readers/terraform-plan.ts';
import { type AttributePath, differences, formatAttributePath, valueAt } from '../../../json/attribute-path.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import {
  childNode,
  flagIn,
  hasValue,
  itemsIn,
  type JsonNode,
  mapIn,
  membersIn,
  optionalChild,
  rootNode,
  textIn,
  textOf,
  textOrNone,
  tokenPattern,
} from '../../../json/json-node.ts';
import { isList, isMap, type Json, jsonEquals } from '../../../json/json-value.ts';
import type { StackAction, StackChange } from '../../../model/iac/tool-work.ts';
import type { FingerprintKey } from '../../../secrets/keys.ts';
import type { Mask, ResourceValues } from '../../diff/attributes.ts';
import { publicValues } from '../../diff/full-diff.ts';
import { configuredUnknowns } from './configured-unknown.ts';
import { isUnknown, unknownIn } from './unknown.ts';

export interface ChangeContext {
  readonly key: FingerprintKey;
  /** The attributes whose values may be shown. */
  readonly show: readonly ShowPattern[];
  /** Masks the secrets that the job knows and the plan does not mark. */
  readonly mask?: Mask;
}

/**
 * Converts a plan's `show -json` output to one change per changed resource, deposed object or root output, sorted by address.
 * @throws UnsupportedPlanError for unknown actions or unsupported work.
 * @throws UnreadableError if the document is not a complete plan.
 */
export function changesOfPlan(document: Json, context: ChangeContext): StackChange[] {
  const root = rootNode(document);
  evidenceOf(root, 'terraform', 'show -json <plan>');
  // Require `planned_values`, or a state document would pass as an empty plan.
  mapIn(childNode(root, 'planned_values'));
  rejectUnsupportedWork(root);
  const masking = createMasking();
  markPlan(root, masking);
  const drifted = driftedIn(root);
  const rows = itemsIn(childNode(root, 'resource_changes')).flatMap((row) => {
    const change = resourceChange(row, context.key, drifted);
    const unknown = change ? configuredUnknowns(document, row.value) : [];
    return change ? { ...change, ...(unknown.length > 0 && { unknown }) } : [];
  });
  const outputs = membersIn(childNode(root, 'output_changes')).flatMap(
    ([name, change]) => outputChange(name, change, context.key) ?? [],
  );
  const changes = [...rows, ...outputs].sort((a, b) => (a.address < b.address ? -1 : 1));
  const duplicate = changes.find(({ address }, index) => changes[index + 1]?.address === address);
  if (duplicate !== undefined)
    throw new UnsupportedPlanError('The plan contains a duplicate resource address.', duplicate.address);
  const values = valuesOfPlan(document);
  const mask: Mask = (text) => masking.maskText(context.mask?.(text) ?? text);
  return changes.map((change) => {
    const own = values.get(change.address);
    return own === undefined || change.actions.join() === 'forget'
      ? change
      : { ...change, ...publicValues(change, own, context.show, mask) };
  });
}

/** The unmasked values of each resource and output of a plan, by address. An output is one attribute with the output's name. */
export function valuesOfPlan(document: Json): Map<string, ResourceValues> {
  const root = rootNode(document);
  const valuesOf = (part: (name: string) => Json | undefined): ResourceValues => ({
    before: part('before'),
    after: part('after'),
    unknown: part('after_unknown'),
    sensitive: [part('before_sensitive'), part('after_sensitive')],
  });
  return new Map([
    ...itemsIn(childNode(root, 'resource_changes')).map(
      (row) => [addressOf(row), valuesOf((part) => childNode(childNode(row, 'change'), part).value)] as const,
    ),
    ...membersIn(childNode(root, 'output_changes')).map(
      ([name, change]) =>
        [`output.${name}`, valuesOf((part) => ({ [name]: childNode(change, part).value ?? null }))] as const,
    ),
  ]);
}

/** Work outside `resource_changes` would be applied without being shown to approvers. */
function rejectUnsupportedWork(root: JsonNode): void {
  if (flagIn(childNode(root, 'errored'))) throw new UnsupportedPlanError('The plan failed partway and is incomplete.');
  for (const part of ['deferred_changes', 'action_invocations', 'deferred_action_invocations']) {
    const first = itemsIn(childNode(root, part))[0];
    if (first === undefined) continue;
    const at = part === 'deferred_changes' ? childNode(first, 'resource_change') : first;
    const address = textOrNone(childNode(at, 'address'), /^[^\p{Cc}]{1,4096}$/u, 'an address');
    throw new UnsupportedPlanError(
      'The plan has deferred changes or action invocations, which this version of Lockkeeper cannot display.',
      address,
    );
  }
}

function resourceChange(row: JsonNode, key: FingerprintKey, drifted: PriorValues): StackChange | undefined {
  // Ephemeral resources exist only while the tool runs and are never in the state.
  if (textOf(childNode(row, 'mode'), tokenPattern, 'a mode') === 'ephemeral') return undefined;
  const address = addressOf(row);
  const actions = actionsOf(row, address);
  if (actions.length === 0) return undefined;
  const type = textIn(childNode(row, 'type'));
  const change = childNode(row, 'change');
  const previousAddress = previousAddressOf(row);
  const replacePaths = replacePathsOf(change);
  return {
    address,
    type,
    actions,
    ...(previousAddress === undefined ? {} : { previousAddress }),
    paths: [...new Set([...pathsOf(change), ...replacePaths])].sort(),
    ...(replacePaths.length === 0 ? {} : { replacePaths }),
    ...fingerprintsOf(change, key),
    ...(previousAddress === undefined && onlyRevertsDrift(actions, change, drifted.get(address))
      ? { putsBack: true }
      : {}),
  };
}

function addressOf(row: JsonNode): string {
  const current = addressIn(childNode(row, 'address'));
  const deposed = textOrNone(childNode(row, 'deposed'), /^[0-9a-f]{1,32}$/, 'the key of a deposed object');
  return deposed === undefined ? current : deposedAddress(current, deposed);
}

/** The values in the state for each resource that the refresh found changed or deleted. */
type PriorValues = ReadonlyMap<string, Json | undefined>;

const driftedIn = (root: JsonNode): PriorValues =>
  new Map(
    itemsIn(childNode(root, 'resource_drift')).map((row) => [
      addressOf(row),
      childNode(childNode(row, 'change'), 'before').value,
    ]),
  );

/** Whether every known changed value returns to the value recorded in the state. */
function onlyRevertsDrift(actions: readonly StackAction[], change: JsonNode, recorded: Json | undefined): boolean {
  if (!isMap(recorded) || actions.length !== 1) return false;
  const [before, after] = [childNode(change, 'before').value, childNode(change, 'after').value];
  if (actions[0] !== 'update' && actions[0] !== 'create') return false;
  const changed = actions[0] === 'update' ? differences(before, after) : differences(recorded, after);
  return changed.every(
    ({ segments }) =>
      isUnknown(childNode(change, 'after_unknown').value, segments) ||
      [recorded, after].every((object) => isEmpty(valueAt(object, segments))) ||
      isSameDocument(valueAt(recorded, segments), valueAt(after, segments)) ||
      jsonEquals(valueAt(recorded, segments), valueAt(after, segments)),
  );
}

/** Returns the changed attribute paths. Creates and deletes list none. */
function pathsOf(change: JsonNode): string[] {
  const [before, after] = [childNode(change, 'before'), childNode(change, 'after')];
  if (!hasValue(before) || !hasValue(after)) return [];
  return differences(before.value, after.value).map(({ segments }) => formatAttributePath(segments));
}

function replacePathsOf(change: JsonNode): string[] {
  const segmentLists = itemsIn(childNode(change, 'replace_paths')).map((path) =>
    itemsIn(path).map(({ value }): AttributePath[number] => (typeof value === 'number' ? value : String(value))),
  );
  return [...new Set(segmentLists.map(formatAttributePath))].sort();
}

/**
 * Fingerprints the whole resource before and after, keeping unknown values distinct from known ones. Secrets are included, so a rotation
 * counts as a change.
 */
function fingerprintsOf(change: JsonNode, key: FingerprintKey): Pick<StackChange, 'before' | 'after'> {
  const [before, after, unknown] = ['before', 'after', 'after_unknown'].map((name) => childNode(change, name).value);
  const unknownParts = unknownIn(unknown);
  const known = after === null && unknownParts !== undefined ? undefined : after;
  const isRemoved = known === null && unknownParts === undefined;
  return {
    ...(before !== null && before !== undefined && { before: fingerprintJson(key, before) }),
    ...(!isRemoved && { after: fingerprintJson(key, definedFields({ known, unknown: unknownParts })) }),
  };
}

const outputActions: Readonly<Record<string, StackAction>> = { create: 'create', update: 'update', delete: 'delete' };

/** Output changes must be applied too, because later lines may depend on them. */
function outputChange(name: string, change: JsonNode, key: FingerprintKey): StackChange | undefined {
  const actions = childNode(change, 'actions').value;
  const action = isList(actions) && actions.length === 1 ? String(actions[0]) : '';
  if (action === 'no-op') return undefined;
  const known = outputActions[action];
  if (known === undefined)
    throw new UnsupportedPlanError(
      'The plan contains an action that this version of Lockkeeper does not support.',
      `output.${name}`,
    );
  return { address: `output.${name}`, type: 'output', actions: [known], paths: [], ...fingerprintsOf(change, key) };
}

/** Every resource in `show -json` of a plan, changed or not. Data sources that were read are only in its state. */
export function addressesOfPlan(document: Json): string[] {
  const root = rootNode(document);
  const state = optionalChild(optionalChild(root, 'prior_state'), 'values');
  const planned = itemsIn(childNode(root, 'resource_changes'))
    .flatMap((row) => [childNode(row, 'address'), childNode(row, 'previous_address')])
    .filter(hasValue)
    .map(textIn);
  return [...planned, ...objectsOfState(state).map(({ address }) => address)];
}

/** The tool's plan uses a feature that this version cannot display, so it must not be approved or applied. */
export class UnsupportedPlanError extends Error {
  readonly address: string | undefined;

  /** @param message must not quote values from the plan. */
  constructor(message: string, address?: string) {
    super(message);
    this.address = address;
  }
}

/** The action lists used by Terraform 1.5 to 1.14 and OpenTofu 1.6 to 1.12, in execution order. */
const known: Readonly<Record<string, readonly StackAction[]>> = {
  'no-op': [],
  create: ['create'],
  read: ['read'],
  update: ['update'],
  delete: ['delete'],
  forget: ['forget'],
  'delete,create': ['delete', 'create'],
  'create,delete': ['create', 'delete'],
  'create,forget': ['create', 'forget'],
  'forget,create': ['forget', 'create'],
};

/**
 * Returns the actions of a `resource_changes` row: empty for a no-op, prefixed with `import` for an import, and `none` for a pure move.
 * @throws UnsupportedPlanError for an unknown action.
 */
function actionsOf(row: JsonNode, address: string): readonly StackAction[] {
  const change = childNode(row, 'change');
  const named = itemsIn(childNode(change, 'actions')).map(textIn).join(',');
  const actions = Object.hasOwn(known, named) ? known[named] : undefined;
  if (actions === undefined)
    throw new UnsupportedPlanError(
      'The plan contains an action that this version of Lockkeeper does not support.',
      address,
    );
  if (hasValue(childNode(change, 'importing'))) return ['import', ...actions];
  return actions.length === 0 && previousAddressOf(row) !== undefined ? ['none'] : actions;
}

const previousAddressOf = (row: JsonNode): string | undefined =>
  textOrNone(childNode(row, 'previous_address'), /^[^\p{Cc}]{1,4096}$/u, 'an address');
