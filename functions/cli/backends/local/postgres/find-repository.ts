import { codedError, type LockkeeperError, type Problem } from '../../../../../shared/errors/error.ts';
import type { Context } from '../../../model/context.ts';
import { unconfirmedError } from '../identity/choose.ts';
import { historyOf, type Identified, identifyRepository } from '../identity/identify.ts';
import { readRecords } from '../identity/records.ts';
import type { StoredRepository } from '../state/local-storage.ts';
import { type OpenState, openState } from './open.ts';

/** These would report success although they had nothing to work on. */
const needState: ReadonlySet<string> = new Set(['destroy', 'prune', 'forget', 'move', 'clean-up', 'drift']);

/** @throws LockkeeperError STATE_IDENTITY, STATE_DATABASE, and the errors of opening the state. */
export async function findInDatabase(url: string, command: string, context: Context): Promise<StoredRepository> {
  const state = await openState(url, 'read', context);
  try {
    const found = await identifyRepository([state.store.table], context);
    const { id, names, mayRecord, newHost } = found;
    if (names.declared && !state.database.hasSchema) throw neverSetUp();
    if (found.is === 'unconfirmed') return { id, refusal: unconfirmedError(names, id) };
    const warning = found.is === 'new' ? await missingState(state, found, command, context.cwd) : undefined;
    // A record would end the warning. Once something has been applied, the repository is known without one.
    const isRecorded = mayRecord && (!warning || command === 'apply');
    return { id, ...(isRecorded && { names }), ...(warning && { warning }), ...(newHost && { newHost }) };
  } finally {
    await state.close();
  }
}

const neverSetUp = (): LockkeeperError =>
  codedError(
    'STATE_DATABASE',
    'lockkeeper.yaml says that the state is in PostgreSQL, but this database is empty. Nothing was changed.',
    'Check that the state’s secret names the right database, or restore its backup.',
    { verb: 'state-init', to: 'start a new state here' },
  );

async function missingState(
  state: OpenState,
  { names }: Identified,
  command: string,
  cwd: string,
): Promise<Problem | undefined> {
  const former = await findFormerId(state, cwd);
  if (!former && !names.declared && !needState.has(command)) return undefined;
  return {
    code: 'STATE_MISSING',
    message: `This database has no state of this repository. ${former ? 'Resources that were applied with another state are still live.' : 'That is expected only before its first apply.'}`,
    hint: former
      ? `It has state for these commits under another name. If the repository was renamed, set LOCKKEEPER_STATE_REPOSITORY=id:${former}.`
      : 'If it has had one, its resources are still live. Check that the secret names the right database. If the repository was renamed, set LOCKKEEPER_STATE_REPOSITORY to its old address.',
  };
}

/** A repository that has applied commits of this checkout. One with a host and an id is found after a rename, so it is another. */
async function findFormerId({ database, side, store }: OpenState, cwd: string): Promise<string | undefined> {
  if (!database.hasSchema) return undefined;
  const records = await readRecords(store.table);
  const stored = await database.query<{ id: string }>(
    "SELECT DISTINCT split_part(pk, '#', 2) AS id FROM lockkeeper.items WHERE side = $1 AND starts_with(pk, 'SCOPE#')",
    [side],
  );
  for (const { id } of stored) {
    if (records.some((one) => one.id === id && one.host && one.declared.length > 0)) continue;
    if ((await historyOf([store.table], id, cwd)) === 'shared') return id;
  }
  return undefined;
}
