/** What may keep a CI job from using a role's new secret. */
import { type Advice, advised, type Step } from '../../../shared/errors/advice.ts';
import { type Problem, problemOf } from '../../../shared/errors/error.ts';
import { ipv6OnlyHint, parseAddress } from '../../../shared/platform/postgres/address.ts';
import { openPostgres, type PostgresDatabase } from '../../../shared/platform/postgres/database.ts';
import { probeWrites } from '../../../shared/platform/postgres/probe.ts';
import { type RoleSide, roleSides } from '../../../shared/table/side.ts';
import { leftoverFolderError } from '../backends/local/postgres/leftover-folder.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import { homeIn, mergedPolicy } from '../checkout/project/state-home.ts';
import { formatStateSecret, maxSecretLength } from '../checkout/state-secret.ts';
import type { Context } from '../model/context.ts';
import type { NewUrls } from './init-roles.ts';
import { missingKeyStep, type RoleSecrets } from './role-secrets.ts';

const warning = (message: string, ...advice: Advice): Problem => ({
  code: 'STATE_DATABASE',
  message,
  ...advised(...advice),
});

export function secretWarnings(url: string, urls: NewUrls, secrets: RoleSecrets): Problem[] {
  const ipv6 = ipv6OnlyHint(parseAddress(url));
  const renew = roleSides.map(
    (side): Step => ({ verb: 'state-init', flags: { 'new-password': side }, how: 'with that URL' }),
  );
  const tooLong = roleSides
    .filter((side) => urls[side] && secrets[side] && formatStateSecret(secrets[side]).length > maxSecretLength)
    .map((side) =>
      warning(`The ${side} role’s secret is too long for GitLab.`, 'Name smaller certificate files in the URL.'),
    );
  return [...(ipv6 ? [warning('CI jobs may not reach this database.', ipv6, ...renew)] : []), ...tooLong];
}

export const missingKeyWarnings = (urls: NewUrls, secrets: RoleSecrets): Problem[] =>
  roleSides
    .filter((side) => urls[side] && !secrets[side])
    .map((side) => warning(`The ${side} role’s key was not found, so only its URL was written.`, missingKeyStep(side)));

/** For a database that was empty. Nothing warns later, because `state init` records the repository there. */
export async function newStateWarnings({ cwd, environment }: Pick<Context, 'cwd' | 'environment'>): Promise<Problem[]> {
  const policy = await mergedPolicy(repositoryRoot(cwd), environment);
  if (!policy || homeIn(policy).store !== 'postgres') return [];
  return [
    {
      code: 'STATE_MISSING',
      message: 'This state is new and empty, but the default branch already says that the state is in PostgreSQL.',
      hint: 'If jobs have used another database, keep their secrets until you have moved that state here (see docs/guides/state.md#move-the-state). Otherwise they start a second ledger.',
    },
  ];
}

/** No job can warn of this, because it never sees the folder. */
export async function stateFolderWarnings(cwd: string, stateDir: string): Promise<Problem[]> {
  try {
    if (!(await leftoverFolderError(cwd, stateDir))) return [];
  } catch (error) {
    // The roles exist by now, so the user must still learn where their secrets are.
    return [problemOf(error)];
  }
  return [
    {
      code: 'STATE_FOLDER',
      message: `The folder ${stateDir} still manages resources of this repository. CI jobs would start a second ledger, and repeat the commands that have run.`,
      ...advised({
        verb: 'state-copy',
        flags: { from: 'local', to: 'postgres' },
        when: 'Before you merge',
        first: 'set LOCKKEEPER_STATE to production’s secret and LOCKKEEPER_STATE_PREVIEW to the preview role’s',
        note: 'It writes new secrets for the jobs.',
      }),
    },
  ];
}

/** Logs in and tries a write as each role whose password is at hand. */
export async function probeRoles(urls: NewUrls, secrets: RoleSecrets): Promise<Problem[]> {
  const faults: Problem[] = [];
  for (const side of roleSides) {
    const url = secrets[side]?.url ?? urls[side];
    if (url) faults.push(...(await probeRole(side, url)));
  }
  return faults;
}

export const allowLogin =
  'Add the role to the pooler’s list of users, or to the server’s pg_hba.conf. If the role has expired, extend it with ALTER ROLE … VALID UNTIL.';

async function probeRole(side: RoleSide, url: string): Promise<Problem[]> {
  let database: PostgresDatabase | undefined;
  try {
    database = await openPostgres(url, { access: 'read' });
    await probeWrites(database);
    return [];
  } catch (error) {
    const problem = problemOf(error);
    if (!database) return [warning(`The ${side} role cannot log in yet. ${problem.message}`, allowLogin)];
    return [{ ...problem, message: `The ${side} role cannot write. ${problem.message}` }];
  } finally {
    await database?.close();
  }
}
