/** Reads the files that a URL names, so that a secret can carry them to another machine. */
import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { orUndefined } from '../../errors/error.ts';
import { inlinePem, type PostgresAddress, parseAddress } from './address.ts';
import { logIn, readPem } from './client.ts';
import { connectFailure, databaseError } from './failures.ts';

/** Characters of PEM. Fits the three authorities of an Amazon RDS region, and leaves room for keys in a CI variable. */
const authoritiesBudget = 5_000;

/** @throws LockkeeperError STATE_DATABASE, STORE_UNREACHABLE */
export async function inlineCertificates(url: string): Promise<PostgresAddress['files']> {
  const address = parseAddress(url);
  if (address.tls === 'off') return {};
  const { ca, cert, key } = address.files;
  return {
    ...(ca && { ca: inlinePem(await authoritiesFor(address, readPem(ca))) }),
    ...(cert && { cert: inlinePem(readPem(cert)) }),
    ...(key && { key: inlinePem(readPem(key)) }),
  };
}

/** Takes only the certificates, because an authority's file may also hold its private key. */
async function authoritiesFor(address: PostgresAddress, bundle: string): Promise<string> {
  const blocks = new Set(bundle.match(/-----BEGIN [\w ]*CERTIFICATE-----[^-]+-----END [\w ]+-----/g));
  const all = [...blocks].flatMap((block) => orUndefined(() => new X509Certificate(block)) ?? []);
  return (all.join('').length <= authoritiesBudget ? all : trimBundle(all, await serverChain(address))).join('');
}

/**
 * Keeps the authorities in the server's chain, then those with the most similar names while they fit:
 * a provider moves a server between the authorities of its region.
 * @param chain SHA-256 fingerprints
 */
function trimBundle(bundle: readonly X509Certificate[], chain: ReadonlySet<string>): X509Certificate[] {
  const kept = bundle.filter(({ fingerprint256 }) => chain.has(fingerprint256));
  const name = kept[0]?.subject ?? '';
  const sharedStart = ({ subject }: X509Certificate): number =>
    `${subject}\0`.split('').findIndex((character, at) => character !== name[at]);
  for (const other of bundle.filter((one) => !kept.includes(one)).sort((a, b) => sharedStart(b) - sharedStart(a))) {
    if ([...kept, other].join('').length > authoritiesBudget) break;
    kept.push(other);
  }
  return kept;
}

/** Node.js completes the chain that the server sent with the trusted authorities. */
async function serverChain(address: PostgresAddress): Promise<Set<string>> {
  const client = await logIn(address, new AbortController().signal).catch((error: unknown) => {
    throw databaseError(address, error, connectFailure(error));
  });
  const chain = new Set<string>();
  const leaf = (client.connection.stream as TLSSocket).getPeerCertificate(true);
  for (let one = leaf; one && !chain.has(one.fingerprint256); one = one.issuerCertificate)
    chain.add(one.fingerprint256);
  await client.end();
  return chain;
}
