/** Keeps an installation from starting a second ledger for a repository whose state is in PostgreSQL (P17). */
import { codedError } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { absent, type Key } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type Writer, write } from '../../table/write.ts';
import { moveKey } from './move-mark.ts';

const arrivalKey = (repository: string): Key => ({ ...moveKey(repository), sk: 'ARRIVED' });

/** Records that a database has given the state up, because the policy names it until the next merge. Safe to repeat. */
export async function recordArrival(writer: Writer, repository: string): Promise<void> {
  await write(writer, arrivalKey(repository), { put: { format: 1 } }, absent);
}

/** Removals do not ask, so that the installation can still remove what it has. @throws LockkeeperError STATE_REQUIRED */
export async function assertStateIsHere(
  { mode, table, installation }: Pick<Ports, 'mode' | 'table' | 'installation'>,
  repository: string,
  { stateStore }: Policy,
): Promise<void> {
  // mutation-point: move.state-elsewhere
  if (mode !== 'installation' || stateStore === undefined || (await table.get(arrivalKey(repository)))) return;
  throw codedError(
    'STATE_REQUIRED',
    'lockkeeper.yaml says that this repository’s state is in PostgreSQL, so the installation does not plan or apply it.',
    'To keep using CI, remove the repository from the GitHub App.',
    {
      verb: 'state-copy',
      flags: { from: 'postgres', to: installation === undefined ? { blank: 'store' } : `stack:${installation}` },
      to: 'use the installation',
    },
  );
}
