/** Finds the edits that the engine must remember, because applying the plan would copy them into the state. */

import { providerSchemaArgs } from '../../../../shared/iac/terraform/commands/arguments.ts';
import { editsOfPlan, type IsReadOnly } from '../../../../shared/iac/terraform/edits/edits-of-plan.ts';
import { type AttributePath, valueAt } from '../../../../shared/json/attribute-path.ts';
import { type Json, tryParseJson } from '../../../../shared/json/json-value.ts';
import { changeFinder, isOverwritten, nameOfEdit } from '../../../../shared/model/iac/known-edit.ts';
import type { StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import { isSuccess } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import type { Calls } from '../calls/calls.ts';
import type { PlanDocument } from '../output/documents.ts';

/** Reading the providers' schemas takes seconds, so it is skipped if each edit is known, or is its resource's only one and will be reverted. */
export async function findEdits(
  { work: { knownEdits } }: StackContext,
  calls: Calls,
  plan: PlanDocument,
): Promise<Pick<StackPlan, 'edits'>> {
  if (knownEdits === undefined) return {};
  const changeOf = changeFinder(plan.changes);
  const known = new Set(knownEdits.map(nameOfEdit));
  const assumed = editsOfPlan(plan, knownEdits, () => false);
  const isPlain = [...Map.groupBy(assumed, ({ address }) => address).values()].every((edits) =>
    edits.every((edit) => known.has(nameOfEdit(edit)) || (edits.length === 1 && isOverwritten(edit, changeOf(edit)))),
  );
  const edits = isPlain ? assumed : editsOfPlan(plan, knownEdits, await readOnlyAttributes(calls));
  return edits.length > 0 ? { edits } : {};
}

/** If the schemas cannot be read, no attribute counts as read-only, so no edit is forgotten. */
async function readOnlyAttributes({ call }: Calls): Promise<IsReadOnly> {
  const end = await call(providerSchemaArgs);
  const schemas = isSuccess(end) ? (tryParseJson(end.stdout.toString('utf8')) as Json | undefined) : undefined;
  return ({ provider_name: provider, type }, path) =>
    isComputed(
      valueAt(schemas, ['provider_schemas', String(provider), 'resource_schemas', String(type), 'block']),
      path,
    );
}

function isComputed(block: Json | undefined, [name, ...rest]: AttributePath): boolean {
  if (block === undefined || name === undefined) return false;
  const attribute = valueAt(block, ['attributes', name]);
  if (attribute !== undefined && !['optional', 'required'].some((flag) => valueAt(attribute, [flag]))) return true;
  const inner = valueAt(attribute, ['nested_type']) ?? valueAt(block, ['block_types', name, 'block']);
  return isComputed(inner, typeof rest[0] === 'number' ? rest.slice(1) : rest);
}
