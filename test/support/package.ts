/**
 * `.ci/run` packs this checkout once, and LOCKKEEPER_TEST_PACKAGE names the folder with the tarball and its `dist`.
 * Without it these are undefined, and each test builds what it needs. Tests must not change them.
 */
import { globSync } from 'node:fs';
import { join } from 'node:path';

const folder = process.env['LOCKKEEPER_TEST_PACKAGE'] || undefined;

export const packedTarball: string | undefined = folder && globSync(join(folder, '*.tgz'))[0];

export const packedBuild: string | undefined = folder && join(folder, 'dist');
