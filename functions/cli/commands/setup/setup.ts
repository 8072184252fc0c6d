import { spawn } from 'node:child_process';
import { say } from '../../../../shared/advice/sentences.ts';
import { usageError } from '../../../../shared/errors/error.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { awsClientSettings } from '../../backends/remote/outputs.ts';
import { installationReader } from '../../backends/remote/remedies.ts';
import type { Context } from '../../model/context.ts';
import { createPrompt } from '../../output/prompt.ts';
import { readNeededSecrets } from '../../secrets/needed-secrets.ts';
import { removeInstallation } from '../../setup/remove/remove.ts';
import { runSetup, withAccount } from '../../setup/run-setup.ts';
import { selectInstallation } from '../../setup/select-installation.ts';
import { readSuppliedSecrets, type SetupInput } from '../../setup/session/session.ts';

/** Installs, updates or removes Lockkeeper in the caller's AWS account. With `--sim`, rehearses this on MiniStack. */
export async function setupCommand(input: SetupInput, context: Context): Promise<CommandResult> {
  if (input.remove) return remove(input, context);
  if (input.deleteData) throw usageError('--delete-data needs --remove.');
  if (input.sim) return (await import('../../setup/trial/trial.ts')).runTrial(input, context);
  const installation = await selectInstallation(input, context.cwd);
  const supplied = readSuppliedSecrets(input, context);
  const prompt = createPrompt(context);
  const open = (purpose: string, url: string): void => {
    context.reporter.note(`${purpose}:\n  ${url}`);
    if (prompt && input.browser !== false) openBrowser(url);
  };
  const needed = readNeededSecrets(input, context);
  const session = { ...context, input, installation, supplied, prompt, open, needed };
  const result = await runSetup(session, awsClientSettings(context.environment));
  if (!result.outputs || result.problem) return result;
  const next = say(installationReader(installation), `Next: open a pull request that contains ${input.plan}.`, {
    verb: 'list-runs',
    to: 'see its run',
  });
  const { ConsoleUrl } = result.outputs;
  const address = ConsoleUrl === undefined ? '' : `Console: ${ConsoleUrl}\n`;
  return { ...result, text: (screen) => `${result.text(screen)}\n${address}${next}\n` };
}

async function remove(input: SetupInput, context: Context): Promise<CommandResult> {
  const { env, pr, branch, repositories, secretsPrefix, revertDrift } = input;
  // These flags could be taken to limit what is removed.
  if ((env ?? pr ?? branch ?? repositories ?? secretsPrefix ?? revertDrift ?? input.console) !== undefined)
    throw usageError(
      '--remove removes the whole installation.',
      'Leave out --env, --pr, --branch, --repositories, --secrets-prefix and --revert-drift.',
      { verb: 'setup', flags: { 'no-console': true }, to: 'remove only the console' },
    );
  const installation = await selectInstallation(input, context.cwd);
  const withoutSecrets = { needed: new Map(), supplied: new Map(), open: () => undefined };
  const session = { ...context, input, installation, prompt: createPrompt(context), ...withoutSecrets };
  const settings = awsClientSettings(context.environment);
  return withAccount(session, settings, (account) => removeInstallation(session, account));
}

/** A failure is ignored, because the URL is also printed. */
function openBrowser(url: string): void {
  spawn(process.platform === 'darwin' ? 'open' : 'xdg-open', [url], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref();
}
