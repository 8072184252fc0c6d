import { absent, equal } from '../../ports/condition.ts';
import { driftFoundKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { type DriftState, parseDriftState } from './drift-state.ts';

/** Computes the new state, or returns undefined to skip the write. */
type DriftUpdate = (before: DriftState | undefined) => Omit<DriftState, 'line' | 'version'> | undefined;

/** Updates a line's drift state by compare-and-swap. After a conflict, calls `next` again with the current state. */
export async function updateDriftState(writer: Writer, scope: string, line: string, known: DriftState | undefined, next: DriftUpdate): Promise<void> {
  const content = next(known);
  if (content === undefined) return;
  const when = known ? equal('version', known.version) : absent;
  const result = await write(writer, driftFoundKey(scope, line), (version) => ({ put: { format: 1, line, ...content, version } }), when);
  if (!result.won) await updateDriftState(writer, scope, line, result.found && parseDriftState(result.found), next);
}

export async function deleteDriftState(writer: Writer, scope: string, { line, version }: DriftState): Promise<void> {
  await write(writer, driftFoundKey(scope, line), { delete: true }, equal('version', version));
}
