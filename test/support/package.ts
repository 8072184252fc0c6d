/**
 * `.ci/run` packs this checkout once, and LOCKKEEPER_TEST_PACKAGE names the folder with the tarball and its `dist`.
 * Without it these are undefined, and each test builds what it needs. Tests must not change them.
 */
import { globSync } from 'node:fs';
import { join } from 'node:path';

/** @throws Error if `npm pack` left none. */
export function tarballIn(folder: string): string {
  const [name] = globSync('*.tgz', { cwd: folder });
  if (name === undefined) throw new Error(`${folder} has no packed tarball.`);
  return join(folder, name);
}

const packed = process.env['LOCKKEEPER_TEST_PACKAGE'] || undefined;

export const packedTarball: string | undefined = packed && tarballIn(packed);

export const packedBuild: string | undefined = packed && join(packed, 'dist');
