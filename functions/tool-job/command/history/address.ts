import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { rootCertificates } from 'node:tls';
import { inlinePem, type PostgresAddress, parseAddress } from '../../../../shared/platform/postgres/address.ts';

/** The address with the certificates that the command had. Their paths start in its folder. */
export function addressFor(
  url: string,
  folder: string,
  environment: Readonly<Record<string, string>>,
): PostgresAddress {
  const address = parseAddress(url);
  const inUrl = Object.entries(address.files).map(([name, path]) => [name, resolve(folder, path)]);
  const read = (name: string): string[] => {
    const path = environment[name] && resolve(folder, environment[name]);
    return path && existsSync(path) ? [readFileSync(path, 'utf8')] : [];
  };
  // As in libpq, PGSSLROOTCERT replaces the public authorities.
  const [only] = read('PGSSLROOTCERT');
  const added = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE'].flatMap(read);
  const pem = only ?? (added.length > 0 ? [...rootCertificates, ...added].join('\n') : undefined);
  return { ...address, files: { ...(pem && { ca: inlinePem(pem) }), ...Object.fromEntries(inUrl) } };
}
