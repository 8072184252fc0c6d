import { randomBytes } from 'node:crypto';
import { consoleSecret } from '../../../../infra/constructs/settings.ts';
import { type AppClient, readAppClient } from '../../../../shared/platform/github/client/app-client.ts';
import type { AppKey } from '../../../../shared/platform/github/client/as-app.ts';
import type { GithubSend } from '../../../../shared/platform/github/client/send.ts';
import { callbackUrlOf, parseConsoleSecret } from '../../doctor/installation/console.ts';
import type { SecretStore } from '../../secrets/secret-store.ts';
import { clientSecretInput, type SetupSession, setupFailed } from '../session/session.ts';

export interface ConsoleTarget {
  readonly store: SecretStore;
  readonly send: GithubSend;
  readonly site: string;
  readonly consoleUrl: string;
  acceptsClient(client: AppClient): Promise<boolean>;
}

/** Keeps the session key, so that nobody is signed out. Generates one only if it is missing. */
export async function storeClient(store: SecretStore, client: AppClient): Promise<void> {
  const { sessionKey = randomBytes(32).toString('hex') } = parseConsoleSecret(await store.read(consoleSecret));
  await store.update(consoleSecret, JSON.stringify({ ...client, sessionKey }));
}

/** Lets users sign in through the App. Unless its client is stored, the user must make two settings on GitHub. */
export async function connectConsole(session: SetupSession, target: ConsoleTarget, key: AppKey): Promise<void> {
  const { input, reporter, supplied } = session;
  const { store, site, consoleUrl } = target;
  const { client: stored, sessionKey } = parseConsoleSecret(await store.read(consoleSecret));
  const { clientId = stored?.clientId, settingsPath } = await readAppClient(key, target.send);
  if (clientId === undefined)
    throw setupFailed(
      'GitHub did not report the App’s client id.',
      `Enter clientId and clientSecret from ${site}${settingsPath} into the installation’s secret ${consoleSecret}, and add the callback URL ${callbackUrlOf(consoleUrl)} there.`,
    );
  if (stored?.clientId === clientId && !input.replaceClientSecret) {
    if (!sessionKey) await storeClient(store, stored);
    if (supplied.has(clientSecretInput))
      reporter.note('Kept the stored client secret. --replace-client-secret replaces it.');
    return;
  }
  session.open('Open the App’s settings', `${site}${settingsPath}`);
  reporter.note(`Add this callback URL, and save the changes:\n  ${callbackUrlOf(consoleUrl)}`);
  const clientSecret = await readClientSecret(session);
  const remedy = `Generate one on that page, and run the command again with --secret-from ${clientSecretInput}=VARIABLE.`;
  if (!clientSecret && input.replaceClientSecret) throw setupFailed('The client secret was not replaced.', remedy);
  if (!clientSecret) return reporter.note(`No client secret was stored. ${remedy}`);
  session.redactor.register(clientSecret, clientSecretInput);
  if (!(await target.acceptsClient({ clientId, clientSecret })))
    throw setupFailed(`GitHub does not accept this client secret for App ${key.appId}. It was not stored.`);
  await storeClient(store, { clientId, clientSecret });
  reporter.note('Stored the App’s client secret.');
}

async function readClientSecret({ input, prompt, supplied }: SetupSession): Promise<string | undefined> {
  const given = supplied.get(clientSecretInput);
  if (given !== undefined || input.yes) return given?.trim();
  return prompt?.('Generate a client secret on that page, and paste it here (hidden): ', { hidden: true });
}
