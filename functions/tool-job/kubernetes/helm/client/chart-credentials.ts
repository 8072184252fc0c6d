import { z } from 'zod';
import { tryParseJson } from '../../../../../shared/json/json-value.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import type { ToolLog } from '../../../diagnostics/tool-log.ts';

export interface Login {
  readonly username: string;
  readonly password: string;
}

const dockerConfig = z.object({
  auths: z.record(
    z.string(),
    z.union([z.object({ username: z.string(), password: z.string() }), z.object({ auth: z.base64() })]),
  ),
});

export const isLoopback = (url: string): boolean =>
  /^[a-z]+:\/\/(?:localhost|127(?:\.\d+){3}|\[::1\])(?::\d+)?(?:\/|$)/.test(url);

export const basicAuth = ({ username, password }: Login): string =>
  Buffer.from(`${username}:${password}`).toString('base64');

/**
 * Reads the policy's `CHART_CREDENTIALS`, which has the format of Docker's `config.json`. A commit chooses the chart's
 * URL, so each login is bound to a host. Credential helpers are programs, and are ignored.
 * @throws ToolFailed `init-failed`
 */
export function loginsByHost(text: string | undefined, log: Pick<ToolLog, 'addSecret'>): Map<string, Login> {
  const logins = new Map<string, Login>();
  for (const [address, entry] of Object.entries(text === undefined ? {} : parse(text).auths)) {
    const login = 'auth' in entry ? decode(entry.auth) : entry;
    log.addSecret(login.password);
    log.addSecret(basicAuth(login));
    logins.set(address.replace(/^[a-z]+:\/\/|\/.*$/g, ''), login);
  }
  return logins;
}

/** The login for a chart repository. None is sent over a network in plain text. */
export function loginFor(logins: ReadonlyMap<string, Login>, url: string): Login | undefined {
  // mutation-point: helm.login-over-tls
  if (!url.startsWith('https://') && !isLoopback(url)) return undefined;
  return logins.get(URL.parse(url)?.host ?? '');
}

function parse(text: string): z.infer<typeof dockerConfig> {
  const { data } = dockerConfig.safeParse(tryParseJson(text));
  if (data) return data;
  throw new ToolFailed({
    cause: 'init-failed',
    message: '`CHART_CREDENTIALS` must be JSON such as {"auths":{"<host>":{"username":"…","password":"…"}}}.',
  });
}

function decode(auth: string): Login {
  const [username = '', ...rest] = Buffer.from(auth, 'base64').toString('utf8').split(':');
  return { username, password: rest.join(':') };
}
