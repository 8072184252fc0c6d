import type { Problem } from '../../../../errors/error.ts';
import { descendantsOf } from '../../../../json/members.ts';
import { isWithin, valueAt } from '../../../../json/pointer.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import { collapseTree } from '../../../../plan/params/value-tree.ts';
import { literalValue } from '../../../params/created-fields.ts';
import { serverProfiles } from '../../../servers/profiles.ts';
import { maskWarnings, type Update } from '../../unmanaged/body.ts';
import { differingFields } from '../diff/changes.ts';
import type { LiveObject } from '../find/locate.ts';
import { sourcePath } from '../line/recall.ts';
import { isKept, type ResourceSpec } from '../line/spec.ts';
import { writeFor } from './requests.ts';
import { updateIn } from './update.ts';

/** Says in the plan what the coming update may not keep. */
export function updateWarnings(spec: ResourceSpec, found: LiveObject, call: OpCall): Problem[] {
  if (!spec.update || spec.update.graphql || differingFields(spec, found.item).length === 0) return [];
  const fields = spec.fields.map(({ field, tree }) => ({
    field,
    tree: isKept(tree) || collapseTree(tree, field).kind === 'known' ? tree : literalValue(''),
  }));
  const update = updateIn(writeFor({ ...spec, fields }, found), found, call);
  return update ? [...maskWarnings(update), ...replacedLists(spec.label, update)] : [];
}

/** What the server's profile knows of the change's effect on other objects. */
export async function serverWarnings(spec: ResourceSpec, { item, id }: LiveObject, call: OpCall): Promise<Problem[]> {
  const changes = (name: string, from: unknown): boolean => {
    const fields = spec.fields.filter(({ field }) => isWithin(field, name));
    return differingFields({ ...spec, fields }, { [name]: from }).length > 0;
  };
  const object = { path: sourcePath(spec.recall), id, item, changes };
  const warnings = await Promise.all(serverProfiles.map((profile) => profile.planWarning?.(object, call)));
  return warnings.filter((warning) => warning !== undefined);
}

const covers = (sent: unknown, held: unknown): boolean =>
  descendantsOf([held]).every(({ pointer, value }) => typeof value === 'object' || valueAt([sent], pointer) === value);

/** A list in `update.body` is not compared, so no diff shows the items that it drops. */
const replacedLists = (label: string, { own, live, managed }: Update): Problem[] =>
  descendantsOf(own).flatMap(({ pointer, value }): Problem[] => {
    const held = valueAt(live, pointer);
    if (!Array.isArray(value) || !Array.isArray(held)) return [];
    if (held.every((item) => value.some((sent) => covers(sent, item)))) return [];
    const message = `The update of ${label} replaces \`${pointer}\`, which has values that the line does not list.`;
    const hint = 'To keep them, add them to the line.';
    return managed.some((field) => isWithin(pointer, field)) ? [] : [{ code: 'FIELD_NOT_KEPT', message, hint }];
  });
