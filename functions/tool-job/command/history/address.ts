import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { rootCertificates } from 'node:tls';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import { inlinePem, type PostgresAddress, parseAddress } from '../../../../shared/platform/postgres/address.ts';
import type { JobContext } from '../../driver/driver.ts';

/** The address with the TLS settings and certificates that the command had. Their paths start in its folder. */
export function addressFor({ work, source, inherited }: JobContext<CommandWork>, url: string): PostgresAddress {
  const folder = join(source, work.root.path);
  const environment = { ...inherited, ...work.command.environment };
  // Without a mode in the URL, only loopback is reached in plain text. As in libpq, PGSSLMODE can forbid that.
  const needsTls = ['require', 'verify-ca', 'verify-full'].includes(environment['PGSSLMODE'] ?? '');
  const address = parseAddress(needsTls ? `${url}${url.includes('?') ? '&' : '?'}ssl=true` : url);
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
