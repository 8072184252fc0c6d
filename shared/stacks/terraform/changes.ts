import { canonicalJson } from '../../approvals/canonical-json.ts';
import { createMasking } from '../../drift/masking.ts';
import { plain } from '../../drift/readers/disclose.ts';
import { isList, isMap, type Json, same } from '../../drift/readers/json.ts';
import { differences, pathText, valueAt, type Way } from '../../drift/readers/paths.ts';
import { flagIn, isThere, itemsIn, mapIn, membersIn, type Place, textIn, textOf, textOrNone, token, under, whole } from '../../drift/readers/place.ts';
import { deposedAddress } from '../../drift/readers/reading.ts';
import type { Shown } from '../../drift/readers/show.ts';
import { addressIn, evidenceOf } from '../../drift/readers/terraform.ts';
import { markPlan } from '../../drift/readers/terraform-plan.ts';
import { type Fingerprint, fingerprint } from '../../secrets/fingerprint.ts';
import type { FingerprintKey } from '../../secrets/keys.ts';
import type { Mask, ResourceValues } from '../diff/attributes.ts';
import { publicValues } from '../diff/public-values.ts';
import { NotUnderstoodError } from '../not-understood.ts';
import type { StackAction, StackChange } from '../tool-work.ts';
import { actionsOf, previousAddressOf } from './actions.ts';
import { isUnknown, unknownIn } from './unknown.ts';

export interface ChangeContext {
  readonly key: FingerprintKey;
  /** The attributes whose values may be shown. */
  readonly show: readonly Shown[];
  /** Masks the secrets that the job knows and the plan does not mark. */
  readonly mask?: Mask;
}

/**
 * Converts a plan's `show -json` output to one change per changed resource, deposed object or root output, sorted by address.
 * @throws UnsupportedPlanError for unknown actions or unsupported work.
 * @throws UnreadableError if the document is not a complete plan.
 */
export function changesOfPlan(document: Json, context: ChangeContext): StackChange[] {
  const root = whole(document);
  evidenceOf(root, 'terraform', 'show -json <plan>');
  // Require `planned_values`, or a state document would pass as an empty plan.
  mapIn(under(root, 'planned_values'));
  refuseOtherWork(root);
  const masking = createMasking();
  markPlan(root, masking);
  const drifted = driftedIn(root);
  const rows = itemsIn(under(root, 'resource_changes')).flatMap((row) => resourceChange(row, context.key, drifted) ?? []);
  const outputs = membersIn(under(root, 'output_changes')).flatMap(([name, change]) => outputChange(name, change, context.key) ?? []);
  const changes = [...rows, ...outputs].sort((a, b) => (a.address < b.address ? -1 : 1));
  const twice = changes.find(({ address }, index) => changes[index + 1]?.address === address);
  if (twice !== undefined) throw new NotUnderstoodError('The plan contains a duplicate resource address.', twice.address);
  const values = valuesOfPlan(document);
  const mask: Mask = (text) => masking.maskText(context.mask?.(text) ?? text);
  return changes.map((change) => {
    const own = values.get(change.address);
    return own === undefined || change.actions.join() === 'forget' ? change : { ...change, ...publicValues(change, own, context.show, mask) };
  });
}

/** The unmasked values of each resource and output of a plan, by address. An output is one attribute with the output's name. */
export function valuesOfPlan(document: Json): Map<string, ResourceValues> {
  const root = whole(document);
  const valuesOf = (part: (name: string) => Json | undefined): ResourceValues => ({
    before: part('before'),
    after: part('after'),
    unknown: part('after_unknown'),
    sensitive: [part('before_sensitive'), part('after_sensitive')],
  });
  return new Map([
    ...itemsIn(under(root, 'resource_changes')).map((row) => [addressOf(row), valuesOf((part) => under(under(row, 'change'), part).value)] as const),
    ...membersIn(under(root, 'output_changes')).map(
      ([name, change]) => [`output.${name}`, valuesOf((part) => ({ [name]: under(change, part).value ?? null }))] as const,
    ),
  ]);
}

/** Work outside `resource_changes` would be applied without being shown to approvers. */
function refuseOtherWork(root: Place): void {
  if (flagIn(under(root, 'errored'))) throw new NotUnderstoodError('The plan failed partway and is incomplete.');
  for (const part of ['deferred_changes', 'action_invocations', 'deferred_action_invocations']) {
    const first = itemsIn(under(root, part))[0];
    if (first === undefined) continue;
    const at = part === 'deferred_changes' ? under(first, 'resource_change') : first;
    const address = textOrNone(under(at, 'address'), /^[^\p{Cc}]{1,4096}$/u, 'an address');
    throw new NotUnderstoodError('The plan has deferred changes or action invocations, which this version of Lockkeeper cannot display.', address);
  }
}

function resourceChange(row: Place, key: FingerprintKey, drifted: Drifted): StackChange | undefined {
  // Ephemeral resources exist only while the tool runs and are never in the state.
  if (textOf(under(row, 'mode'), token, 'a mode') === 'ephemeral') return undefined;
  const address = addressOf(row);
  const actions = actionsOf(row, address);
  if (actions.length === 0) return undefined;
  const type = textIn(under(row, 'type'));
  const change = under(row, 'change');
  const previousAddress = previousAddressOf(row);
  const replacePaths = replacePathsOf(change);
  return {
    address,
    type,
    actions,
    ...(previousAddress === undefined ? {} : { previousAddress }),
    paths: [...new Set([...pathsOf(change), ...replacePaths])].sort(),
    ...(replacePaths.length === 0 ? {} : { replacePaths }),
    ...sidesOf(change, key),
    ...(previousAddress === undefined && putsBack(actions, change, drifted.get(address)) ? { putsBack: true } : {}),
  };
}

function addressOf(row: Place): string {
  const current = addressIn(under(row, 'address'));
  const deposed = textOrNone(under(row, 'deposed'), /^[0-9a-f]{1,32}$/, 'the key of a deposed object');
  return deposed === undefined ? current : deposedAddress(current, deposed);
}

/** The values in the state for each resource that the refresh found changed or deleted. */
type Drifted = ReadonlyMap<string, Json | undefined>;

const driftedIn = (root: Place): Drifted =>
  new Map(itemsIn(under(root, 'resource_drift')).map((row) => [addressOf(row), under(under(row, 'change'), 'before').value]));

/** Whether every known changed value returns to the value recorded in the state. */
function putsBack(actions: readonly StackAction[], change: Place, recorded: Json | undefined): boolean {
  if (!isMap(recorded) || actions.length !== 1) return false;
  const [before, after] = [under(change, 'before').value, under(change, 'after').value];
  if (actions[0] !== 'update' && actions[0] !== 'create') return false;
  const moved = actions[0] === 'update' ? differences(before, after) : differences(recorded, after);
  return moved.every(({ way }) => isUnknown(under(change, 'after_unknown').value, way) || same(valueAt(recorded, way), valueAt(after, way)));
}

/** Returns the changed attribute paths. Creates and deletes list none. */
function pathsOf(change: Place): string[] {
  const [before, after] = [under(change, 'before'), under(change, 'after')];
  if (!isThere(before) || !isThere(after)) return [];
  return differences(before.value, after.value).map(({ way }) => pathText(way));
}

function replacePathsOf(change: Place): string[] {
  const ways = itemsIn(under(change, 'replace_paths')).map((path) =>
    itemsIn(path).map(({ value }): Way[number] => (typeof value === 'number' ? value : String(value))),
  );
  return [...new Set(ways.map(pathText))].sort();
}

/**
 * Fingerprints the whole resource before and after, keeping unknown values distinct from known ones. Secrets are included, so a rotation
 * counts as a change.
 */
function sidesOf(change: Place, key: FingerprintKey): { readonly before?: Fingerprint; readonly after?: Fingerprint } {
  const [before, after, unknown] = ['before', 'after', 'after_unknown'].map((name) => under(change, name).value);
  const left = unknownIn(unknown);
  const known = after === null && left !== undefined ? undefined : after;
  return {
    ...(before === null || before === undefined ? {} : { before: fingerprint(key, canonicalJson(plain(before))) }),
    ...(known === null && left === undefined
      ? {}
      : {
          after: fingerprint(
            key,
            canonicalJson({ ...(known === undefined ? {} : { known: plain(known) }), ...(left === undefined ? {} : { unknown: plain(left) }) }),
          ),
        }),
  };
}

const outputActions: Readonly<Record<string, StackAction>> = { create: 'create', update: 'update', delete: 'delete' };

/** Output changes must be applied too, because later lines may depend on them. */
function outputChange(name: string, change: Place, key: FingerprintKey): StackChange | undefined {
  const actions = under(change, 'actions').value;
  const action = isList(actions) && actions.length === 1 ? String(actions[0]) : '';
  if (action === 'no-op') return undefined;
  const known = outputActions[action];
  if (known === undefined) throw new NotUnderstoodError('The plan contains an action that this version of Lockkeeper does not support.', `output.${name}`);
  return { address: `output.${name}`, type: 'output', actions: [known], paths: [], ...sidesOf(change, key) };
}
