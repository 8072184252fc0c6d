import { isAbsolute, join, relative, resolve } from 'node:path';
import { codedError, hasCode, type Problem, problemOf, usageError } from '../../../../shared/errors/error.ts';
import { inlineCertificates } from '../../../../shared/platform/postgres/certificates.ts';
import { openPostgres } from '../../../../shared/platform/postgres/database.ts';
import { sqlState } from '../../../../shared/platform/postgres/failures.ts';
import { installRoles } from '../../../../shared/platform/postgres/roles/divide.ts';
import {
  type PasswordTimes,
  readLogins,
  readPasswordTimes,
} from '../../../../shared/platform/postgres/roles/logins.ts';
import { type DatabaseRole, type RoleSide, roleSides } from '../../../../shared/table/side.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { declareState } from '../../checkout/project/declare-state.ts';
import { readPolicyFile } from '../../checkout/project/policy-file.ts';
import { formatStateSecret, type StateSecret } from '../../checkout/state-secret.ts';
import {
  registerStateSecrets,
  stateSecretIn,
  stateVariable,
  unwrapStateVariables,
} from '../../checkout/state-variables.ts';
import { type CurrentSecrets, checksumOf } from '../../doctor/ci/secret-parts.ts';
import type { Context } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';
import { createPrompt } from '../../output/prompt.ts';
import { readSuppliedSecrets } from '../../setup/session/session.ts';
import { assignEnvironments, protectionIn, readProject } from '../../state-init/environments.ts';
import { chooseGithub, type GithubFlags, githubOutcome } from '../../state-init/github-step.ts';
import { type Administrator, createRoles, type NewUrls, replacePassword } from '../../state-init/init-roles.ts';
import { vendorRequirements, workflowVariables } from '../../state-init/requirements.ts';
import { checkReviewRequest, type ReviewRole, setUpReviewRole } from '../../state-init/review-role.ts';
import {
  assertKeyAvailable,
  assertOwnFile,
  describeSecrets,
  otherDatabaseWarnings,
  type RoleSecrets,
  saveSecrets,
  stateValues,
} from '../../state-init/role-secrets.ts';
import { pairFile, secretFile } from '../../state-init/secret-files.ts';
import { type InitSummary, initResult } from '../../state-init/summary.ts';
import {
  missingKeyWarnings,
  newStateWarnings,
  probeRoles,
  secretWarnings,
  stateFolderWarnings,
} from '../../state-init/warnings.ts';

type InitInput = Input<never, 'output' | 'secretFrom'> &
  GithubFlags & { readonly force?: boolean; readonly newPassword?: DatabaseRole; readonly reviewRole?: boolean };

interface Done extends Pick<InitSummary, 'created' | 'divided' | 'environments'> {
  readonly urls: NewUrls;
  readonly warnings: readonly Problem[];
}

const administratorHint = 'Set LOCKKEEPER_STATE_URL to the URL of the schema’s owner, which must have CREATEROLE.';
const singleRoleHint =
  'If your provider allows no other role, give every job this URL and one LOCKKEEPER_STATE_KEY from `openssl rand -base64 32`. Pull requests can then change production’s state.';

/** Creates the schema and the roles, or brings them up to date. */
export async function stateInitCommand(input: InitInput, given: Context): Promise<CommandResult> {
  if (input.sim || input.installation !== undefined)
    throw usageError('state init sets up a PostgreSQL database.', 'Remove --sim and --installation.');
  const supplied = readSuppliedSecrets(input, given, 'state init');
  const target = await chooseGithub(input, supplied, given);
  const url = await administratorUrl(given);
  // Only the key is taken from a role's secret: the connection is the administrator's.
  const secret = stateSecretIn(given.environment);
  const environment = { ...given.environment, LOCKKEEPER_STATE: undefined, LOCKKEEPER_STATE_URL: url };
  const context = { ...given, environment };
  const folder = resolve(context.cwd, input.output ?? join(input.stateDir, 'state-secrets'));
  const { summary, hasFault, urls, secrets, passwordTimes, current, review } = await asAdministrator(
    { url, folder, context },
    (admin) => setUpRoles(admin, input, secret),
  );
  const valuesOf = (side: RoleSide): Record<string, string> => stateValues(folder, side, urls, secrets);
  const ofReview = review?.secret && formatStateSecret(review.secret);
  const github =
    target &&
    (await githubOutcome({
      ...target,
      state: {
        preview: valuesOf('preview'),
        production: valuesOf('production'),
        review: ofReview ? { [stateVariable]: ofReview } : {},
      },
      hasReviewRole: review !== undefined,
      created: summary.created,
      renewed: summary.created
        ? []
        : [
            ...roleSides.filter((side) => urls[side]),
            ...(review && review.password !== 'kept' ? ['review' as const] : []),
          ],
      passwordTimes,
      current: { ...current, ...(ofReview && { review: checksumOf(stateVariable, ofReview) }) },
      replace: input.replace === true,
      prompt: createPrompt(context),
      context,
    }));
  // A script that has asked for new passwords must get to its next step, such as adding them to a pooler.
  const isLastStep = github !== undefined || !(summary.created || input.newPassword || review?.password === 'first');
  return initResult(summary, github, workflowVariables(context.cwd), hasFault && isLastStep);
}

async function administratorUrl(context: Context): Promise<string> {
  const ask = (): Promise<string> | undefined =>
    createPrompt(context)?.('URL of the state database’s owner (hidden): ', { hidden: true });
  const environment = { LOCKKEEPER_STATE_URL: context.environment['LOCKKEEPER_STATE_URL']?.trim() || (await ask()) };
  unwrapStateVariables(environment);
  registerStateSecrets({ ...context, environment });
  if (environment.LOCKKEEPER_STATE_URL) return environment.LOCKKEEPER_STATE_URL;
  throw usageError('LOCKKEEPER_STATE_URL is not set.', 'Set it to the URL of the database’s administrator.');
}

async function setUpRoles(
  admin: Administrator,
  input: InitInput,
  given: StateSecret | undefined,
): Promise<{
  summary: InitSummary;
  /** One of the warnings keeps a role's jobs from using this database. */
  hasFault: boolean;
  urls: NewUrls;
  secrets: RoleSecrets;
  passwordTimes: PasswordTimes;
  current: CurrentSecrets;
  review: ReviewRole | undefined;
}> {
  const { database, folder, context } = admin;
  const { newPassword, force } = input;
  const variables = workflowVariables(context.cwd);
  const hasReviewRole = admin.logins.review.wasSetUp || (!newPassword && (input.reviewRole || plansInCi(context.cwd)));
  if (newPassword && input.reviewRole)
    throw usageError('--review-role and --new-password do not go together.', 'Run the command once with each.');
  checkReviewRequest(admin, hasReviewRole, newPassword === 'review');
  if (newPassword && newPassword !== 'review' && database.side !== 'single') {
    assertOwnFile(admin, newPassword);
    if (!force && variables.includes(stateVariable)) await assertKeyAvailable(admin, newPassword, given);
  }
  const { urls, warnings, ...done } = await initialize(admin, input);
  const secrets = await saveSecrets(admin, urls, given);
  const review = hasReviewRole ? await setUpReviewRole(admin, newPassword === 'review', given) : undefined;
  const filesOf = (sides: object, file: typeof pairFile): InitSummary['files'] =>
    Object.fromEntries(
      roleSides.filter((side) => side in sides).map((side) => [side, shown(context.cwd, file(folder, side))]),
    );
  // A workflow without the one secret pins a version that refuses `state` in the policy.
  const isOlder = variables.includes('LOCKKEEPER_STATE_URL') && !variables.includes(stateVariable);
  const hasMoved = warnings.some(({ code }) => code === 'STATE_MOVED');
  const declaration = newPassword || isOlder || hasMoved ? undefined : await declareState(context);
  const faults = [
    ...otherDatabaseWarnings(admin, secrets, given),
    ...(await probeRoles(urls, secrets)),
    ...(review?.faults ?? []),
  ];
  const missingKeys = missingKeyWarnings(urls, secrets);
  const hasFault =
    hasMoved || faults.length > 0 || (missingKeys.length > 0 && !force && variables.includes(stateVariable));
  const summary = {
    ...{ database: database.name, roles: admin.logins.names, ...done },
    files: filesOf(urls, pairFile),
    secretFiles: filesOf(secrets, secretFile),
    ...(review && {
      review: {
        role: review.name,
        password: review.password,
        ...(review.password !== 'kept' && { file: shown(context.cwd, secretFile(folder, 'review')) }),
      },
    }),
    hasCertificates: Object.keys(admin.certificates).length > 0,
    declared: declaration?.status === 'added',
    requirements: newPassword ? [] : vendorRequirements(context.cwd),
    warnings: [
      ...warnings,
      ...faults,
      ...missingKeys,
      ...(await stateFolderWarnings(context.cwd, input.stateDir)),
      ...(done.created && !done.divided ? await newStateWarnings(context) : []),
      ...(declaration?.status === 'manual' ? [declaration.warning] : []),
      ...secretWarnings(admin.url, urls, secrets),
    ],
  };
  const current = await describeSecrets(admin, secrets);
  return { summary, hasFault, urls, secrets, current, review, passwordTimes: await readPasswordTimes(database) };
}

const plansInCi = (cwd: string): boolean =>
  Object.values(readPolicyFile(cwd)?.policy?.environments ?? {}).some((environment) => environment.plansInCi);

async function asAdministrator<T>(
  given: Pick<Administrator, 'url' | 'folder' | 'context'>,
  use: (admin: Administrator) => Promise<T>,
): Promise<T> {
  const database = await openPostgres(given.url, { access: 'write' });
  try {
    if (database.side === 'preview' || database.side === 'production')
      throw codedError('STATE_ROLE', `state init cannot run as the ${database.side} role.`, administratorHint);
    const certificates = await inlineCertificates(given.url);
    return await use({ ...given, database, certificates, logins: await readLogins(database) });
  } catch (error) {
    if (sqlState(error) !== '42501' || problemOf(error).code !== 'STATE_DATABASE') throw error;
    throw codedError('STATE_DATABASE', problemOf(error).message, `${administratorHint} ${singleRoleHint}`);
  } finally {
    await database.close();
  }
}

async function initialize(admin: Administrator, { newPassword, force = false }: InitInput): Promise<Done> {
  const { database, logins, context } = admin;
  const created = database.side === 'single';
  if (newPassword !== undefined && created)
    throw usageError('This database has no roles yet.', {
      verb: 'state-init',
      to: 'create them',
      how: 'without --new-password',
    });
  if (newPassword !== undefined) {
    const urls = newPassword === 'review' ? {} : { [newPassword]: await replacePassword(admin, newPassword) };
    if (logins.missing.length === 0) return { created, divided: false, urls, warnings: [] };
    return updateRoles(admin, urls);
  }
  // An empty database needs no repository. A run records its environment later.
  const reading = readProject(context, database);
  const project = await reading.catch(() => undefined);
  const done = created
    ? await createRoles(admin, async (state) => protectionIn(state, await reading)).then(({ urls, hadState }) => ({
        created,
        divided: hadState,
        urls,
        warnings: [],
      }))
    : await updateRoles(admin, {});
  if (!project && force) await reading;
  if (!project) return { ...done, warnings: await reading.then(() => [], unassignedWarnings) };
  return { ...done, ...(await assignEnvironments(database, project, force)) };
}

function unassignedWarnings(error: unknown): Problem[] {
  if (!hasCode(error, 'STATE_IDENTITY', 'POLICY_INVALID')) return [];
  const problem = problemOf(error);
  // The refusal's own message says that nothing was changed, but the roles were.
  const reason = problem.code === 'STATE_IDENTITY' ? 'The state may belong to another repository.' : problem.message;
  return [{ ...problem, message: `This repository and its protected environments were not recorded. ${reason}` }];
}

/** Creates a role that a restore to another server has lost, and sets the grants again. */
async function updateRoles(admin: Administrator, replaced: NewUrls): Promise<Done> {
  const urls = { ...replaced };
  for (const side of admin.logins.missing) urls[side] ??= await replacePassword(admin, side);
  await installRoles(admin.database, admin.logins.names, []);
  return { created: false, divided: false, urls, warnings: [] };
}

function shown(cwd: string, file: string): string {
  const path = relative(cwd, file);
  return path.startsWith('..') || isAbsolute(path) ? file : path;
}
