import { compare } from '../secrets/fingerprint.ts';
import { all, equal, lacks } from '../table/condition.ts';
import { rulingKey } from '../table/keys.ts';
import { type Writer, write } from '../table/write.ts';
import type { Found } from './found.ts';
import { type Ruling, readRuling, useUp } from './ruling.ts';

interface Accepting {
  readonly id: string;
  readonly round: number;
  readonly options: { readonly accept?: string };
}

/** Current state of a resource that was changed outside Lockkeeper. */
export type Edited = Found[number];

/** Whether the run was started by `accept` for this line. */
export const isMadeToAccept = ({ options }: Pick<Accepting, 'options'>, line: string): boolean => options.accept === line;

/**
 * Whether the resource is still in the state that the user accepted. If no state had been reported, the run started by `accept` accepts what
 * it finds in its first round ({@link bindAcceptance}). Unbound acceptances from older versions cover nothing.
 */
export function leaves({ for: run, found, usedBy }: Ruling, { id, round }: Accepting, { identity, id: under, held }: Edited): boolean {
  if (usedBy !== undefined) return false;
  if (!found) return run === id && round === 1;
  return found.some((one) => one.identity === identity && one.id === under && compare(one.held, held) === 'same');
}

/** Restricts an acceptance to these resource states. Does not overwrite an existing binding or a newer acceptance. */
export async function bindTo(writer: Writer, scope: string, ruling: Ruling, found: Found): Promise<void> {
  if (ruling.found) return;
  const unbound = all(equal('said', ruling.said), lacks('found'));
  await write(writer, rulingKey(scope, 'accept', ruling.line), { set: { found: [...found] } }, unbound);
}

/** Ends a line's acceptance after its drift was reverted, its resources were removed, or there was nothing to accept. */
export async function endAcceptance(writer: Writer, scope: string, run: string, line: string): Promise<void> {
  const ruling = await readRuling(writer.table, scope, 'accept', line);
  if (ruling) await useUp(writer, scope, run, ruling);
}
