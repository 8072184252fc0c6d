import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { problemSentences, say } from '../../../../shared/advice/sentences.ts';
import { codedError, type LockkeeperError } from '../../../../shared/errors/error.ts';
import { createReviewRoleStep } from '../../../../shared/store/sides/environment-side.ts';
import { inCi } from '../../checkout/git/ci-variables.ts';
import { stateHome } from '../../checkout/project/state-home.ts';
import { isReviewSecret, stateUrlOf } from '../../checkout/state-variables.ts';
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

const readsRun: ReadonlySet<string> = new Set(['tool-output', 'words', 'log', 'receipt']);

/** A plan, and the commands that read its run. Opening the database refuses the review role for any other. */
const servesReviewRole = ({ command, run }: StorageOptions): boolean =>
  command === 'plan' || (readsRun.has(command) && run !== undefined);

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
  const isReview = isReviewSecret(context.environment) && servesReviewRole(options);
  const stored = isReview
    ? await (await import('./review/copy.ts')).readCopy(url, context)
    : await (await import('./postgres/find-repository.ts')).findInDatabase(url, options.command, context);
  const { warning } = stored;
  if (warning && !reportWarnings.has(options.command))
    context.reporter.note(`${warning.code}: ${problemSentences(warning, context.reader)}`);
  return { ...options, stored };
}

/** `checkTarget` has already refused a write to an installation's repository. */
async function checkFolderUse({ stateDir, command }: StorageOptions, context: Context): Promise<void> {
  const { cwd, environment, reporter } = context;
  assertUrlNotLost(environment);
  const home = await stateHome(cwd, environment);
  if (home.store === 'installation')
    reporter.note(
      `This uses only the local state. To use the repository’s installation, add \`--installation ${home.name}\`.`,
    );
  if (home.store === 'postgres')
    throw secretMissing(command, context, existsSync(databaseFile(resolve(cwd, stateDir))));
}

function secretMissing(command: string, { environment, reader }: Context, hasFolder: boolean): LockkeeperError {
  const isJob = inCi(environment);
  const isPlan = command === 'plan';
  // Unlike --sim, --local also plans stacks.
  const planHere =
    !isJob &&
    (isPlan || command === 'apply') &&
    say({ ...reader, local: true }, { verb: 'plan', to: 'plan with your own credentials and without that state' });
  return codedError(
    'STATE_REQUIRED',
    'lockkeeper.yaml says that this repository’s state is in PostgreSQL, but neither LOCKKEEPER_STATE nor LOCKKEEPER_STATE_URL is set.',
    isJob
      ? 'Give this job the secret LOCKKEEPER_STATE of its environment.'
      : isPlan
        ? 'Set LOCKKEEPER_STATE to the text of review.secret for a protected environment, or of preview.secret for any other.'
        : 'Do it in CI, with “Run workflow” on GitHub or a manual lockkeeper:run job on GitLab, or set LOCKKEEPER_STATE to the secret of a database role.',
    !isJob && isPlan && createReviewRoleStep,
    planHere,
    hasFolder && 'To use this clone’s state folder anyway, add --local.',
    hasFolder && {
      verb: 'state-copy',
      flags: { from: 'local', to: 'postgres' },
      to: 'move that folder into the database',
    },
  );
}
