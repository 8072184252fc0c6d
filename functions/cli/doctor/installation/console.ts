import { consoleSecret } from '../../../../infra/constructs/settings.ts';
import type { Step } from '../../../../shared/errors/advice.ts';
import { tryParseObject } from '../../../../shared/json/json-value.ts';
import type { AppClient } from '../../../../shared/platform/github/client/app-client.ts';
import { prefixOf } from '../../backends/remote/outputs.ts';
import { type Finding, failure, passed } from '../report.ts';
import type { Probes } from './probes.ts';

type ConsoleProbes = Pick<Probes, 'secret' | 'acceptsClient' | 'pageStatus'>;

/** The usable parts of the console's secret. */
export function parseConsoleSecret(value = ''): { client: AppClient | undefined; sessionKey: string | undefined } {
  const { clientId, clientSecret, sessionKey } = tryParseObject(value) ?? {};
  const isText = (field: unknown): field is string => typeof field === 'string' && field !== '';
  return {
    client: isText(clientId) && isText(clientSecret) ? { clientId, clientSecret } : undefined,
    sessionKey: isText(sessionKey) && /^[0-9a-f]{64}$/.test(sessionKey) ? sessionKey : undefined,
  };
}

export const callbackUrlOf = (consoleUrl: string): string => `${consoleUrl}auth/callback`;

/** The console is optional. If it is deployed, checks that it answers and that GitHub accepts its client. */
export async function consoleFindings(
  probes: ConsoleProbes,
  outputs: Readonly<Record<string, string>>,
): Promise<Finding[]> {
  const url = outputs['ConsoleUrl'];
  if (url === undefined) return [];
  const status = await probes.pageStatus(`${url}app.js`);
  return [
    status === 200
      ? passed('console', `${url} serves the console`)
      : failure('console', `${url} returned ${status}; expected 200`, 'Check the console function’s log.'),
    await signInFinding(probes, outputs, url),
  ];
}

async function signInFinding(
  probes: ConsoleProbes,
  outputs: Readonly<Record<string, string>>,
  url: string,
): Promise<Finding> {
  const check = 'console sign-in';
  const id = `${prefixOf(String(outputs['WebhookSecretName']))}/${consoleSecret}`;
  const read = await probes.secret(id);
  const store: Step = { verb: 'setup', how: 'in a terminal', note: 'See docs/guides/deploy.md.' };
  if (!read.found) return failure(check, read.why, store);
  const { client, sessionKey } = parseConsoleSecret(read.value);
  if (!client) return failure(check, `${id} lacks the App’s client id or client secret`, store);
  if (!sessionKey) return failure(check, `${id} lacks a session key of 64 hex digits`, store);
  return (await probes.acceptsClient(client, outputs['GithubApiUrl']))
    ? passed(check, `GitHub accepts the client secret; the App’s callback URL must be ${callbackUrlOf(url)}`)
    : failure(check, 'GitHub does not accept the client secret', {
        verb: 'setup',
        flags: { 'replace-client-secret': true },
      });
}
