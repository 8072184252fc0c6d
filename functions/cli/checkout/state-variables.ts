import { codedError, orUndefined } from '../../../shared/errors/error.ts';
import { secretsInUrl, withoutTlsFiles } from '../../../shared/platform/postgres/address.ts';
import { isStateSecret } from '../../../shared/redact/credentials.ts';
import type { Context } from '../model/context.ts';
import type { Target } from '../model/input.ts';
import { parseStateSecret, type StateSecret } from './state-secret.ts';

type Environment = Context['environment'];

/** A role's one secret. Also the start of the names `…_URL` and `…_KEY`, which give its parts separately. */
export const stateVariable = 'LOCKKEEPER_STATE';

/** The state's secret in two parts. Jobs accept them in its place. */
export const statePair: readonly string[] = [`${stateVariable}_URL`, `${stateVariable}_KEY`];

export const isStateVariable = (name: string): boolean => /^LOCKKEEPER_STATE(_|$)/i.test(name);

/** A CI host passes a secret that does not exist as an empty variable. @throws LockkeeperError STATE_DATABASE */
export function stateSecretIn(environment: Environment, name: string = stateVariable): StateSecret | undefined {
  const text = environment[name]?.trim();
  return text ? parseStateSecret(text, name) : undefined;
}

/** Whether `LOCKKEEPER_STATE` is the review role's, which alone has no key. @throws LockkeeperError STATE_DATABASE */
export const isReviewSecret = (environment: Environment, name: string = stateVariable): boolean =>
  stateSecretIn(environment, name)?.key === '';

/** @throws LockkeeperError STATE_ROLE */
export function refuseReviewRole(environment: Environment, name: string = stateVariable): void {
  if (!isReviewSecret(environment, name)) return;
  throw codedError(
    'STATE_ROLE',
    `${name} is the review role’s secret, which can only plan a protected environment. Nothing was changed.`,
    `For this command, set ${name} to the text of production.secret or preview.secret.`,
  );
}

/** The URL and key, from either form. @throws LockkeeperError STATE_DATABASE if both forms are set and differ. */
export function stateAccessIn(environment: Environment, name: string = stateVariable): Partial<StateSecret> {
  const [url, key] = ['URL', 'KEY'].map((part) => environment[`${name}_${part}`]?.trim() || undefined);
  if (url && isStateSecret(url))
    throw codedError(
      'STATE_DATABASE',
      `${name}_URL holds a role’s whole secret.`,
      `Store it as ${name}, and unset ${name}_URL and ${name}_KEY.`,
    );
  const secret = stateSecretIn(environment, name);
  if (!secret) return { ...(url && { url }), ...(key && { key }) };
  const hasOtherUrl = url && withoutTlsFiles(url) !== withoutTlsFiles(secret.url);
  if (!hasOtherUrl && (key ?? secret.key) === secret.key) return secret;
  throw codedError(
    'STATE_DATABASE',
    `${name} and ${name}_${hasOtherUrl ? 'URL' : 'KEY'} are both set, and differ. Nothing was changed.`,
    `${name} holds a URL and a key. Unset ${name}_URL and ${name}_KEY, or unset ${name}.`,
  );
}

/** Registers each role's secret and its parts, because neither its name nor its text looks like a credential. */
export function registerStateSecrets({ environment, redactor }: Pick<Context, 'environment' | 'redactor'>): void {
  for (const [name, text = ''] of Object.entries(environment).filter(([one]) => isStateVariable(one))) {
    const { url = text, key = '' } = orUndefined(() => parseStateSecret(text, name)) ?? {};
    for (const part of [/^lks\d/.test(text) ? text : '', key, ...secretsInUrl(url)]) redactor.register(part, name);
  }
}

/** The address of the PostgreSQL state that a command uses, if it uses one. It is a secret. */
export function stateUrlOf(
  { installation, sim }: Partial<Pick<Target, 'installation' | 'sim'>>,
  environment: Environment,
): string | undefined {
  if (installation !== undefined || sim) return undefined;
  return stateSecretIn(environment)?.url ?? (environment['LOCKKEEPER_STATE_URL']?.trim() || undefined);
}

/** The variables that plans, tools and secret managers may see. */
export const withoutStateVariables = (environment: Environment): Record<string, string | undefined> =>
  Object.fromEntries(Object.entries(environment).filter(([name]) => !isStateVariable(name)));

/**
 * Removes what gets pasted into a secret along with a state's URL or key: the name and quotes of its row in the files
 * of `state init`, or the `psql` of a provider's snippet. A new state would take the quotes as part of its key.
 */
export function unwrapStateVariables(environment: Record<string, string | undefined>): void {
  for (const [name, value] of Object.entries(environment)) {
    if (!value || !isStateVariable(name)) continue;
    environment[name] = value
      .trim()
      .replace(/^((export\s+)?LOCKKEEPER_STATE\w*=|psql\s+(?=['"]?postgres))/, '')
      .replace(/^(['"])(.*)\1$/, '$2');
  }
}
