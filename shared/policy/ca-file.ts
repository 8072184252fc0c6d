import { X509Certificate } from 'node:crypto';
import { orUndefined } from '../errors/error.ts';
import { decodeText } from '../input/decode.ts';
import { formatSize, maxBytes } from '../input/limits.ts';
import type { FileContent } from '../ports/code-host.ts';

/** The code host cuts a file short beyond this. */
export const maxCaFileBytes: number = maxBytes.plan;

/** The certificates of a `ca_file` in PEM form, or a clause that says what is wrong. Node.js would skip a damaged one silently. */
export function readCaFile(file: FileContent): { readonly pem: string } | { readonly mistake: string } {
  if (file === undefined) return { mistake: 'does not exist' };
  if (file === 'not-a-file') return { mistake: 'is not a regular file' };
  if (file.length > maxCaFileBytes) return { mistake: `is larger than ${formatSize(maxCaFileBytes)}` };
  // Only the comments between certificates can be outside ASCII.
  const text = decodeText(file) ?? Buffer.from(file).toString('latin1');
  if (text.includes('PRIVATE KEY-----')) return { mistake: 'has a private key, which must not be in a repository' };
  const bodies = [...text.matchAll(/-----BEGIN CERTIFICATE-----([^-]*)/g)].map(([, body = '']) => body);
  if (bodies.length === 0) return { mistake: 'has no certificate in PEM form' };
  const pem = orUndefined(() => bodies.map((body) => new X509Certificate(Buffer.from(body, 'base64'))).join(''));
  return pem === undefined ? { mistake: 'has a damaged certificate' } : { pem };
}
