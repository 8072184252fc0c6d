import { type LockkeeperError, usageError } from '../../../../shared/errors/error.ts';
import type { Context } from '../../model/context.ts';
import type { SetupFlags } from '../../model/setup-flags.ts';
import { isPlanSecret } from '../../secrets/needed-secrets.ts';

export const slackInputs = ['slack-bot-token', 'slack-signing-secret'] as const;
export const githubKeyInput = 'github-private-key';
export const clientSecretInput = 'github-client-secret';

const usage = (message: string, command = 'setup'): LockkeeperError =>
  usageError(message, { verb: 'help', name: command, when: 'For an example' });

/** Reads the variables that `--secret-from` names. Errors never quote the variable, because the user may have passed its value. */
export function readSuppliedSecrets(
  flags: SetupFlags,
  { environment, redactor }: Pick<Context, 'environment' | 'redactor'>,
  command: 'setup' | 'state init' = 'setup',
): Map<string, string> {
  const own: readonly string[] = command === 'setup' ? [githubKeyInput, clientSecretInput, ...slackInputs] : [];
  const supplied = new Map<string, string>();
  for (const pair of flags.secretFrom ?? []) {
    const [, name = '', variable = ''] = /^([^=]+)=(.+)$/s.exec(pair) ?? [];
    if (!isPlanSecret(name) && !own.includes(name))
      throw usage(
        `--secret-from takes name=VARIABLE, where name is ${['<environment>/<NAME>', ...own].join(', ')}.`,
        command,
      );
    const value = environment[variable];
    if (typeof value !== 'string' || !value.trim())
      throw usage(`The environment variable for ${name} is empty or not set. Pass its name, not its value.`, command);
    redactor.register(value, name);
    supplied.set(name, value);
  }
  if (supplied.has(githubKeyInput) !== (flags.githubAppId !== undefined))
    throw usage(`An existing GitHub App needs both --github-app-id and --secret-from ${githubKeyInput}=VARIABLE.`);
  return supplied;
}
