/** The part of `state init` for the optional review role. Its secret has no key, so a new password loses nothing. */
import { type Advice, advised, type Step } from '../../../shared/errors/advice.ts';
import { codedError, hasCode, type Problem, problemOf, usageError } from '../../../shared/errors/error.ts';
import { withTlsFiles } from '../../../shared/platform/postgres/address.ts';
import { sqlState } from '../../../shared/platform/postgres/failures.ts';
import { disconnectScript, reviewSchema } from '../../../shared/platform/postgres/roles/logins.ts';
import {
  asReviewRole,
  installReviewRole,
  isReviewRoleTooWide,
} from '../../../shared/platform/postgres/roles/review.ts';
import { narrowReviewRoleStep } from '../backends/local/review/copy.ts';
import { formatStateSecret, type StateSecret } from '../checkout/state-secret.ts';
import { registerStateSecrets } from '../checkout/state-variables.ts';
import { type Administrator, newLogin } from './init-roles.ts';
import { assertOwnFile, instanceOf, isOfRole } from './role-secrets.ts';
import { readSecretFile, secretFile, writeSecretFile } from './secret-files.ts';
import { allowLogin } from './warnings.ts';

export interface ReviewRole {
  readonly name: string;
  /** What happened to its password. */
  readonly password: 'first' | 'replaced' | 'kept';
  /** Absent if no working secret is at hand. */
  readonly secret?: StateSecret;
  /** What keeps its jobs from using this database, or lets them read too much. */
  readonly faults: readonly Problem[];
}

const renewStep: Step = {
  verb: 'state-init',
  flags: { 'new-password': 'review' },
  how: 'and replace the jobs’ secret',
};

/** Call it before anything is changed. @throws LockkeeperError USAGE */
export function checkReviewRequest(admin: Administrator, isWanted: boolean, renews: boolean): void {
  const { exists, wasSetUp } = admin.logins.review;
  if (renews && !wasSetUp)
    throw usageError('This database has no review role.', {
      verb: 'state-init',
      flags: { 'review-role': true },
      to: 'create it',
    });
  if (renews || (!exists && (isWanted || wasSetUp))) assertOwnFile(admin, 'review');
}

/** Creates the role, or brings it up to date. @param given the value of `LOCKKEEPER_STATE`. */
export async function setUpReviewRole(admin: Administrator, renews: boolean, given?: StateSecret): Promise<ReviewRole> {
  const { database, logins, folder, certificates, context } = admin;
  const { name, exists } = logins.review;
  const login = renews || !exists ? newLogin(admin, 'review') : undefined;
  // A session of the role can hold up a change of its password, and can connect again until that is done.
  if (renews && exists) await database.query(disconnectScript(logins, 'review'));
  await install(admin, login?.script);
  if (renews && exists) await database.query(disconnectScript(logins, 'review'));

  const saved = [given, readSecretFile(secretFile(folder, 'review'))].find(
    (one) => one && isOfRole(admin, 'review', one),
  );
  const url = login?.url ?? saved?.url;
  const secret = url === undefined ? undefined : { url: withTlsFiles(url, certificates), key: '' };
  if (secret) registerStateSecrets({ ...context, environment: { LOCKKEEPER_STATE: formatStateSecret(secret) } });
  if (secret && login) writeSecretFile(folder, 'review', secret);
  const refused = secret && (await loginFault(admin, secret, login ? [allowLogin] : [renewStep]));
  const tooWide = (await isReviewRoleTooWide(database, name)) && {
    code: 'STATE_SHARED' as const,
    message: 'The review role can reach more of the state than a plan needs.',
    ...advised(narrowReviewRoleStep),
  };
  return {
    name,
    password: !login ? 'kept' : logins.review.wasSetUp ? 'replaced' : 'first',
    ...(secret && (login || !refused) && { secret }),
    faults: [refused, tooWide].flatMap((fault) => fault || []),
  };
}

async function install({ database, logins }: Administrator, login: string | undefined): Promise<void> {
  try {
    await installReviewRole(database, logins, login);
  } catch (error) {
    if (sqlState(error) !== '42501' || !hasCode(error, 'STATE_DATABASE')) throw error;
    throw codedError(
      'STATE_DATABASE',
      `The review role was not set up. ${problemOf(error).message}`,
      `The URL’s role must have CREATEROLE, and own the schema ${reviewSchema} or be able to create it.`,
    );
  }
}

/** A restored copy on the same server has the same role, whose secret still names the original. */
async function loginFault(
  { database }: Administrator,
  { url }: StateSecret,
  advice: Advice,
): Promise<Problem | undefined> {
  const fault = (message: string): Problem => ({ code: 'STATE_DATABASE', message, ...advised(...advice) });
  try {
    const [name, instance] = await asReviewRole(url, async (own) => [own.name, await instanceOf(own)]);
    if (name === database.name || instance === (await instanceOf(database))) return undefined;
    return fault(`The review role’s secret names ${name}, and does not open the state in ${database.name}.`);
  } catch (error) {
    return fault(`The review role cannot log in with its secret. ${problemOf(error).message}`);
  }
}
