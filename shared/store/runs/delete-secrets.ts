import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import { outputsIn } from '../../plan/references.ts';
import { all, any, below, equal, has, lacks, present } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { lineKey, runSecretsKey } from '../../table/keys.ts';
import { inBatches, write } from '../../table/write.ts';
import { readIntactLines } from './run-store.ts';

/**
 * Deletes the run's secrets and key salt, which makes its encrypted outputs unreadable. If a waiting line still needs a one-time output, keeps
 * the salt and deletes the other outputs instead. Writes are conditional, so a slow step cannot delete the secrets of a later round or phase.
 * @param after `plan`: the run is requesting approval. `wait`: the run will have another round.
 */
export async function deleteRunSecrets(
  ports: Pick<Ports, 'table' | 'ids'>,
  run: Run,
  after: 'plan' | 'wait' | 'end' = 'end',
): Promise<void> {
  const key = runSecretsKey(run.id);
  const ofThisRound = all(equal('round', run.round), after === 'plan' ? equal('sealedIn', 'preparing') : present);
  const notNewer = any(lacks('round'), below('round', run.round), ofThisRound);
  // At a run's end, the read below would only check for a salt. The condition does that too.
  if (
    after === 'end' &&
    run.phase === 'settling' &&
    (await write(ports, key, { delete: true }, all(has('salt'), notNewer))).won
  )
    return;
  const item = await ports.table.get(key);
  if (!item) return;
  const hasOwnKey = item['salt'] !== undefined;
  const lines = after === 'end' && hasOwnKey ? [] : await readIntactLines(ports.table, run.id);
  const sealed = lines.filter((line) => line.sealed !== undefined);
  const awaited = after === 'end' ? [] : sealed.filter((line) => isNeededByWaitingLine(line, lines));
  // Older versions encrypted outputs with the installation's key, so those must be deleted explicitly.
  if (awaited.length > 0 || !hasOwnKey)
    await deleteEncryptedOutputs(
      ports,
      run,
      after,
      sealed.filter((line) => !awaited.includes(line)),
    );
  await write(ports, key, awaited.length > 0 ? { remove: ['sealed'] } : { delete: true }, notNewer);
}

/** Skips lines that have advanced to a later round or phase. */
async function deleteEncryptedOutputs(
  ports: Pick<Ports, 'table' | 'ids'>,
  run: Run,
  after: 'plan' | 'wait' | 'end',
  lines: readonly RunLine[],
): Promise<void> {
  const isPast = ({ round, phase }: RunLine) =>
    round < run.round || (round === run.round && (after !== 'plan' || phase === 'planning'));
  await inBatches(lines.filter(isPast), ({ spec, round, phase }) =>
    write(
      ports,
      lineKey(run.id, spec.id),
      { remove: ['sealed'] },
      all(present, equal('round', round), equal('phase', phase)),
    ),
  );
}

/** Whether a waiting line refers to a one-time output of this line. */
const isNeededByWaitingLine = ({ spec, result }: RunLine, lines: readonly RunLine[]): boolean =>
  lines.some(
    (other) =>
      other.result?.status === 'waiting' &&
      outputsIn(other.spec.params).some(({ line, output }) => line === spec.id && result?.once?.[output] !== undefined),
  );
