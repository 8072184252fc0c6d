import type { Redactor } from '../../../redact/redactor.ts';
import type { SecretReference } from '../../../secrets/reference.ts';
import type { Resolution, SecretSource } from '../../../secrets/source.ts';
import { systemClock } from '../../clock.ts';
import { readDoppler } from './doppler.ts';
import { readGcp } from './gcp.ts';
import { readInfisical } from './infisical.ts';
import { readOnePassword } from './one-password.ts';
import { requestJson } from './request.ts';
import type { AwsSigner } from './session.ts';
import { LookupFailed, type Session } from './session.ts';
import type { ListedHost } from './store-fetch.ts';
import { readVault } from './vault.ts';

export interface ApiSourceOptions {
  /** Resolves the stores' addresses and credentials as `env://` references. */
  readonly settings: SecretSource;
  readonly redactor: Pick<Redactor, 'register'>;
  /** Limit for all requests of one lookup. */
  readonly timeoutMs: number;
  readonly aws?: AwsSigner;
  readonly listedHost?: ListedHost | undefined;
}

/** Reads external stores through their APIs. After a timeout, later lookups in that store fail at once, so that the step ends in time. */
export function apiSource(options: ApiSourceOptions): SecretSource {
  const timedOut = new Set<string>();
  // A source serves one job, which ends long before a token expires.
  const tokens = new Map<string, Promise<string>>();
  function sharedToken(store: string, request: () => Promise<string>): Promise<string> {
    const token = tokens.get(store) ?? request();
    tokens.set(store, token);
    token.catch((error: unknown) => {
      // Trying a wrong credential again for each secret could lock its identity out.
      if (!(error instanceof LookupFailed && error.status === 401)) tokens.delete(store);
    });
    return token;
  }
  return {
    async resolve(environment, reference) {
      const store = `${environment}/${reference.scheme}`;
      if (timedOut.has(store)) return { found: false, why: 'an earlier request to this store timed out' };
      const signal = AbortSignal.timeout(Math.ceil(options.timeoutMs));
      const credentials: string[] = [];
      try {
        const session = openSession(options, environment, signal, credentials, (request) =>
          sharedToken(store, request),
        );
        const value = await read(session, reference);
        if (credentials.some((credential) => value.trim() === credential.trim()))
          return { found: false, why: 'the secret is the store’s own credential' };
        return value === '' ? { found: false, why: 'the secret is empty' } : { found: true, value };
      } catch (error) {
        if (!(error instanceof LookupFailed)) throw error;
        if (signal.aborted) timedOut.add(store);
        return { found: false, why: error.message };
      }
    },
  };
}

function read(session: Session, reference: SecretReference): Promise<string> {
  if (reference.scheme === 'doppler') return readDoppler(session, reference);
  if (reference.scheme === 'op') return readOnePassword(session, reference);
  if (reference.scheme === 'vault') return readVault(session, reference);
  if (reference.scheme === 'infisical') return readInfisical(session, reference);
  if (reference.scheme === 'gcp-sm') return readGcp(session, reference);
  throw new LookupFailed(`${reference.scheme}:// is not an external store`);
}

/** @param credentials collects every credential that the lookup uses. */
function openSession(
  { settings, redactor, aws, listedHost }: ApiSourceOptions,
  environment: string,
  signal: AbortSignal,
  credentials: string[],
  sharedToken: Session['accessToken'],
): Session {
  const lookUp = (name: string): Promise<Resolution> => settings.resolve(environment, { scheme: 'env', name });
  async function required(name: string): Promise<string> {
    const setting = await lookUp(name);
    if (!setting.found)
      throw new LookupFailed(`the store is not configured: ${setting.why}; see docs/reference/secrets.md`);
    return setting.value.trim();
  }
  function protect(value: string): string {
    redactor.register(value, 'secret store credential');
    credentials.push(value);
    return value;
  }
  return {
    aws,
    protect,
    accessToken: (request) => sharedToken(request).then(protect),
    credential: async (name) => protect(await required(name)),
    server: async (name) => serverUrl(await required(name)),
    optional: (name) => lookUp(name).then((setting) => (setting.found ? setting.value.trim() : undefined)),
    json: (url, schema, request) => requestJson(url, schema, { ...request, signal, listedHost }),
    now: () => systemClock.now(),
  };
}

function serverUrl(text: string): string {
  const url = URL.parse(text);
  const isLoopback = url?.protocol === 'http:' && ['127.0.0.1', '[::1]', 'localhost'].includes(url.hostname);
  if (!url || (url.protocol !== 'https:' && !isLoopback))
    throw new LookupFailed('the store’s configured address must be an https:// URL');
  return `${url.origin}${url.pathname}`.replace(/\/+$/, '');
}
