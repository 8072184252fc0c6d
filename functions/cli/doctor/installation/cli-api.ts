import { cliRoutes } from '../../../../events/cli-request.ts';
import type { Remedies } from '../../backends/remote/remedies.ts';
import { type Finding, failure, passed } from '../finding.ts';
import type { Probes } from './probes.ts';

const check = 'CLI API';

/** Checks that the routes for commands and decisions exist and refuse an unsigned request. */
export async function cliApiFinding(
  probes: Pick<Probes, 'ping'>,
  url: string | undefined,
  remedies: Remedies,
): Promise<Finding> {
  if (!url) {
    const says = 'the installation has no API for commands and decisions, so this CLI can only read it';
    return failure(check, says, ...remedies.deploy, 'Then follow docs/guides/upgrade.md.');
  }
  for (const route of cliRoutes) {
    const status = await probes.ping(`${url}/${route}`);
    // An older version lacks the newer routes.
    const remedy = [...remedies.deploy, 'If that changes nothing, the route was edited.', ...remedies.revertDrift];
    if (status !== 403)
      return failure(check, `${url}/${route} returned ${status} for an unsigned request; expected 403`, ...remedy);
  }
  return passed(check, `${url} refuses unsigned requests with 403`);
}
