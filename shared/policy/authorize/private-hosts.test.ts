import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { describe, expect, it } from 'vitest';
import { readCaFile } from '../ca-file.ts';
import { readPolicy } from '../read/read.ts';

const entry = { host: 'vault.test', addresses: ['10.0.0.0/8'] };
const problemsOf = (...private_hosts: readonly unknown[]): string[] =>
  readPolicy(
    JSON.stringify({ version: 1, environments: { preview: { private_hosts } } }),
    'lockkeeper.yaml',
  ).problems.map(({ message }) => message);

describe('an entry of `private_hosts`', () => {
  it.each([
    [{ host: 'https://vault.test' }, 'no scheme'],
    [{ host: '*.test' }, 'wildcard'],
    [{ host: 'vault.test:70000' }, 'up to 65535'],
    [{ host: '0xa9fea9fe' }, 'no policy can allow'],
    [{ host: '[fd00:ec2::254]' }, 'no policy can allow'],
    [{ host: '192.168.0.1' }, 'own address is missing'],
    [{ addresses: ['169.254.0.0/16'] }, 'no policy can allow'],
    [{ addresses: ['fe80::/10'] }, 'no policy can allow'],
    [{ addresses: ['100.100.100.200'] }, 'no policy can allow'],
    [{ addresses: ['10.0.0.0/33'] }, 'CIDR'],
    [{ addresses: ['010.0.0.1'] }, 'CIDR'],
    [{ addresses: ['10.20.3.4/2'] }, 'not the start'],
    [{ addresses: [] }, 'addresses'],
    [{ addresses: undefined }, 'addresses'],
    [{ ca_file: '../ca.pem' }, 'below the repository root'],
    [{ ca_file: '/etc/ssl/ca.pem' }, 'below the repository root'],
  ])('cannot have %j', (change, message) => {
    expect(problemsOf({ ...entry, ...change })).toEqual([expect.stringContaining(message)]);
  });

  it('cannot repeat a host and port', () => {
    expect(problemsOf(entry, { ...entry, host: 'vault.test:443' })).toEqual([expect.stringContaining('listed twice')]);
    expect(problemsOf(entry, { host: 'vault.test:80', addresses: ['100.64.0.0/10', 'fc00::/7', '::1'] })).toEqual([]);
  });
});

describe('a `ca_file`', () => {
  const certificate = new X509Certificate(rootCertificates[0] ?? '');
  const pem = certificate.toString();

  it.each(['utf8', 'utf16le', 'latin1'] as const)('can be a bundle with comments and CRLF in %s', (encoding) => {
    const text = `# Zürich\n${pem.trim()}${pem}`.replaceAll('\n', '\r\n');
    expect(readCaFile(Buffer.from(text, encoding))).toEqual({ pem: pem + pem });
  });

  it.each([
    ['has no certificate in PEM form', certificate.raw],
    ['has a damaged certificate', Buffer.from(pem + pem.slice(0, 200))],
    ['has a private key, which must not be in a repository', Buffer.from(`${pem}-----BEGIN PRIVATE KEY-----\ncanary`)],
  ])('is refused if it %s', (mistake, bytes) => {
    expect(readCaFile(bytes)).toEqual({ mistake });
  });
});
