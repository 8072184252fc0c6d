/** The build that belongs to this CLI, in the package or in the checkout's dist/. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SetupPackages } from '../../../../infra/constructs/settings.ts';

/** The bundled CLI is in dist/cli. The second path is for running from source. */
export const dist = join(
  import.meta.dirname,
  existsSync(join(import.meta.dirname, '../setup.json')) ? '..' : '../../../../dist',
);
const setupFile = join(dist, 'setup.json');

export const readSetupPackage = (): SetupPackages => JSON.parse(readFileSync(setupFile, 'utf8')) as SetupPackages;

/** The hash of the Lambda bundles, if they are built. */
export const localCodeHash = (): string | undefined =>
  existsSync(setupFile) ? readSetupPackage().template.Outputs?.['CodeHash']?.Value : undefined;
