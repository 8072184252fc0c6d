/** The invariants checked after every interleaving. */

import { renderDashboard } from '../../../shared/render/dashboard/dashboard.ts';
import { bodyNow, issueNow } from '../../../shared/reporting/dashboard/dashboard.fixture.ts';
import { loadDashboard } from '../../../shared/reporting/dashboard/load-dashboard.ts';
import { readDashboardRequests } from '../../../shared/store/dashboard/request-store.ts';
import { loadPolicy } from '../../../shared/store/repositories/load-policy.ts';
import { repository } from '../../support/harness/harness.ts';
import { checkRequestOutcomes } from './oracle-requests.ts';
import { regressedRows, wrongWrites } from './oracle-writes.ts';
import { type InterleavingState, isOurs } from './state.ts';

/** Returns the violations. @param heard all lost webhooks have been redelivered, so the issue must match the table. */
export async function checkInterleaving(
  stage: InterleavingState,
  tally: Record<string, number>,
  heard: boolean,
): Promise<string[]> {
  return [
    ...checkRequestOutcomes(stage, tally, heard),
    ...(await wrongWrites(stage)),
    ...regressedRows(stage),
    ...(heard || isOurs(stage) ? await bodyIsProjection(stage) : []),
    ...(heard && !isOpen(stage) ? ['the issue: it was closed, and stays so'] : []),
  ];
}

const isOpen = ({ house: { harness } }: InterleavingState): boolean =>
  harness.code.issues.kept.some(({ open, ours, gone }) => open && ours && !gone);

/** The dashboard is not rewritten when a freeze expires, so its banner and its row may remain. */
const withoutFreezes = (body: string, now: number): string =>
  body
    .replace(/^🧊 .*\n\n/gm, '')
    .replace(/^\| .* is frozen until (.*? UTC) .*\n/gm, (row, until) => (Date.parse(until) <= now ? '' : row));

async function bodyIsProjection({ house: { harness } }: InterleavingState): Promise<string[]> {
  const world = harness.world();
  const policy = await loadPolicy(world, repository);
  const wanted = renderDashboard(
    await loadDashboard(world, repository, policy, await readDashboardRequests(world.table, repository.id)),
  );
  const unshown = issueNow(harness).dirty === undefined ? [] : ['the dashboard is still marked as dirty'];
  return [
    ...unshown,
    ...(withoutFreezes(bodyNow(harness), harness.clock.now()) === withoutFreezes(wanted, harness.clock.now())
      ? []
      : [`[stale-body] the body: it is not what the table says\n--- body\n${bodyNow(harness)}\n--- table\n${wanted}`]),
  ];
}
