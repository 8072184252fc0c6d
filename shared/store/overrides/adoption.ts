import type { Run } from '../../model/run/run.ts';
import { compareFingerprints, type Fingerprint } from '../../secrets/fingerprint.ts';
import type { Writer } from '../../table/write.ts';
import { readRun } from '../runs/run-store.ts';
import { readObserved } from './observed.ts';
import { type NewOverride, type Override, readOverride, timestampAfter, writeOverride } from './override.ts';

/**
 * Records an override before its run is created, bound to the resource states last reported for the line. An adoption override is valid only
 * for that run.
 * @param start id of the event or command.
 * @param run id of the run to be created.
 */
export async function recordOverrideForRun(
  writer: Writer,
  scope: string,
  start: string,
  run: string,
  override: NewOverride,
): Promise<void> {
  const { kind, line } = override;
  if (kind === 'confirm') return writeOverride(writer, scope, start, override);
  // If the run exists, this is a retry and must not overwrite a newer override.
  if (await readRun(writer.table, run)) return;
  const before = await readOverride(writer.table, scope, kind, line);
  const found = await readObserved(writer.table, scope, kind, line);
  // An empty list says that the reported drift has been resolved.
  const isReported = kind === 'lift' || found?.length !== 0;
  await writeOverride(writer, scope, start, {
    ...override,
    at: timestampAfter(before, override.at),
    for: run,
    ...(found && isReported ? { found: [...found] } : {}),
  });
}

type AdoptingRun = Pick<Run, 'id' | 'round'> & { readonly request: { readonly options: { readonly adopt?: string } } };

/** Whether the run was started by `adopt` for this line. */
export const isAdoptRun = ({ request }: AdoptingRun, line: string): boolean => request.options.adopt === line;

/**
 * Whether the run may adopt the resource: it must still be in the reported state. If no state was reported, only the first round may adopt,
 * because later rounds can be days later.
 */
export function adoptionCovers(
  { for: run, found }: Override,
  { id, round }: AdoptingRun,
  identity: string,
  held: Fingerprint | undefined,
): boolean {
  if (run !== id) return false;
  if (!found) return round === 1;
  // mutation-point: override.adoption-scope
  return found.some(
    (one) => one.identity === identity && held !== undefined && compareFingerprints(one.held, held) === 'same',
  );
}
