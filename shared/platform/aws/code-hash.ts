import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256Bytes, sha256OfParts } from '../../json/sha256.ts';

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
  return sha256OfParts(built.flatMap(([name, file]) => [`${name}\0`, sha256Bytes(readFileSync(file))])).slice(0, 16);
}
