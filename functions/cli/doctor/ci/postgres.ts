import { adviceOf, hasCode } from '../../../../shared/errors/error.ts';
import { stepScope } from '../../../../shared/model/run/advice/run-steps.ts';
import { remoteAddress } from '../../../../shared/platform/git/remote-address.ts';
import { parseAddress } from '../../../../shared/platform/postgres/address.ts';
import { probeWrites } from '../../../../shared/platform/postgres/probe.ts';
import { readLogins } from '../../../../shared/platform/postgres/roles/logins.ts';
import { isProductionExposed } from '../../../../shared/platform/postgres/roles/other-side.ts';
import { asReviewRole, isReviewRoleTooWide } from '../../../../shared/platform/postgres/roles/review.ts';
import { assertNotMoved } from '../../../../shared/store/moves/move-mark.ts';
import { findInDatabase } from '../../backends/local/postgres/find-repository.ts';
import { leftoverFolderError } from '../../backends/local/postgres/leftover-folder.ts';
import {
  checkKeys,
  connectState,
  type OpenState,
  separateRolesStep,
  stateKeys,
} from '../../backends/local/postgres/open.ts';
import { checkRole } from '../../backends/local/postgres/role.ts';
import { attendedUntil } from '../../backends/local/postgres/run-claim.ts';
import { narrowReviewRoleStep, readCopy } from '../../backends/local/review/copy.ts';
import { localGit } from '../../checkout/git/local-git.ts';
import { resolveCheckout, withRepositoryId } from '../../checkout/release.ts';
import { isReviewSecret } from '../../checkout/state-variables.ts';
import type { Context } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';
import { listActiveRuns } from '../../runs/poll-run.ts';
import { type Finding, failed, failure, passed, warning } from '../report.ts';
import { checkScopeKeys } from '../scope-keys.ts';
import { type CurrentSecrets, partsOf, readCurrentSecret } from './secret-parts.ts';

/** Checks the state in PostgreSQL as a runner would find it. Changes nothing. */
export async function checkPostgresState(
  url: string,
  { stateDir, env }: Pick<Input, 'stateDir' | 'env'>,
  context: Context,
): Promise<Finding[]> {
  const leftover = await leftoverFolderError(context.cwd, stateDir);
  const local = [...(leftover ? [failed('state folder', leftover)] : []), await checkRepository(context.cwd)];
  if (isReviewSecret(context.environment)) return [...(await checkAsReviewRole(url, context)), ...local];
  let state: OpenState;
  try {
    state = await connectState(url, 'read', context);
  } catch (error) {
    return [failed('state database', error), ...local];
  }
  try {
    const database = await checkDatabase(state);
    if (!database.ok) return [database, ...local];
    const key = await checkKey(state, context);
    const identity = key.ok ? await checkIdentity(state, url, env, context) : [];
    const keys = identity.some(({ check }) => check === key.check) ? [] : [key];
    return [database, ...keys, ...local, ...identity, ...(await checkSeparation(state)), ...(await stoppedRuns(state))];
  } finally {
    await state.close();
  }
}

/** What CI's secret of the same role must share with this one. Its address and certificates may differ and still work. */
export async function currentSecretOf(url: string, context: Context): Promise<CurrentSecrets> {
  const { user, password } = parseAddress(url);
  if (isReviewSecret(context.environment)) return { review: { parts: partsOf({ user, password }) } };
  const { store, side, close } = await connectState(url, 'read', context);
  const current = await readCurrentSecret(store.table, { user, password }).finally(close);
  return side === 'single' ? {} : { [side]: current };
}

async function checkAsReviewRole(url: string, context: Context): Promise<Finding[]> {
  try {
    const { warning: doubt } = await readCopy(url, context);
    return await asReviewRole(url, async (database) => [
      passed('state database', `${database.name} lets the review role read what a plan needs`),
      ...(doubt ? [warning('repository id', doubt.message, ...adviceOf(doubt))] : []),
      ...((await isReviewRoleTooWide(database)) ? [wideReviewRole] : []),
    ]);
  } catch (error) {
    return [failed('state database', error)];
  }
}

const wideReviewRole = failure(
  'state roles',
  'the review role can reach more of the state than a plan needs',
  narrowReviewRoleStep,
);

async function checkDatabase({ database }: OpenState): Promise<Finding> {
  const check = 'state database';
  try {
    await probeWrites(database);
  } catch (error) {
    return failed(check, error);
  }
  const { name, hasSchema } = database;
  return passed(check, `${name} ${hasSchema ? 'holds the state' : 'has no state yet; the first run creates it'}`);
}

async function checkSeparation({ database, side }: OpenState): Promise<Finding[]> {
  if (side === 'single') return [];
  const exposed = warning('state roles', 'the preview role can reach production’s state', separateRolesStep);
  const isWide = await isReviewRoleTooWide(database, (await readLogins(database)).review.name);
  return [...((await isProductionExposed(database)) ? [exposed] : []), ...(isWide ? [wideReviewRole] : [])];
}

async function checkKey({ store }: OpenState, context: Context): Promise<Finding> {
  try {
    await checkKeys(store, stateKeys(context), 'read');
    return passed('state key', 'the key fits the state');
  } catch (error) {
    return failed('state key', error);
  }
}

/** Reports only what would stop a run, or make it warn. */
async function checkIdentity(
  { store }: OpenState,
  url: string,
  environment: string | undefined,
  context: Context,
): Promise<Finding[]> {
  try {
    const { id, refusal, warning: doubt } = await findInDatabase(url, 'doctor', context);
    if (refusal) return [failed('repository id', refusal)];
    await assertNotMoved(store.table, id);
    if (environment !== undefined) {
      const checkout = await resolveCheckout(context.cwd, withRepositoryId(context.environment, id));
      await checkRole(store, { ...checkout, environment }, 'read');
    }
    const doubts = doubt ? [warning('repository id', doubt.message, ...adviceOf(doubt))] : [];
    return [...(await checkScopeKeys(store.table, id, stateKeys(context), 'the secret')), ...doubts];
  } catch (error) {
    return [failed(hasCode(error, 'STATE_ROLE') ? 'state roles' : 'repository id', error)];
  }
}

async function checkRepository(cwd: string): Promise<Finding> {
  const remote = (await localGit(cwd))?.remote;
  if (remote !== undefined) return passed('repository', `the remote is ${remoteAddress(remote)}`);
  const remedy = 'Add the remote `origin` before the first apply, so that other machines find the state.';
  return warning('repository', 'this folder has no git remote, so the state is stored under its path', remedy);
}

async function stoppedRuns({ store }: OpenState): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const run of await listActiveRuns(store))
    if ((await attendedUntil(store, run)) < store.clock.now()) {
      const says = `the runner of run ${run.id.slice(0, 12)} (${run.repository.name}, ${run.environment}, ${run.scope}) has stopped`;
      findings.push(
        warning('runners', says, { verb: 'retry', run: run.id, scope: stepScope(run) }, 'Or run its job again.'),
      );
    }
  return findings;
}
