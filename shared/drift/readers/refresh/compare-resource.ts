import { type Difference, differences, formatAttributePath } from '../../../json/attribute-path.ts';
import { isList, type Json, memberOf } from '../../../json/json-value.ts';
import type { SetApart } from '../../format/record.ts';
import { isComputedByAws } from './aws-computed.ts';
import { withoutTags } from './aws-tags.ts';
import { documentIn, isEmpty, isSameDocument, isSameSet } from './equivalence.ts';
import type { Mirror } from './mirror.ts';
import { mirrorsOf, partId, partsOf } from './parts.ts';
import type { Edit, Refreshed, Verdict } from './refreshed.ts';

/** Divides what a refresh found into edits and the rest. A difference is an edit unless a rule explains it. */
export function compareResource(resource: Refreshed): { readonly edits: Edit[]; readonly setApart: SetApart[] } {
  const edits: Edit[] = [];
  const setApart: SetApart[] = [];
  for (const name of new Set([...Object.keys(resource.recorded), ...Object.keys(resource.live)])) {
    for (const verdict of new Set(compareAttribute(resource, name))) {
      if (typeof verdict === 'string') setApart.push({ path: formatAttributePath([name]), reason: verdict });
      else edits.push(verdict);
    }
  }
  return { edits, setApart };
}

function compareAttribute(resource: Refreshed, name: string): Verdict[] {
  const { type, recorded, live } = resource;
  const found = differences(memberOf(recorded, name), memberOf(live, name), [name]).filter(
    ({ before, after }) => !(isEmpty(before) && isEmpty(after)),
  );
  const mirror = mirrorsOf(type).find(({ attribute }) => attribute === name);
  if (mirror && typeof live['id'] === 'string' && resource.planFor(name) !== 'changes') {
    const verdicts = compareParts(resource, mirror);
    if (verdicts.length > 0 || found.length === 0) return verdicts;
    if (mirror.kind === 'collection') return ['reformatted'];
    if (resource.hasSibling(partId(mirror, live['id']), 'live')) return ['sibling'];
  }
  if (found.length === 0) return [];
  if (hasSiblingTags(resource, name)) return compareTags(resource, name);
  if (isComputedByAws(type, name, live)) return ['computed'];
  const verdicts = found.map((difference) => explain(resource, name, difference));
  return verdicts.some((one) => typeof one !== 'string') && isReordered(resource, name) ? ['reformatted'] : verdicts;
}

const hasSiblingTags = (resource: Refreshed, name: string): boolean =>
  ['tags', 'tags_all'].includes(name) && resource.siblingTags.length > 0 && resource.planFor(name) !== 'changes';

function compareTags({ recorded, live, siblingTags }: Refreshed, name: string): Verdict[] {
  const edits = differences(withoutTags(recorded[name], siblingTags), withoutTags(live[name], siblingTags), [name]);
  return edits.length > 0 ? edits : ['sibling'];
}

function explain(resource: Refreshed, name: string, difference: Difference): Verdict {
  const { before, after, segments } = difference;
  if (resource.restores(segments)) return difference;
  if (isSameDocument(before, after)) return 'reformatted';
  if (before !== null || after === undefined) return difference;
  if (after === false || after === 0) return 'filled-in';
  // A new list, map or document is somebody's content, not a default.
  const isDefault = typeof after !== 'object' && documentIn(after) === undefined;
  return isDefault && isAccepted(resource, name) ? 'filled-in' : difference;
}

/** The JSON has sets as lists. If the order of a configured list mattered, the plan would restore it. */
function isReordered(resource: Refreshed, name: string): boolean {
  const [before, after] = [resource.recorded[name], resource.live[name]];
  return isList(before) && isList(after) && isSameSet(before, after) && isAccepted(resource, name);
}

/** Whether the provider has compared the live value with the configuration, and keeps it. */
const isAccepted = (resource: Refreshed, name: string): boolean =>
  resource.planFor(name) === 'keeps' && ['omits', 'sets'].includes(resource.useOf(name));

/** Compares a mirror part by part. An edit of a part that has a sibling is the sibling's drift. */
function compareParts(resource: Refreshed, mirror: Mirror): Verdict[] {
  const [recorded, live] = [partsOf(mirror, resource.recorded), partsOf(mirror, resource.live)];
  return [
    ...[...live].flatMap(([id, value]) => livePart(resource, mirror, id, recorded.get(id), value)),
    ...[...recorded].flatMap(([id, value]) => (live.has(id) ? [] : removedPart(resource, mirror, id, value))),
  ];
}

function livePart(resource: Refreshed, mirror: Mirror, id: string, before: Json | undefined, after: Json): Verdict[] {
  const isRecorded = before !== undefined && isSameSet(before, after);
  if (resource.hasSibling(id, 'live')) return isRecorded ? [] : ['sibling'];
  const editsSince = (expected: Json | undefined): Edit[] =>
    editsOf(mirror, id, expected, after).map((edit) => ({ ...edit, part: id }));
  if (!isRecorded) return editsSince(mirror.kind === 'setting' ? resource.recorded[mirror.attribute] : before);
  if (mirror.madeBy !== 'user' || resource.useOf(mirror.attribute) !== 'omits') return [];
  // Every apply saves the refreshed state, so the state does not tell that a part belongs there.
  return mirror.isDefault?.(after) ? ['default'] : editsSince(mirror.kind === 'setting' ? mirror.initial : undefined);
}

function removedPart(resource: Refreshed, mirror: Mirror, id: string, before: Json): Verdict[] {
  const { attribute, kind, madeBy } = mirror;
  const edits = editsOf(mirror, id, before, kind === 'setting' ? resource.live[attribute] : undefined);
  // A sibling can turn a setting off. If it still lists an item that is gone, it has missed an edit.
  if (resource.hasSibling(id, 'live')) return kind === 'setting' ? ['sibling'] : edits;
  if (resource.hasSibling(id, 'recorded')) return ['sibling'];
  const use = resource.useOf(attribute);
  const isUnwanted = use === 'omits' || (use === 'sets' && resource.planFor(attribute) === 'keeps');
  return madeBy === 'user' && isUnwanted ? ['removed'] : edits;
}

/** An item's path has its id, because its position changes with its neighbors. */
const editsOf = ({ kind, attribute }: Mirror, id: string, before: Json | undefined, after: Json | undefined): Edit[] =>
  kind === 'setting' ? differences(before, after, [attribute]) : [{ segments: [attribute, `#${id}`], before, after }];
