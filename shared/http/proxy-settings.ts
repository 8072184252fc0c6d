import { usageError } from '../errors/error.ts';

/** The proxy variables in the form that Node.js takes as `proxyEnv`. Empty: no proxy for that scheme. */
export type ProxySettings = Readonly<Record<'HTTP_PROXY' | 'HTTPS_PROXY' | 'NO_PROXY', string>>;

/**
 * Reads the proxy variables; lower case wins. Loopback is never proxied: the local emulator listens there. Undefined without an HTTP proxy.
 *
 * @throws LockkeeperError USAGE for an address that is not a URL.
 */
export function proxySettings(environment: Readonly<Record<string, string | undefined>>): ProxySettings | undefined {
  const read = (name: string): string => (environment[name.toLowerCase()] || environment[name] || '').trim();
  const exempt = read('NO_PROXY')
    .toLowerCase()
    .split(/[\s,]+/)
    .filter(Boolean);
  if (exempt.includes('*')) return undefined;
  const [http, https] = [addressOf('HTTP_PROXY', read('HTTP_PROXY')), addressOf('HTTPS_PROXY', read('HTTPS_PROXY'))];
  if (!http && !https) return undefined;
  // Clients disagree on whether `example.com` covers its subdomains, so both forms are listed.
  const hosts = exempt.map((entry) => entry.replace(/^\*?\./, '')).flatMap((host) => [host, `.${host}`]);
  return {
    HTTP_PROXY: http,
    HTTPS_PROXY: https || http,
    NO_PROXY: ['localhost', '127.0.0.1', '[::1]', ...hosts].join(','),
  };
}

function addressOf(name: string, value: string): string {
  if (value === '' || /^socks/i.test(URL.parse(value)?.host ? value : '')) return '';
  const url = URL.parse(value.includes('://') ? value : `http://${value}`);
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url.href;
  throw usageError(
    `${name} is not the address of an HTTP proxy.`,
    'Write it as in `http://proxy.example:3128`, with special characters in a password percent-encoded.',
  );
}

/** The proxy for a request; undefined where it goes direct. */
export function proxyFor(url: URL, settings: ProxySettings): URL | undefined {
  const secure = url.protocol === 'https:';
  const names = [url.hostname, `${url.hostname}:${url.port || (secure ? 443 : 80)}`];
  const exempt = settings.NO_PROXY.split(',').some((entry) =>
    names.some((name) => (entry.startsWith('.') ? name.endsWith(entry) : name === entry)),
  );
  const address = secure ? settings.HTTPS_PROXY : settings.HTTP_PROXY;
  return exempt || address === '' ? undefined : new URL(address);
}
