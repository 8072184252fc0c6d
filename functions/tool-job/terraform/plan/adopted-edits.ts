/**
 * A plan does not give the value of a local or of `each`. If it keeps an edit of such an argument, the code may have adopted the edit, or
 * the argument may be null. A plan without a refresh tells which: it changes the state's old value only in the first case.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { isSameSet } from '../../../../shared/drift/readers/refresh/equivalence.ts';
import { planArgs, showArgs } from '../../../../shared/iac/terraform/commands/arguments.ts';
import { type EditedAttribute, rowsIn } from '../../../../shared/iac/terraform/edits/edits-of-plan.ts';
import { segmentsOf } from '../../../../shared/iac/values/expected-value.ts';
import { valueAt } from '../../../../shared/json/attribute-path.ts';
import { type Json, tryParseJson } from '../../../../shared/json/json-value.ts';
import { isSuccess } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import { type Calls, variableFiles } from '../calls/calls.ts';
import type { PlanDocument } from '../output/documents.ts';

/** The ambiguous edits that the code has adopted. None if the second plan fails, so they stay drift. */
export async function adoptedEdits(job: StackContext, calls: Calls, plan: PlanDocument): Promise<EditedAttribute[]> {
  const ambiguous = plan.ambiguous.filter(({ address }) => plan.unsaved.has(address));
  const unrefreshed = ambiguous.length > 0 ? await planWithoutRefresh(job, calls) : undefined;
  if (unrefreshed === undefined) return [];
  const changesIn = (json: Json) =>
    new Map(rowsIn(json, 'resource_changes').map((row) => [row['address'], row['change']]));
  const [refreshed, fromState] = [changesIn(plan.json), changesIn(unrefreshed)];
  return ambiguous.filter(({ address, path }) => {
    // A part's path has an id that only the drift reader knows, so its whole collection is compared.
    const segments = segmentsOf(path).filter((step) => !String(step).startsWith('#'));
    const at = (changes: typeof refreshed, phase: string): Json =>
      valueAt(changes.get(address), [phase, ...segments]) ?? null;
    const wanted = at(fromState, 'after');
    return isSameSet(wanted, at(refreshed, 'before')) && !isSameSet(wanted, at(fromState, 'before'));
  });
}

async function planWithoutRefresh(job: StackContext, { call }: Calls): Promise<Json | undefined> {
  const out = join(job.folder, 'unrefreshed.tfplan');
  const { targeting } = job.work;
  try {
    if (
      !isSuccess(await call(planArgs({ out, lock: false, refreshes: false, varFiles: variableFiles(job), targeting })))
    )
      return undefined;
    const shown = await call(showArgs(out));
    return isSuccess(shown) ? (tryParseJson(shown.stdout.toString('utf8')) as Json | undefined) : undefined;
  } finally {
    rmSync(out, { force: true });
  }
}
