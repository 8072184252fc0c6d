/** Reads a PostgreSQL URL. Does not load the driver, and no error quotes the URL. */

import { codedError, type LockkeeperError, orUndefined } from '../../errors/error.ts';
import { isStateSecret } from '../../redact/credentials.ts';

/** How much of the server's certificate is checked. `off` is plain text. */
type TlsMode = 'off' | 'no-verify' | 'verify-ca' | 'verify-full';

export interface PostgresAddress {
  /** A host name, an IP address or the folder of a Unix socket. */
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string;
  readonly password: string;
  readonly tls: TlsMode;
  /** Paths of PEM files, or their {@link inlinePem} form: the authorities to trust, and the client's certificate and key. */
  readonly files: Readonly<Partial<Record<'ca' | 'cert' | 'key', string>>>;
  readonly channelBinding: 'disable' | 'prefer' | 'require';
  /** Passed to the server. Some providers route by it. */
  readonly options: string;
  /** `connect_timeout`: how long to wait for the first answer. */
  readonly firstAnswerMs: number | undefined;
}

const invalid = (reason: string, hint: string): LockkeeperError =>
  codedError('STATE_DATABASE', `The state database’s URL ${reason}.`, hint);

const formHint =
  'Write it as postgres://{user}:{password}@{host}:5432/{database}, with one host. ' +
  'Percent-encode any of # / ? % in the password.';

/** Parameters that only other clients know, such as `pgbouncer`, are ignored. @throws LockkeeperError STATE_DATABASE */
export function parseAddress(text: string): PostgresAddress {
  if (isStateSecret(text)) throw invalid('is a role’s whole secret', 'Put it in LOCKKEEPER_STATE instead.');
  // libpq allows a user without a host, if the parameter `host` follows. The URL standard does not.
  const url = URL.parse(text.trim().replace(/^([^/]+\/\/[^/]+@)(?=\/[^@]*[?&]host=[^&])/, '$1unused'));
  if (!url || !/^postgres(ql)?:$/.test(url.protocol)) throw invalid('is not a PostgreSQL URL', formHint);
  // With an unescaped delimiter, a part of the password would be taken for the host, and shown in errors.
  if (url.hash || url.pathname.includes('@') || /^[^=]*@|@[^&]*\//.test(url.search))
    throw invalid('has a character that must be escaped', formHint);
  // As in libpq, a plus sign is not a space.
  const query = new URLSearchParams(url.search.replaceAll('+', '%2B'));
  const part = (name: string, encoded = ''): string => query.getAll(name).at(-1) || decoded(encoded);
  const host = part('host', url.hostname).replace(/^\[(.*)\]$/, '$1');
  const port = Number(part('port', url.port) || 5432);
  const user = part('user', url.username);
  if (!host || host.includes(',') || !user || !Number.isInteger(port) || port < 1 || port > 65_535)
    throw invalid('needs a user, one host and a valid port', formHint);

  const [ca, cert, key] = [part('sslrootcert'), part('sslcert'), part('sslkey')];
  const files = { ...(ca && ca !== 'system' && { ca }), ...(cert && { cert }), ...(key && { key }) };
  const channelBinding = part('channel_binding') || 'prefer';
  if (channelBinding !== 'disable' && channelBinding !== 'prefer' && channelBinding !== 'require')
    throw invalid('has an unknown channel_binding', 'Use require, prefer or disable.');
  const asksForTls = Boolean(ca || cert) || channelBinding === 'require' || /^(true|1)$/.test(part('ssl'));
  const tls = host.startsWith('/') ? 'off' : tlsMode(part('sslmode'), isLoopback(host) && !asksForTls);
  if (tls === 'verify-ca' && !files.ca)
    throw invalid('has sslmode=verify-ca without a certificate', 'Add sslrootcert=<file>, or use sslmode=verify-full.');
  const database = part('dbname', url.pathname.slice(1)) || user;
  const password = part('password', url.password);
  const seconds = Number(part('connect_timeout'));
  const firstAnswerMs = seconds > 0 ? Math.min(seconds, 3_600) * 1000 : undefined;
  return { host, port, database, user, password, tls, files, channelBinding, options: part('options'), firstAnswerMs };
}

/** Stands in a URL in place of a file's path. */
export const inlinePem = (pem: string): string => `base64:${Buffer.from(pem).toString('base64url')}`;

/** Undefined for a path. */
export const inlinedPem = (value: string): string | undefined =>
  value.startsWith('base64:') ? Buffer.from(value.slice('base64:'.length), 'base64url').toString() : undefined;

/** Replaces the values of the parameters that name those files, and leaves the rest of the URL as it is written. */
export const withTlsFiles = (url: string, files: PostgresAddress['files']): string =>
  url.replace(
    /([?&]ssl(rootcert|cert|key)=)([^&]*)/g,
    (_all, start: string, name: 'rootcert' | 'cert' | 'key', old: string) =>
      `${start}${files[name === 'rootcert' ? 'ca' : name] ?? old}`,
  );

/** Whether `newPassword` made it, so that its hash helps nobody to guess it. */
export const isGeneratedPassword = (password: string): boolean => /^Lk1-[\w-]{32}$/.test(password);

/** For comparing URLs. */
export const withoutTlsFiles = (url: string): string => withTlsFiles(url, { ca: '', cert: '', key: '' });

/** The password and the client's private key, for masking. */
export function secretsInUrl(url: string): string[] {
  const address = orUndefined(() => parseAddress(url));
  return address ? [address.password, inlinedPem(address.files.key ?? '') ?? ''] : [];
}

/** Why CI jobs may not reach a host that works on a laptop, and the remedy. */
export const ipv6OnlyHint = ({ host }: PostgresAddress): string | undefined =>
  /^db\.\w+\.supabase\.co$/i.test(host)
    ? 'Without the IPv4 add-on, this Supabase host has only IPv6, which GitHub’s runners lack. Use the session pooler’s URL.'
    : undefined;

/** Names the database in messages. */
export const addressText = ({ host, port, database }: PostgresAddress): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}/${database}`;

/** Stricter than libpq, whose `prefer` falls back to plain text and whose `require` accepts any certificate. */
function tlsMode(sslmode: string, mayBePlain: boolean): TlsMode {
  if (sslmode === 'disable') return 'off';
  if (sslmode === 'no-verify' || sslmode === 'verify-ca' || sslmode === 'verify-full') return sslmode;
  const isOpen = ['', 'allow', 'prefer'].includes(sslmode);
  // mutation-point: store.plain-text
  if (isOpen && mayBePlain) return 'off';
  if (isOpen || sslmode === 'require') return 'verify-full';
  throw invalid('has an unknown sslmode', 'Use verify-full, verify-ca, require, no-verify or disable.');
}

const isLoopback = (host: string): boolean => /^(localhost|127(\.\d{1,3}){3}|::1)$/i.test(host);

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw invalid('has a % that starts no escape', formHint);
  }
}
