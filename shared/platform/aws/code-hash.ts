import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Identifies a build by the first 16 hex digits of a SHA-256 over its function bundles, since different builds can share a version number.
 * Undefined if there are no bundles.
 */
export function codeHash(functions: string): string | undefined {
  const bundles = (existsSync(functions) ? readdirSync(functions).sort() : []).map(
    (name) => [name, join(functions, name, 'index.mjs')] as const,
  );
  const built = bundles.filter(([, file]) => existsSync(file));
  if (built.length === 0) return undefined;
  const hash = createHash('sha256');
  for (const [name, file] of built)
    hash.update(`${name}\0`).update(createHash('sha256').update(readFileSync(file)).digest());
  return hash.digest('hex').slice(0, 16);
}
