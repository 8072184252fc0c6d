/** Shows what the workflow lacks at GitHub, and creates it. Deletes nothing. */

import type { Step } from '../../../shared/errors/advice.ts';
import { usageError } from '../../../shared/errors/error.ts';
import type { PasswordTimes } from '../../../shared/platform/postgres/roles/logins.ts';
import type { DatabaseRole } from '../../../shared/table/side.ts';
import { earlierSecretRemedy, settingsFindings } from '../doctor/ci/github-settings.ts';
import { workflowFindings } from '../doctor/ci/github-workflow.ts';
import { type CurrentSecrets, checksumOf } from '../doctor/ci/secret-parts.ts';
import { type Finding, failure, warning } from '../doctor/report.ts';
import { connectSettings, type SettingsApi } from '../github-settings/api.ts';
import { checksumVariable, saveChecksum } from '../github-settings/checksums.ts';
import {
  environmentPath,
  type FoundEnvironment,
  hasLimit,
  lacksTimer,
  readSecretTimes,
  readSettings,
  requiredSecrets,
  type Settings,
  stateSecrets,
} from '../github-settings/settings.ts';
import { type NeededEnvironment, readWorkflowNeeds, tokenOwner } from '../github-settings/workflow-needs.ts';
import type { Context } from '../model/context.ts';
import { confirm, type Prompt } from '../output/prompt.ts';
import { addSoakTimer, protectEnvironment, protectionRows, soakTimerRows } from './github-protection.ts';
import { tokenRequirements } from './requirements.ts';
import { missingKeyStep } from './role-secrets.ts';

export interface GithubTarget {
  readonly api: SettingsApi;
  readonly needs: readonly NeededEnvironment[];
  /** From `--secret-from`, by `<environment>/<NAME>`. */
  readonly supplied: ReadonlyMap<string, string>;
}

export interface GithubSetup extends GithubTarget {
  /** The values that are at hand, by the secret's name. */
  readonly state: Readonly<Record<DatabaseRole, Readonly<Record<string, string>>>>;
  readonly hasReviewRole: boolean;
  /** The roles were just created, so a secret that GitHub already has is not theirs. */
  readonly created: boolean;
  /** Roles that existed before, and have a new password. */
  readonly renewed: readonly DatabaseRole[];
  readonly passwordTimes: PasswordTimes;
  readonly current: CurrentSecrets;
  readonly replace: boolean;
  readonly prompt: Prompt | undefined;
  readonly context: Context;
}

/** @throws LockkeeperError USAGE, POLICY_INVALID, CODE_HOST */
export async function findGithubTarget(
  context: Context,
  named: string | undefined,
  supplied: GithubTarget['supplied'],
): Promise<GithubTarget> {
  const needs = readWorkflowNeeds(context.cwd);
  const tokens = new Set(needs.flatMap((need) => need.secrets.filter(isToken).map((name) => tokenKey(need, name))));
  const unknown = [...supplied.keys()].find((key) => !tokens.has(key));
  if (unknown)
    throw usageError(`The workflow does not read ${unknown}.`, `It reads: ${[...tokens].join(', ') || 'no token'}.`);
  const api = await connectSettings(context, named);
  if (named === undefined && api.parent)
    throw usageError(
      `The git remote is a fork of ${api.parent}, so it is unclear which repository should get the secrets.`,
      `Run this in a clone of that repository. To set up the fork itself, pass \`--github ${api.address}\`.`,
    );
  return { needs, supplied, api };
}

/** Returns the findings about what GitHub has afterwards, or undefined if the user declines. @throws LockkeeperError CODE_HOST */
export async function setUpGithub(setup: GithubSetup): Promise<Finding[] | undefined> {
  const { api, needs, prompt, context } = setup;
  const before = await readSettings(api, needs);
  const soaks = before.soaks.filter((soak) => lacksTimer(soak, before));
  const rows = [
    ...before.environments.flatMap((found) => changeRows(setup, before, found)),
    ...soaks.flatMap(soakTimerRows),
  ];
  if (rows.length > 0) {
    context.reporter.note([`Changes at ${api.address}:`, ...rows].join('\n'));
    if (prompt && !(await confirm(prompt, 'Make these changes?'))) return undefined;
    const tokens = new Map(setup.supplied);
    for (const found of before.environments) await setUpEnvironment(setup, before, found, tokens);
    for (const soak of soaks) await addSoakTimer(api, soak);
  }
  const after = rows.length > 0 ? await readSettings(api, needs) : before;
  return [
    ...settingsFindings(after, api.defaultBranch, setup.current),
    ...before.environments.flatMap((found) => unsentState(setup, found)),
    ...(await workflowFindings(api, needs, context.cwd)),
  ];
}

const isToken = (name: string): boolean => !stateSecrets.includes(name);
const tokenKey = (need: NeededEnvironment, name: string): string => `${tokenOwner(need)}/${name}`;

function secretsToSet({ state, supplied, replace, renewed, prompt }: GithubSetup, found: FoundEnvironment): string[] {
  if (found.role === 'production' && found.limit.kind === 'too-wide') return [];
  return requiredSecrets(found).filter((name) => {
    const isMissing = !found.stored.includes(name);
    if (isToken(name)) return supplied.has(tokenKey(found, name)) ? isMissing || replace : isMissing && prompt;
    const hasOldPassword = renewed.includes(found.role) && !name.endsWith('_KEY');
    return name in state[found.role] && (isMissing || replace || hasOldPassword);
  });
}

function changeRows(setup: GithubSetup, { approvesByHand }: Settings, found: FoundEnvironment): string[] {
  const rows = [
    ...protectionRows(found, setup.api.defaultBranch, approvesByHand),
    ...secretsToSet(setup, found).map(
      (name) =>
        `${found.stored.includes(name) ? '~ replace' : '+ add'} the secret ${name}${isToken(name) ? '' : ` and the variable ${checksumVariable(name)}`}`,
    ),
  ];
  return rows.length === 0 ? [] : [`  ${found.name} (${found.role} role)`, ...rows.map((row) => `    ${row}`)];
}

/** @param tokens gains the user's answers, so that each is asked once. */
async function setUpEnvironment(
  setup: GithubSetup,
  settings: Settings,
  found: FoundEnvironment,
  tokens: Map<string, string>,
): Promise<void> {
  if (changeRows(setup, settings, found).length === 0) return;
  const protection = await protectEnvironment(setup.api, found, settings.approvesByHand);
  if (found.role === 'production' && !hasLimit(protection)) return;
  for (const name of secretsToSet(setup, found)) {
    const key = tokenKey(found, name);
    if (isToken(name) && !tokens.has(key)) tokens.set(key, await askForToken(setup, found, name));
    const value = isToken(name) ? tokens.get(key) : setup.state[found.role][name];
    if (value) await upload(setup.api, found, name, value);
  }
}

async function upload(api: SettingsApi, found: FoundEnvironment, name: string, value: string): Promise<void> {
  await api.setSecret(found.name, name, value);
  if (isToken(name)) return;
  const path = environmentPath(found.name);
  const setAt = (await readSecretTimes(api, path))[name];
  await saveChecksum(api, { path, name, setAt }, checksumOf(name, value));
}

/** The shell's own variable is never taken: it may be a personal token, and pull requests can read what previews get. */
async function askForToken({ prompt, context }: GithubSetup, found: FoundEnvironment, name: string): Promise<string> {
  for (const requirement of tokenRequirements([name])) context.reporter.note(requirement);
  if (found.role === 'review') context.reporter.note(`Every pull request can read ${name}. Give one that only reads.`);
  const value = (await prompt?.(`${name} for ${tokenOwner(found)} (hidden; Enter skips it): `, { hidden: true })) ?? '';
  context.redactor.register(value, name);
  return value;
}

/** GitHub shows no value, but a secret that is older than the role's password cannot hold it. */
function isOutdated(
  { created, passwordTimes }: GithubSetup,
  { role, updatedAt }: FoundEnvironment,
  secret: string,
): boolean {
  const setAt = updatedAt[secret];
  if (setAt === undefined) return false;
  return created || (!secret.endsWith('_KEY') && setAt < (passwordTimes[role] ?? 0));
}

function newSecretStep({ hasReviewRole }: GithubSetup, role: DatabaseRole): Step {
  if (role !== 'review') return missingKeyStep(role);
  return {
    verb: 'state-init',
    flags: { github: true, ...(hasReviewRole ? { 'new-password': role } : { 'review-role': true }) },
  };
}

function unsentState(setup: GithubSetup, found: FoundEnvironment): Finding[] {
  const { state, supplied, renewed, replace } = setup;
  const { name, role, stored } = found;
  const check = 'GitHub secrets';
  const names = requiredSecrets(found).filter((secret) => !isToken(secret));
  const unknown = names.filter((secret) => !(secret in state[role]));
  const lacksPassword = unknown.some((secret) => !secret.endsWith('_KEY'));
  // Replacing a token does not need the roles' files, which the user was told to delete.
  const needsPassword = renewed.includes(role) || (replace && supplied.size === 0);
  if (unknown.some((secret) => !stored.includes(secret)) || (lacksPassword && needsPassword))
    return [failure(check, `no working secret of the ${role} role was found for ${name}`, newSecretStep(setup, role))];
  const sent = secretsToSet(setup, found);
  if (names.some((secret) => !sent.includes(secret) && isOutdated(setup, found, secret)))
    return [
      failure(check, `${name} kept a secret from before the ${role} role’s current password`, earlierSecretRemedy),
    ];
  if (lacksPassword && replace)
    return [
      warning(
        check,
        `${name} kept the state’s secret`,
        `To replace it too, put the role’s latest secret in ${role}.secret.`,
      ),
    ];
  return [];
}
