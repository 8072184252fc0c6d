import { usageError } from '../../../errors/error.ts';

/** github.com and Enterprise Cloud with data residency serve their API from an `api.` host. Enterprise Server uses one host for both. */
const hostedByGithub = /^(?:api\.)?(github\.com|[\w-]+\.ghe\.com)$/;

export const isLoopback = ({ hostname }: URL): boolean => ['127.0.0.1', 'localhost', '[::1]'].includes(hostname);

/** Plain HTTP is allowed only on loopback, for the fake GitHub. */
export const isSecureUrl = (url: URL): boolean =>
  url.protocol === 'https:' || (url.protocol === 'http:' && isLoopback(url));

/** Returns the web URL that belongs to an API URL. */
export function githubSiteUrl(apiUrl: string): string {
  const { origin, hostname } = new URL(apiUrl);
  const [, site] = hostedByGithub.exec(hostname) ?? [];
  return site ? `https://${site}` : origin;
}

/** Returns the REST API URL of a GitHub site. Also accepts the API URL itself. @throws LockkeeperError USAGE */
export function githubApiUrl(siteUrl: string): string {
  const url = URL.parse(siteUrl);
  if (!url || !isSecureUrl(url) || url.href.replace(/(\/api\/v3)?\/?$/, '') !== url.origin)
    throw usageError('The GitHub URL must use HTTPS and name only a host, such as https://github.example.com.');
  const [, site] = hostedByGithub.exec(url.hostname) ?? [];
  return site ? `https://api.${site}` : `${url.origin}/api/v3`;
}
