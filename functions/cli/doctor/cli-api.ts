import { cliRoutes } from '../../../events/cli-request.ts';
import { type Finding, failure, passed } from './finding.ts';
import type { Probes } from './probes.ts';

const check = 'CLI API';
const remedy = 'Deploy this version with `npx cdk deploy`, then follow docs/guides/upgrade.md.';

/** Checks that the routes for commands and decisions exist and refuse an unsigned request. */
export async function cliApiFinding(probes: Pick<Probes, 'ping'>, url: string | undefined): Promise<Finding> {
  if (!url) return failure(check, 'the installation has no API for commands and decisions, so this CLI can only read it', remedy);
  for (const route of cliRoutes) {
    const status = await probes.ping(`${url}/${route}`);
    if (status !== 403) return failure(check, `${url}/${route} returned ${status} for an unsigned request; expected 403`, remedy);
  }
  return passed(check, `${url} refuses unsigned requests with 403`);
}
