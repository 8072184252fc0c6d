import { LockkeeperError } from '../../../../shared/errors/error.ts';
import { stateHome } from './state-home.ts';

/** Returns the installation set in lockkeeper.yaml. */
export async function configuredInstallation(folder: string): Promise<string | undefined> {
  const home = await stateHome(folder);
  return home.store === 'installation' ? home.name : undefined;
}

export function wrongTargetError(configured: string, wanted: string | undefined): LockkeeperError {
  const assigned = `lockkeeper.yaml assigns this repository to installation ${configured}`;
  const message = wanted === undefined ? `${assigned}.` : `${assigned}, not ${wanted}.`;
  const bypass = `Add \`--installation ${configured}\`. To run on this machine anyway, add \`--local\`; the receipt records the bypass.`;
  const hint = wanted === undefined ? bypass : `Use --installation ${configured}.`;
  return new LockkeeperError({ code: 'STACK_EXISTS', message, hint, details: { stack: configured } });
}
