import { checkSetting } from '../../../../infra/constructs/settings.ts';
import { problemOf, usageError } from '../../../../shared/errors/error.ts';
import { githubApp } from '../../../../shared/platform/github/client/app.ts';
import type { AppKey } from '../../../../shared/platform/github/client/as-app.ts';
import {
  configureWebhook,
  convertManifest,
  type RegisteredApp,
  readInstallUrl,
} from '../../../../shared/platform/github/client/registration.ts';
import type { GithubSend } from '../../../../shared/platform/github/client/send.ts';
import { entriesOf } from '../../doctor/installation/cloudformation.ts';
import { callbackUrlOf } from '../../doctor/installation/console.ts';
import { parseAppKey } from '../../doctor/installation/secrets.ts';
import type { SecretStore } from '../../secrets/secret-store.ts';
import { ask, browserSeconds, githubKeyInput, type SetupSession, setupFailed, waitFor } from '../session/session.ts';
import { storeClient } from './connect-console.ts';
import { runManifestFlow } from './manifest-server.ts';

export interface GithubTarget {
  readonly store: SecretStore;
  readonly send: GithubSend;
  readonly site: string;
  readonly webhookUrl: string;
  readonly consoleUrl?: string | undefined;
  /** The allow-list, comma-separated. */
  readonly repositories: string;
}

/** The key is stored first, because GitHub returns it only once. The flag stays until GitHub and the installation have the same webhook secret. */
interface StoredApp extends AppKey {
  readonly webhookPending?: true;
}

const MAX_NAME_LENGTH = 34;
const replaceHint = 'Add --replace-github-app to replace it.';
const importHint = `If GitHub lists the App, generate a private key there and add --github-app-id <id> --secret-from ${githubKeyInput}=VARIABLE. Otherwise run the command again.`;

/** Keeps, imports or registers the GitHub App, then waits until it is installed. */
export async function connectGithubApp(session: SetupSession, target: GithubTarget): Promise<AppKey> {
  const stored = await target.store.read('github-app');
  const key =
    (session.input.replaceGithubApp ? undefined : await keepApp(session, target, stored)) ??
    (await importApp(session, target));
  if (key) {
    if (await isInstalled(key, target)) return key;
    session.open('Install the GitHub App in your repositories', await readInstallUrl(key, target.send));
    return waitForInstallation(session, target, key);
  }
  const app = await registerApp(session, target, stored);
  if (stored !== undefined && !session.input.sim)
    session.reporter.note(
      'Replaced the GitHub App. Delete the old one on GitHub. To resume, leave out --replace-github-app, which would register another.',
    );
  session.reporter.note(
    `Stored the App’s private key and webhook secret. Install the App in your repositories:\n  ${app.installUrl}`,
  );
  return waitForInstallation(session, target, app.key);
}

async function keepApp(
  { reporter, redactor }: SetupSession,
  target: GithubTarget,
  stored: string | undefined,
): Promise<AppKey | undefined> {
  if (stored === undefined) return undefined;
  const key = parseAppKey(stored);
  if (typeof key === 'string') throw setupFailed(`The stored GitHub App cannot be used: ${key}.`, replaceHint);
  redactor.register(key.privateKey, 'github-app');
  if ((JSON.parse(stored) as StoredApp).webhookPending) await syncWebhookSecret(target, key);
  reporter.note(`Kept the stored GitHub App ${key.appId}. --replace-github-app replaces it.`);
  return key;
}

/** Finds invalid App flags before anything is deployed. @throws LockkeeperError USAGE */
export function checkAppFlags(session: SetupSession): void {
  const { githubOwner, githubAppName } = session.input;
  if (githubOwner !== undefined) checkSetting('githubOwner', githubOwner, '--github-owner');
  if (githubAppName !== undefined && (!githubAppName.trim() || githubAppName.length > MAX_NAME_LENGTH))
    throw usageError(`--github-app-name must have 1 to ${MAX_NAME_LENGTH} characters.`);
  parseSuppliedKey(session);
}

function parseSuppliedKey({ input, supplied }: SetupSession): AppKey | undefined {
  if (input.githubAppId === undefined) return undefined;
  const key = parseAppKey(
    JSON.stringify({ appId: String(input.githubAppId), privateKey: supplied.get(githubKeyInput) }),
  );
  if (typeof key !== 'string') return key;
  const hint = `The variable for ${githubKeyInput} must hold the contents of the .pem file.`;
  throw usageError(`The GitHub App was not stored: ${key}.`, hint);
}

async function importApp(session: SetupSession, target: GithubTarget): Promise<AppKey | undefined> {
  const { input, reporter } = session;
  const key = parseSuppliedKey(session);
  if (!key) return undefined;
  const { url } = await githubApp(key, target.send).hook();
  if (url && url !== target.webhookUrl && !input.replaceGithubApp)
    throw setupFailed(`GitHub App ${key.appId} already has the webhook URL ${url}.`, replaceHint);
  await storeApp(target.store, { ...key, webhookPending: true });
  await syncWebhookSecret(target, key);
  reporter.note(`Stored the private key of GitHub App ${key.appId} and set its webhook.`);
  return key;
}

async function registerApp(
  session: SetupSession,
  target: GithubTarget,
  previous: string | undefined,
): Promise<RegisteredApp> {
  const { input, redactor } = session;
  const { store, site, webhookUrl, consoleUrl } = target;
  const entries = entriesOf(target.repositories.toLowerCase());
  const owners = entries.flatMap((entry) => entry.split('/').slice(0, -1));
  const owner = await ask(session, 'githubOwner', owners[0]);
  const name = input.githubAppName ?? `${session.installation}-${owner}`.toLowerCase().slice(0, MAX_NAME_LENGTH);
  const isPublic = owners.some((other) => other !== owner.toLowerCase());
  // With `*`, anyone could install a public App and use the installation's secrets.
  if (isPublic && entries.includes('*'))
    throw setupFailed(
      'An App for several accounts is public, so * would allow every repository on GitHub.',
      'Remove * from --repositories.',
    );
  if (isPublic)
    session.reporter.note(
      'The App will be public, because other accounts must install it. Repositories outside the allow-list are still refused.',
    );
  const homepage = `${site}/${encodeURIComponent(owner)}`;
  const callbackUrl = consoleUrl && callbackUrlOf(consoleUrl);
  const flow = { site, owner, name, webhookUrl, callbackUrl, homepage, public: isPublic };
  return runManifestFlow(session, flow, async (code) => {
    redactor.register(code, 'github-app');
    if ((await store.read('github-app')) !== previous)
      throw setupFailed('Another setup has stored a GitHub App in the meantime. That App was kept.');
    const lost = (error: unknown): never => {
      throw setupFailed(`The new App’s private key may be lost: ${(error as Error).message}`, importHint);
    };
    const registered = await convertManifest(target.send, code).catch(lost);
    for (const value of [registered.key.privateKey, registered.webhookSecret, registered.client.clientSecret])
      if (value) redactor.register(value, 'github-app');
    await storeApp(store, { ...registered.key, webhookPending: true }).catch(lost);
    await syncWebhookSecret(target, registered.key, registered.webhookSecret);
    if (consoleUrl) await storeClient(store, registered.client);
    return registered;
  });
}

const storeApp = (store: SecretStore, app: StoredApp): Promise<void> => store.update('github-app', JSON.stringify(app));

/** Stores the secret that GitHub generated. Without one, as after an interruption, gives GitHub the stored secret. */
async function syncWebhookSecret(
  { store, send, webhookUrl }: GithubTarget,
  key: AppKey,
  generated?: string | null,
): Promise<void> {
  if (generated) await store.update('github-webhook', generated);
  else {
    const secret = await store.read('github-webhook');
    if (!secret) throw setupFailed('The installation has no webhook secret.', { verb: 'doctor' });
    await configureWebhook(key, send, { url: webhookUrl, secret });
  }
  await storeApp(store, key);
}

async function isInstalled(key: AppKey, { send }: GithubTarget): Promise<boolean> {
  try {
    return (await githubApp(key, send).installations()).length > 0;
  } catch (error) {
    const { code, message } = problemOf(error);
    throw code === 'PROVIDER_AUTH' || code === 'PROVIDER_NOT_FOUND'
      ? setupFailed(`GitHub does not accept App ${key.appId}: ${message}`, replaceHint)
      : error;
  }
}

async function waitForInstallation(session: SetupSession, target: GithubTarget, key: AppKey): Promise<AppKey> {
  const what = 'the GitHub App to be installed';
  return waitFor(session, what, browserSeconds(session), async () =>
    (await isInstalled(key, target)) ? key : undefined,
  );
}
