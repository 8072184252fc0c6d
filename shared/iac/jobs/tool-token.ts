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
