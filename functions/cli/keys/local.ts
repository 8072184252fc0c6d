import { codedError } from '../../../shared/errors/error.ts';
import { locateState } from '../backends/local/locate-state.ts';
import { hasState } from '../backends/local/migration/migrate.ts';
import { findStateFolder } from '../backends/local/state/state-folder.ts';
import { createStorage } from '../backends/local/storage.ts';
import { keyName, openSecretsFile, storedRepositories } from '../backends/local/workers/key-file.ts';
import type { Context } from '../model/context.ts';
import type { Target } from '../model/input.ts';
import type { KeyStore } from './survey.ts';

/** Starts no workers, so it also works while the keys are lost. @throws LockkeeperError NOT_FOUND without a state folder. */
export async function withLocalKeys<T>(
  target: Target,
  context: Context,
  use: (store: KeyStore) => Promise<T>,
): Promise<T> {
  const options = await locateState({ ...target, command: 'keys' }, context);
  const folder = findStateFolder(context.cwd, target.stateDir, target.sim);
  if (folder === undefined || !hasState(folder))
    throw codedError('NOT_FOUND', 'There is no local state, and so there are no keys.', 'The first run creates them.');
  return createStorage(options, context).read(({ table }) =>
    use({
      table,
      repositories: async () => storedRepositories(folder),
      read: async (key) => openSecretsFile(folder).read('secret', keyName(key)),
      write: async (key, secret) => openSecretsFile(folder).write('secret', keyName(key), secret),
    }),
  );
}
