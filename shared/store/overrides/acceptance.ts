import type { Run } from '../../model/run/run.ts';
import { all, lacks } from '../../ports/table.ts';
import { compareFingerprints } from '../../secrets/fingerprint.ts';
import { overrideKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import type { ObservedResources } from './observed.ts';
import { consumeOverride, isStillStored, type Override, readOverride } from './override.ts';

type AcceptingRun = Pick<Run, 'id' | 'round'> & {
  readonly request: { readonly options: { readonly accept?: string } };
};

/** Current state of a resource that was changed outside Lockkeeper. */
export type DriftedResource = ObservedResources[number];

/** Whether the run was started by `accept` for this line. */
export const isAcceptRun = ({ request }: AcceptingRun, line: string): boolean => request.options.accept === line;

/**
 * Whether the resource is still in the state that the user accepted. If no state had been reported, the run started by `accept` accepts what
 * it finds in its first round ({@link bindAcceptance}). Unbound acceptances from older versions cover nothing.
 */
export function acceptanceCovers(
  { for: run, found, usedBy }: Override,
  { id, round }: AcceptingRun,
  { identity, id: providerId, held }: DriftedResource,
): boolean {
  if (usedBy !== undefined) return false;
  if (!found) return run === id && round === 1;
  return found.some(
    (one) => one.identity === identity && one.id === providerId && compareFingerprints(one.held, held) === 'same',
  );
}

/** Restricts an acceptance to these resource states. Does not overwrite an existing binding or a newer acceptance. */
export async function bindAcceptance(
  writer: Writer,
  scope: string,
  override: Override,
  found: ObservedResources,
): Promise<void> {
  if (override.found) return;
  const unbound = all(isStillStored(override), lacks('found'));
  await write(writer, overrideKey(scope, 'accept', override.line), { set: { found: [...found] } }, unbound);
}

/** Ends a line's acceptance after its drift was reverted, its resources were removed, or there was nothing to accept. */
export async function endAcceptance(writer: Writer, scope: string, run: string, line: string): Promise<void> {
  const override = await readOverride(writer.table, scope, 'accept', line);
  if (override) await consumeOverride(writer, scope, run, override);
}
