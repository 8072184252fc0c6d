/** The invariants checked after every interleaving. */

import { renderDashboard } from '../../../shared/render/dashboard/dashboard.ts';
import { bodyNow, issueNow } from '../../../shared/reporting/dashboard/dashboard-bench.fixture.ts';
import { loadDashboard } from '../../../shared/reporting/dashboard/load-dashboard.ts';
import { readDashboardRequests } from '../../../shared/store/dashboard/request-store.ts';
import { loadPolicy } from '../../../shared/store/repositories/load-policy.ts';
import { repository } from '../../support/ports/workbench.ts';
import { ticksEnded } from './oracle-ticks.ts';
import { olderFacts, wrongWrites } from './oracle-writes.ts';
import { isOurs, type Stage } from './stage.ts';

/** Returns the violations. @param heard all lost webhooks have been redelivered, so the issue must match the table. */
export async function judge(stage: Stage, tally: Record<string, number>, heard: boolean): Promise<string[]> {
  return [
    ...ticksEnded(stage, tally, heard),
    ...(await wrongWrites(stage)),
    ...olderFacts(stage),
    ...(heard || isOurs(stage) ? await bodyIsProjection(stage) : []),
    ...(heard && !isOpen(stage) ? ['the issue: it was closed, and stays so'] : []),
  ];
}

const isOpen = ({ house: { bench } }: Stage): boolean => bench.code.issues.kept.some(({ open, ours, gone }) => open && ours && !gone);

/** The dashboard is not rewritten when a freeze expires. */
const withoutFreezes = (body: string): string => body.replace(/^🧊 .*\n\n/gm, '');

async function bodyIsProjection({ house: { bench } }: Stage): Promise<string[]> {
  const world = bench.world();
  const policy = await loadPolicy(world, repository);
  const wanted = renderDashboard(await loadDashboard(world, repository, policy, await readDashboardRequests(world.table, repository.id)));
  const unshown = issueNow(bench).dirty === undefined ? [] : ['the dashboard is still marked as dirty'];
  return [
    ...unshown,
    ...(withoutFreezes(bodyNow(bench)) === withoutFreezes(wanted)
      ? []
      : [`[stale-body] the body: it is not what the table says\n--- body\n${bodyNow(bench)}\n--- table\n${wanted}`]),
  ];
}
