import { checkSetting, defaultInstallation } from '../../../infra/constructs/settings.ts';
import { usageError } from '../../../shared/errors/error.ts';
import { checkTarget } from '../backends/check-target.ts';
import { configuredInstallation } from '../checkout/project/configured-installation.ts';
import type { Target } from '../model/input.ts';

/** Returns `--installation`, else the installation in lockkeeper.yaml, else the default name. @throws LockkeeperError USAGE for flags of local runs. */
export async function selectInstallation(target: Target, cwd: string): Promise<string> {
  if (target.sim || target.local) {
    const message = `This command works on an installation in AWS and does not accept ${target.sim ? '--sim' : '--local'}.`;
    throw usageError(message, 'Local runs need no setup and read secrets from environment variables.');
  }
  const name = target.installation ?? (await configuredInstallation(cwd));
  const installation = checkSetting('installation', name ?? defaultInstallation, '--installation');
  await checkTarget({ ...target, installation }, cwd, 'read');
  return installation;
}
