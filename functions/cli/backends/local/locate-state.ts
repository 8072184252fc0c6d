import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { codedError, type LockkeeperError } from '../../../../shared/errors/error.ts';
import { inCi } from '../../checkout/ci-variables.ts';
import { stateHome } from '../../checkout/state-home.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import type { Context } from '../../model/context.ts';
import { databaseFile } from './migration/migrate.ts';
import { identityVariables } from './state/ledger-folders.ts';
import type { StorageOptions } from './state/local-storage.ts';
import { assertUrlNotLost } from './storage.ts';

/** These show the warning in their own result. */
const reportWarnings: ReadonlySet<string> = new Set([
  'plan',
  'apply',
  'destroy',
  'prune',
  'forget',
  'move',
  'clean-up',
]);

/**
 * Checks that a command on this machine uses the state that lockkeeper.yaml names, and finds the repository in it.
 * @throws LockkeeperError STATE_REQUIRED, STATE_IDENTITY, STATE_DATABASE
 */
export async function locateState(options: StorageOptions, context: Context): Promise<StorageOptions> {
  const url = stateUrlOf(options, context.environment);
  if (url === undefined) {
    if (!options.sim && !options.local) await checkFolderUse(options, context);
    return { ...options, identity: await identityVariables(context.cwd, options.stateDir, options.sim) };
  }
  const stored = await (await import('./postgres/find-repository.ts')).findInDatabase(url, options.command, context);
  const { warning } = stored;
  if (warning && !reportWarnings.has(options.command))
    context.reporter.note(`${warning.code}: ${warning.message} ${warning.hint}`);
  return { ...options, stored };
}

/** `checkTarget` has already refused a write to an installation's repository. */
async function checkFolderUse({ stateDir }: StorageOptions, { cwd, environment, reporter }: Context): Promise<void> {
  assertUrlNotLost(environment);
  const home = await stateHome(cwd, environment);
  if (home.store === 'installation')
    reporter.note(
      `This uses only the local state. To use the repository’s installation, add \`--installation ${home.name}\`.`,
    );
  if (home.store === 'postgres')
    throw secretMissing(inCi(environment), existsSync(databaseFile(resolve(cwd, stateDir))));
}

function secretMissing(isJob: boolean, hasFolder: boolean): LockkeeperError {
  const ways = isJob
    ? 'Give this job the secret LOCKKEEPER_STATE of its environment.'
    : 'Do it in CI, with “Run workflow” on GitHub or a manual lockkeeper:run job on GitLab, or set LOCKKEEPER_STATE to the secret from `state init`. To try the plan here, add --sim.';
  const folder =
    ' To move this clone’s state folder there, run `lockkeeper state copy --from local --to postgres`. To use the folder anyway, add --local.';
  return codedError(
    'STATE_REQUIRED',
    'lockkeeper.yaml says that this repository’s state is in PostgreSQL, but neither LOCKKEEPER_STATE nor LOCKKEEPER_STATE_URL is set.',
    hasFolder ? ways + folder : ways,
  );
}
