import { setTimeout } from 'node:timers/promises';
import { checkSetting, settingForms } from '../../../../infra/constructs/settings.ts';
import type { Advice } from '../../../../shared/errors/advice.ts';
import { codedError, type LockkeeperError, usageError } from '../../../../shared/errors/error.ts';
import { Interrupted } from '../../../queries/interrupted.ts';
import type { Context } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';
import type { SetupFlags } from '../../model/setup-flags.ts';
import type { Prompt } from '../../output/prompt.ts';
import { isPlanSecret, type NeededSecrets } from '../../secrets/needed-secrets.ts';

export type SetupInput = Input<never, keyof SetupFlags | 'yes' | 'dryRun' | 'waitTimeout'>;

/** What every step of `setup` receives. Progress is not recorded anywhere: each step reads from AWS or GitHub whether it is done. */
export interface SetupSession extends Context {
  readonly input: SetupInput;
  readonly installation: string;
  readonly needed: NeededSecrets;
  /** Secret values from `--secret-from`, by name. */
  readonly supplied: ReadonlyMap<string, string>;
  /** Undefined without a terminal. */
  readonly prompt: Prompt | undefined;
  /** Sends the user to a web page. */
  readonly open: (purpose: string, url: string) => void;
  /** Extra environment variables for the functions. `--sim` uses them to reach the simulated providers. */
  readonly functionVariables?: Readonly<Record<string, string>>;
}

const resumeHint = 'Run the same command again to continue. Finished steps are skipped.';

export const setupFailed = (message: string, ...advice: Advice): LockkeeperError =>
  codedError('STACK_INCOMPLETE', message, ...(advice.length > 0 ? advice : [resumeHint]));

export function stopIfInterrupted({ signal }: Pick<Context, 'signal'>): void {
  if (signal.aborted) throw new Interrupted(undefined, resumeHint);
}

const questions = {
  repositories: { question: 'Repositories that may use Lockkeeper, comma-separated', flag: '--repositories' },
  githubOwner: { question: 'GitHub account that will own the App', flag: '--github-owner' },
};

/**
 * Returns a setting from its flag, or asks until the input is valid. With `--yes` or without a terminal, takes the default.
 * @throws LockkeeperError USAGE if there is none.
 */
export async function ask(
  { prompt, input, reporter }: SetupSession,
  name: keyof typeof questions,
  byDefault: string | undefined,
): Promise<string> {
  const { question, flag } = questions[name];
  const given = input[name] ?? (input.yes || !prompt ? byDefault : undefined);
  if (given !== undefined) return checkSetting(name, given, flag);
  if (!prompt) throw usageError(`${question}: no value was given.`, `Pass it with ${flag}.`);
  for (;;) {
    const value = (await prompt(`${question}${byDefault ? ` [${byDefault}]` : ''}: `)) || (byDefault ?? '');
    if (settingForms[name].pattern.test(value)) return value;
    reporter.note(`Enter ${settingForms[name].form}.`);
  }
}

const MAX_POLL_MS = 3_000;

/** Calls `read` at growing intervals until it returns a value. @throws Interrupted; LockkeeperError STACK_INCOMPLETE after `seconds`. */
export async function waitFor<T>(
  context: Pick<Context, 'signal'>,
  what: string,
  seconds: number,
  read: () => Promise<T | undefined>,
): Promise<T> {
  const deadline = Date.now() + seconds * 1000;
  for (let pause = 25; ; pause = Math.min(pause * 1.3, MAX_POLL_MS)) {
    const value = await read();
    if (value !== undefined) return value;
    stopIfInterrupted(context);
    if (Date.now() >= deadline) throw setupFailed(`Timed out after ${seconds} s waiting for ${what}.`);
    await setTimeout(pause, undefined, { signal: context.signal }).catch(() => undefined);
  }
}

/** How long the user may take for a step in the browser. */
export const browserSeconds = ({ input }: SetupSession): number => input.waitTimeout ?? 900;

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
