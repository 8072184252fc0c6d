import { isUtf8 } from 'node:buffer';
import { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { say } from '../../../../shared/advice/sentences.ts';
import { usageError } from '../../../../shared/errors/error.ts';
import { formatSize, maxBytes } from '../../../../shared/input/limits.ts';
import { readStreamUpTo } from '../../../../shared/input/read-bytes.ts';
import { didYouMean } from '../../../../shared/text/nearest.ts';
import { Interrupted } from '../../../queries/interrupted.ts';
import { readerOf } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { withAwsErrors } from '../../backends/remote/aws-problem.ts';
import { awsClientSettings, outputsOf, prefixOf } from '../../backends/remote/outputs.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import type { Context } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';
import { confirm, createPrompt } from '../../output/prompt.ts';
import { isPlanSecret, readNeededSecrets } from '../../secrets/needed-secrets.ts';
import { createSecretStore, type SecretStore, warnIfUnmaskable } from '../../secrets/secret-store.ts';
import { selectInstallation } from '../../setup/select-installation.ts';

type SecretsInput = Input<never, 'secretName' | 'replace'>;

/** `secrets set` if a name is given, otherwise `secrets list`. Neither reads a stored value. */
export async function secretsCommand(input: SecretsInput, context: Context): Promise<CommandResult> {
  if (stateUrlOf(input, context.environment) !== undefined)
    throw usageError(
      'The state in PostgreSQL stores no secrets for plans: each run reads them from its job’s environment variables.',
      'Set them as secrets of your CI host. For an installation’s secrets, add --installation <name>.',
    );
  const installation = await selectInstallation(input, context.cwd);
  const client = new SecretsManagerClient(awsClientSettings(context.environment));
  return withAwsErrors(async () => {
    const outputs = await outputsOf(installation, context.environment);
    const store = createSecretStore(client, prefixOf(String(outputs['WebhookSecretName'])), context.redactor);
    const result = await (input.secretName === undefined ? listSecrets : setSecret)(store, input, context);
    return { ...result, document: { stack: installation, ...result.document } };
  }).finally(() => client.destroy());
}

export async function listSecrets(store: SecretStore, input: SecretsInput, context: Context): Promise<CommandResult> {
  const needed = readNeededSecrets(input, context);
  const stored = (await store.names()).filter(
    (name) => isPlanSecret(name) && (input.env === undefined || name.startsWith(`${input.env}/`)),
  );
  const secrets = [...new Set([...stored, ...needed.keys()])]
    .sort()
    .map((name) => ({ name, stored: stored.includes(name), needed: needed.has(name) }));
  const hint =
    secrets.length > 0 && secrets.every((secret) => secret.stored)
      ? ''
      : `${say(readerOf(input), { verb: 'set-secret', to: 'store a secret', note: 'Name it <environment>/<NAME>.' })}\n`;
  return {
    exit: 0,
    document: { secrets },
    text: ({ paint }) => {
      const rows = secrets.map(
        (secret) => `${secret.stored ? paint('done', 'set    ') : paint('bad', 'missing')}  ${secret.name}\n`,
      );
      return `${rows.join('') || 'No secrets are stored.\n'}${hint}`;
    },
  };
}

export async function setSecret(store: SecretStore, input: SecretsInput, context: Context): Promise<CommandResult> {
  const name = qualifiedName(input, context);
  const prompt = createPrompt(context);
  const value = prompt ? await prompt(`Value of ${name} (hidden): `, { hidden: true }) : await readPipedValue(context);
  const replaced = !(await store.create(name, value));
  if (replaced) {
    if (!input.replace && !(prompt && (await confirm(prompt, `${name} already exists. Replace it?`))))
      throw usageError(`${name} already exists and was not changed.`, 'Add --replace to overwrite it.');
    await store.update(name, value);
  }
  warnIfUnmaskable(context, name, value);
  // The command also works outside a repository, so a missing plan is not reported.
  const quiet = { ...context.reporter, note: () => undefined };
  const needed = readNeededSecrets({ plan: input.plan }, { ...context, reporter: quiet });
  const use =
    needed.size === 0 || needed.has(name)
      ? 'The next run that needs it uses it'
      : `No plan in this folder uses it${didYouMean(name, [...needed.keys()])}`;
  const text = () => `${replaced ? 'Replaced' : 'Stored'} ${name}. ${use}.\n`;
  return { exit: 0, document: { name, replaced }, text };
}

/** An invalid argument is not quoted, because it may contain the value. */
function qualifiedName({ secretName = '', env }: SecretsInput, { environment }: Context): string {
  const name = secretName.includes('/')
    ? secretName
    : `${env ?? (environment['LOCKKEEPER_CTX_ENV'] || 'preview')}/${secretName}`;
  if (!isPlanSecret(name)) {
    const message =
      'Name the secret as NAME or <environment>/NAME, without the installation’s prefix. NAME has only letters, digits and underscores.';
    throw usageError(message, 'The value is read from a prompt or stdin.', {
      verb: 'setup',
      when: 'For GitHub and Slack',
    });
  }
  if (env !== undefined && !name.startsWith(`${env}/`)) throw usageError(`${name} conflicts with --env ${env}.`);
  return name;
}

/** A byte order mark and CRLF. */
const wrappingBytes = 5;

/** Drops a byte order mark, and the newline that `echo` and editors add to a single line. Text of several lines, such as a PEM key, keeps its last one. */
async function readPipedValue({ stdin, signal }: Context): Promise<string> {
  const bytes = stdin ? await readStreamUpTo(stdin(), maxBytes.secretValue + wrappingBytes) : Buffer.alloc(0);
  // Ctrl-C also stops the command that feeds the pipe, which may leave half a value.
  if (signal.aborted) throw new Interrupted(undefined, 'Nothing was stored.');
  if (bytes.length > maxBytes.secretValue + wrappingBytes)
    throw usageError(
      `The value is larger than ${formatSize(maxBytes.secretValue)}.`,
      'Nothing was stored. Check what you pipe to the command.',
    );
  // ASCII text in UTF-16 is valid UTF-8 with NUL bytes, which no header or environment variable can hold.
  if (!isUtf8(bytes) || bytes.includes(0))
    throw usageError('The value is not UTF-8 text.', 'Encode it first, for example with base64.');
  return new TextDecoder().decode(bytes).replace(/^([^\n]*?)\r?\n$/, '$1');
}
