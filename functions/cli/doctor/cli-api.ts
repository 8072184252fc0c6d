import { cliRoutes } from '../../../events/cli-request.ts';
import { type Finding, fine, wrong } from './finding.ts';
import type { Probes } from './probes.ts';

const check = 'CLI API';
const remedy = 'Deploy this version with `npx cdk deploy`, then follow docs/guides/upgrade.md.';

/** Checks that the routes for commands and decisions exist and refuse an unsigned request. */
export async function cliApiFinding(probes: Pick<Probes, 'knock'>, url: string | undefined): Promise<Finding> {
  if (!url) return wrong(check, 'the installation has no API for commands and decisions, so this CLI can only read it', remedy);
  for (const route of cliRoutes) {
    const status = await probes.knock(`${url}/${route}`);
    if (status !== 403) return wrong(check, `${url}/${route} returned ${status} for an unsigned request; expected 403`, remedy);
  }
  return fine(check, `${url} refuses unsigned requests with 403`);
}
