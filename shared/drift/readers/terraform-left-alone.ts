/** Tells from a plan's JSON whether the configuration sets an attribute that the plan leaves alone. */
import { type AttributePath, differences, valueAt } from '../../json/attribute-path.ts';
import { childNode, rootNode } from '../../json/json-node.ts';
import { isList, type Json, jsonEquals, toPlainJson } from '../../json/json-value.ts';
import { markAt } from './parsing/sensitive-marks.ts';
import { argumentsAt, type ConfiguredValue, configuredValue } from './refresh/configured-value.ts';
import { isEmpty, isSameDocument, isSameSet } from './refresh/equivalence.ts';
import { textsOf } from './refresh/mirror.ts';
import { isCollectionOfParts } from './refresh/parts.ts';
import type { AttributeUses } from './refresh/refreshed.ts';
import { objectsIn, type TerraformObject } from './terraform.ts';
import { blockOf, configuredBlocks } from './terraform-graph.ts';

/**
 * Why the plan keeps the live value of an attribute that the configuration sets. `adopted`: the configuration has that value. `ignored`:
 * it has another, or names the attribute in `ignore_changes`. `ambiguous`: the plan does not give the expression's value, which may be null.
 */
type LeftAlone = 'adopted' | 'ignored' | 'ambiguous';

/** Undefined if the plan changes the attribute, or if the configuration does not set it. A part, such as an inline policy, is at most `ambiguous`. */
export type WhyLeftAlone = (address: string, path: AttributePath) => LeftAlone | undefined;

/**
 * Needs no drift in the plan, so it also answers for an edit that the state has recorded.
 * @param uses only settles whether an expression that is not constant is `ignored` or `ambiguous`.
 * @throws UnreadableError
 */
export function whyLeftAlone(plan: Json, uses: AttributeUses): WhyLeftAlone {
  const [planned, drifted] = [objectsByAddress(plan, 'resource_changes'), objectsByAddress(plan, 'resource_drift')];
  const blocks = configuredBlocks(plan);
  return (address, edited) => {
    const object = planned.get(address);
    if (!object) return undefined;
    const change = valueAt(object.at.value, ['change']);
    // Blocks of the attribute would make the plan remove any other part, unless they are `dynamic` and come to none.
    if (isCollectionOfParts(object.type, edited[0]))
      return uses(address, String(edited[0])) === 'sets' && keptPath(change, edited.slice(0, 1))
        ? 'ambiguous'
        : undefined;
    const path = keptPath(change, edited);
    if (!path) return undefined;
    const live = valueAt(change, ['before']);
    const recorded = valueAt(drifted.get(address)?.at.value, ['change', 'before']) ?? live;
    const block = blockOf(address) ?? '';
    const calls = block
      .split('/')
      .slice(0, -1)
      .map((call) => call.slice('module.'.length));
    const verdicts = argumentsAt(valueAt(blocks.get(block), ['expressions']), live, path).map((argument) =>
      verdictOn(configuredValue(plan, calls, argument.expression), {
        below: path.slice(argument.path.length),
        live: valueAt(live, argument.path),
        recorded: valueAt(recorded, argument.path),
        isNamed: uses(address, String(path[0])) === 'ignores',
      }),
    );
    return weakestFirst.find((verdict) => verdicts.includes(verdict));
  };
}

/** Decides between the blocks of a set. */
const weakestFirst = [undefined, 'ambiguous', 'ignored', 'adopted'] as const;

const objectsByAddress = (plan: Json, list: string): Map<string, TerraformObject> =>
  new Map(objectsIn(childNode(rootNode(plan), list), 'deposed').map((object) => [object.address, object]));

/** The path that the configuration would set, if the plan keeps the live value. The AWS provider computes `tags_all` from `tags`. */
function keptPath(change: Json | undefined, path: AttributePath): AttributePath | undefined {
  if (!['no-op', 'update'].includes(textsOf(valueAt(change, ['actions'])).join())) return undefined;
  if (path[0] !== 'tags_all') return keeps(change, path) ? path : undefined;
  const tag = ['tags', ...path.slice(1)];
  const isMirrored = jsonEquals(valueAt(change, ['before', ...tag]), valueAt(change, ['before', ...path]));
  const follows = isUnknown(change, path) ? isMirrored : keeps(change, path);
  return follows && keeps(change, tag) ? tag : undefined;
}

const isUnknown = (change: Json | undefined, path: AttributePath): boolean =>
  markAt(valueAt(change, ['after_unknown']), path) === true;

function keeps(change: Json | undefined, path: AttributePath): boolean {
  const [before, after] = [valueAt(change, ['before']), valueAt(change, ['after'])];
  // A position says nothing in a set whose items the plan changes, so all of a longer list has to stay.
  const listAt = path.findIndex((_step, depth) =>
    [before, after].some((object) => {
      const value = valueAt(object, path.slice(0, depth));
      return isList(value) && value.length > 1;
    }),
  );
  const whole = listAt < 0 ? path : path.slice(0, listAt);
  const changed = differences(valueAt(before, whole), valueAt(after, whole));
  return !isUnknown(change, whole) && changed.every((one) => isEmpty(one.before) && isEmpty(one.after));
}

interface Observed {
  /** From the argument to the edit, such as a tag's key. */
  readonly below: AttributePath;
  /** The whole argument now, and after the last apply. */
  readonly live: Json | undefined;
  readonly recorded: Json | undefined;
  /** `ignore_changes` names the argument or something in it. */
  readonly isNamed: boolean;
}

function verdictOn(configured: ConfiguredValue, { below, live, recorded, isNamed }: Observed): LeftAlone | undefined {
  // A null argument leaves a zero value in the state, unless the provider computes one.
  const wasSet = Boolean(recorded) && !isEmpty(recorded);
  if (configured.kind === 'computed') return isNamed && wasSet && !configured.usesNull ? 'ignored' : 'ambiguous';
  const { kind, value } = configured;
  const [wanted, found] = [valueAt(value, below), valueAt(live, below)];
  if (value === null || wanted === null) return undefined;
  // The expression may add a key that its variable lacks.
  const isComparable = kind === 'constant' || wanted !== undefined || !isNamed;
  if (isList(value) ? isSameSet(value, live ?? null) : isComparable && isSameValue(wanted, found)) return 'adopted';
  if (kind === 'constant') return wanted !== undefined || isNamed ? 'ignored' : 'ambiguous';
  return isNamed && (wasSet || isSameValue(value, recorded)) ? 'ignored' : 'ambiguous';
}

/** Terraform converts a number or a boolean to a string, and back, as the argument's type requires. */
function isSameValue(a: Json | undefined, b: Json | undefined): boolean {
  const textOf = (value: Json | undefined): string | undefined =>
    typeof value === 'string' || value === undefined ? value : JSON.stringify(toPlainJson(value));
  return differences(a, b).every(
    ({ before, after }) =>
      textOf(before) === textOf(after) || (isEmpty(before) && isEmpty(after)) || isSameDocument(before, after),
  );
}
