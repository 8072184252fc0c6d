import { createHmac } from 'node:crypto';
import type { EncryptionKey } from '../../secrets/keys.ts';

/**
 * A job token is `<run id>-<line order>-<22 random base64url characters>`. It locates the mailbox, makes starts idempotent, and maps the
 * runner's completion event to a line.
 */
const tokenPattern = /^(?<run>[0-9A-Za-z]+)-(?<order>\d+)-[\w-]{22}$/;

/** @param nonce returns 12 random bytes. */
export function createToolToken(run: string, order: number, nonce: () => Uint8Array): string {
  const random = Buffer.concat([nonce(), nonce()]).subarray(0, 16);
  return `${run}-${order}-${random.toString('base64url')}`;
}

/** Returns undefined for an invalid token. */
export function parseToolToken(token: string): { readonly run: string; readonly order: number } | undefined {
  const { run, order } = tokenPattern.exec(token)?.groups ?? {};
  return run === undefined ? undefined : { run, order: Number(order) };
}

/**
 * The token of a shared build, `<run id>-shared-<22 characters>`. Every worker derives the same one, and no job can
 * derive another's.
 */
export function createBuildToken({ key }: EncryptionKey, run: string, shared: readonly unknown[]): string {
  const mac = createHmac('sha256', key).update(JSON.stringify(['lockkeeper shared build', run, ...shared]));
  return `${run}-shared-${mac.digest().subarray(0, 16).toString('base64url')}`;
}

export const isBuildToken = (token: string | undefined): token is string => /^[0-9A-Za-z]+-shared-/.test(token ?? '');

/** The run of a job's or a shared build's token. Undefined for an invalid token. */
export const runOfToken = (token: string): string | undefined =>
  isBuildToken(token) ? token.split('-', 1)[0] : parseToolToken(token)?.run;
