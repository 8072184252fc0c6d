/** Collects from a plan's JSON what is needed to tell edits from the other results of its refresh. */
import { type AttributePath, differences, formatAttributePath, valueAt } from '../../json/attribute-path.ts';
import { childNode, type JsonNode, mapIn, optionalChild } from '../../json/json-node.ts';
import { isList, isMap, type Json, jsonEquals } from '../../json/json-value.ts';
import type { SetApart } from '../format/record.ts';
import { byKey, type MarkedDifference } from './parsing/disclose.ts';
import { isMarked } from './parsing/sensitive-marks.ts';
import { isRevisionMark } from './refresh/aws-computed.ts';
import { siblingTagFinder } from './refresh/aws-tags.ts';
import { compareResource } from './refresh/compare-resource.ts';
import { isEmpty } from './refresh/equivalence.ts';
import { textsOf } from './refresh/mirror.ts';
import { type Instance, isCollectionOfParts, managedBy, mirrorsOf } from './refresh/parts.ts';
import type { AttributeUses, Refreshed } from './refresh/refreshed.ts';
import { objectsIn, objectsOfState, type TerraformObject } from './terraform.ts';
import { blockOf, configuredBlocks } from './terraform-graph.ts';
import type { WhyLeftAlone } from './terraform-left-alone.ts';

export interface RefreshResult {
  readonly edits: readonly MarkedDifference[];
  readonly setApart: readonly SetApart[];
}

/** The results by address, for each resource that the refresh changed or that can hold undeclared parts. @throws UnreadableError */
export function refreshResults(
  root: JsonNode,
  uses: AttributeUses,
  leftAlone?: WhyLeftAlone,
): Map<string, RefreshResult> {
  const [drifted = [], planned = []] = ['resource_drift', 'resource_changes'].map((name) =>
    objectsIn(childNode(root, name), 'deposed'),
  );
  const plans = new Map(planned.map((object) => [object.address, changeOf(object).value]));
  const siblingsOf = siblingFinder(root, drifted);
  const tagsOf = siblingTagFinder(withValues([...planned, ...drifted], 'change', 'before'));

  function compare(object: TerraformObject, livePhase: 'before' | 'after'): [string, RefreshResult] {
    const { address, current, type } = object;
    const change = changeOf(object);
    const [recorded, live] = [mapIn(childNode(change, 'before')), mapIn(childNode(change, livePhase))];
    const { edits, setApart } = compareResource({
      type,
      recorded,
      live,
      siblingTags: tagsOf(live),
      ...intentOf(plans.get(address), recorded),
      useOf: (attribute) => uses(current, attribute),
      hasSibling: siblingsOf({ ...object, values: live }),
    });
    const marks = ['before_sensitive', 'after_sensitive'].map((name) => childNode(change, name).value);
    // Marks follow positions, which the paths of a mirror's parts lack.
    const isSensitive = (path: AttributePath): boolean =>
      marks.some((mark) =>
        isMarked(mark, mirrorsOf(type).some(({ attribute }) => attribute === path[0]) ? path.slice(0, 1) : path),
      );
    const result = {
      setApart,
      edits: edits.map((edit) => (isSensitive(edit.segments) ? { ...edit, sensitive: true } : edit)),
    };
    return [address, leftAlone ? withoutEditsLeftAlone(object, result, leftAlone) : result];
  }

  const mirroring = planned.filter(
    (object) => mirrorsOf(object.type).length > 0 && isMap(childNode(changeOf(object), 'before').value),
  );
  const updated = drifted.filter((object) => jsonEquals(childNode(changeOf(object), 'actions').value, ['update']));
  return new Map([...mirroring.map((one) => compare(one, 'before')), ...updated.map((one) => compare(one, 'after'))]);
}

/** Sets apart the edits that the configuration ignores, and drops those that it has adopted. */
function withoutEditsLeftAlone(
  { address, type }: TerraformObject,
  { edits, setApart }: RefreshResult,
  why: WhyLeftAlone,
): RefreshResult {
  const all = edits
    .flatMap((edit) => (isCollectionOfParts(type, edit.segments[0]) ? [edit] : byKey(edit)))
    .map((edit) => ({ edit, path: formatAttributePath(edit.segments), verdict: why(address, edit.segments) }));
  const ignored = all
    .filter(({ verdict }) => verdict === 'ignored')
    .map(({ path }): SetApart => ({ path, reason: 'ignored', by: 'configuration' }));
  const left = all.filter(({ verdict }) => verdict !== 'ignored' && verdict !== 'adopted');
  const isExplained = left.length < all.length && left.every(({ path }) => isRevisionMark(type, path));
  const counters = isExplained ? left.map(({ path }): SetApart => ({ path, reason: 'computed' })) : [];
  return { edits: isExplained ? [] : left.map(({ edit }) => edit), setApart: [...setApart, ...ignored, ...counters] };
}

const changeOf = ({ at }: TerraformObject): JsonNode => childNode(at, 'change');

/** @param change the resource's planned change, whose `before` is the live value. */
function intentOf(change: Json | undefined, recorded: Json): Pick<Refreshed, 'planFor' | 'restores'> {
  const at = (...path: AttributePath): Json | undefined => valueAt(change, path);
  function planFor(name: string): ReturnType<Refreshed['planFor']> {
    const forcing = at('replace_paths');
    if (isList(forcing) && forcing.some((path) => valueAt(path, [0]) === name)) return 'changes';
    if (!['no-op', 'update'].includes(textsOf(at('actions')).join()) || at('after_unknown', name) === true)
      return 'unknown';
    const changed = differences(at('before', name), at('after', name));
    return changed.every(({ before, after }) => isEmpty(before) && isEmpty(after)) ? 'keeps' : 'changes';
  }
  function restores(path: AttributePath): boolean {
    const value = valueAt(recorded, path);
    // A changed item of a set is planned anew, with null wherever the refresh had filled in a zero.
    if (value === null && path.length > 1) return false;
    return planFor(String(path[0])) === 'changes' && jsonEquals(at('after', ...path), value);
  }
  return { planFor, restores };
}

type Placed = Instance & Pick<TerraformObject, 'current'>;

const withValues = (objects: readonly TerraformObject[], ...path: AttributePath): Placed[] =>
  objects.flatMap(({ at, type, current }) => {
    const values = valueAt(at.value, path);
    return isMap(values) ? [{ type, current, values }] : [];
  });

const byPart = (instances: readonly Placed[]): Map<string, { readonly sibling: Placed }[]> =>
  Map.groupBy(
    instances.flatMap((sibling) => managedBy(sibling).map(({ id }) => ({ id, sibling }))),
    ({ id }) => id,
  );

function siblingFinder(
  root: JsonNode,
  drifted: readonly TerraformObject[],
): (parent: Placed) => Refreshed['hasSibling'] {
  const refreshed = optionalChild(childNode(root, 'prior_state'), 'values');
  const live = withValues(objectsOfState(refreshed), 'values');
  const siblings = { live: byPart(live), recorded: byPart(withValues(drifted, 'change', 'before')) };
  const nameOf = ({ type, values }: Placed): string => `${type} ${textsOf(values['id'])}`;
  const namesakes = Map.groupBy(live, nameOf);
  const blocks = configuredBlocks(root.value ?? null);
  const providerOf = ({ current }: Placed): Json | undefined =>
    valueAt(blocks.get(blockOf(current) ?? ''), ['provider_config_key']);
  // One root can have roles of the same name in several accounts.
  const isForNamesake = (sibling: Placed, parent: Placed): boolean =>
    providerOf(sibling) !== providerOf(parent) &&
    (namesakes.get(nameOf(parent)) ?? []).some((other) => providerOf(other) === providerOf(sibling));
  return (parent) => (part, when) =>
    (siblings[when].get(part) ?? []).some(({ sibling }) => !isForNamesake(sibling, parent));
}
