import { readRun } from '../run/run-store.ts';
import { compare, type Fingerprint } from '../secrets/fingerprint.ts';
import type { Writer } from '../table/write.ts';
import { readFound } from './found.ts';
import { after, type NewRuling, type Ruling, readRuling, rule } from './ruling.ts';

/**
 * Records an override before its run is created, bound to the resource states last reported for the line. An adoption override is valid only
 * for that run.
 * @param start id of the event or command.
 * @param run id of the run to be created.
 */
export async function sayBefore(writer: Writer, scope: string, start: string, run: string, ruling: NewRuling): Promise<void> {
  const { kind, line } = ruling;
  if (kind === 'confirm') return rule(writer, scope, start, ruling);
  // If the run exists, this is a retry and must not overwrite a newer override.
  if (await readRun(writer.table, run)) return;
  const before = await readRuling(writer.table, scope, kind, line);
  const found = await readFound(writer.table, scope, kind, line);
  await rule(writer, scope, start, { ...ruling, at: after(before, ruling.at), for: run, ...(found ? { found: [...found] } : {}) });
}

interface Lifted {
  readonly id: string;
  readonly round: number;
  readonly options: { readonly adopt?: string };
}

/** Whether the run was started by `adopt` for this line. */
export const isMadeFor = ({ options }: Pick<Lifted, 'options'>, line: string): boolean => options.adopt === line;

/**
 * Whether the run may adopt the resource: it must still be in the reported state. If no state was reported, only the first round may adopt,
 * because later rounds can be days later.
 */
export function lets({ for: run, found }: Ruling, { id, round }: Lifted, identity: string, held: Fingerprint | undefined): boolean {
  if (run !== id) return false;
  if (!found) return round === 1;
  // mutation-point: override.adoption-scope
  return found.some((one) => one.identity === identity && held !== undefined && compare(one.held, held) === 'same');
}
