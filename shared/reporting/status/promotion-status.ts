import { together } from '../../async/together.ts';
import { detailsOf } from '../../errors/details.ts';
import { unlessUnreadable } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { hasArrived } from '../../model/promotion/position.ts';
import type { PlannedSoak } from '../../model/promotion/promotion.ts';
import type { RunReport } from '../../model/run/report.ts';
import { followsBranch, type Run } from '../../model/run/run.ts';
import type { Destination, PromotionStatus } from '../../model/run/status/promotion-status.ts';
import { mainScope } from '../../plan/scope.ts';
import type { ShownReport } from '../../render/text/shown-report.ts';
import { isAutomatic, positionOf, successorOf, type Upstream } from '../../store/promotion/position.ts';
import { readStage } from '../../store/promotion/stage.ts';
import { isWholeRelease } from './current-release.ts';
import { oldestFirst, readLink } from './read-link.ts';
import type { StatusPorts } from './waits.ts';

/** Whether the run was held back or replaced, so that only a later release can bring its commit. */
export const isLeftBehind = (run: Run, status: RunReport['status'] | undefined = run.outcome): boolean =>
  followsBranch(run) && isWholeRelease(run) && (status === 'skipped' || status === 'superseded' || status === 'stale');

/** Adds where the run's commit is in its chain now. Makes no request for a preview. A damaged record only leaves that out. */
export async function withPromotionStatus(ports: StatusPorts, run: Run, report: ShownReport): Promise<ShownReport> {
  if (report.outlook || run.scope !== mainScope) return report;
  if (!run.settings.promotion && !isLeftBehind(run, report.status)) return report;
  const outlook = await unlessUnreadable(() => readPromotionStatus(ports, run, report));
  return outlook ? { ...report, outlook } : report;
}

async function readPromotionStatus(ports: StatusPorts, run: Run, report: RunReport): Promise<PromotionStatus> {
  const { from, soak } = run.settings.promotion ?? {};
  const environment = from?.environment ?? detailsOf(report.problem, 'PROMOTION_PENDING').upstream;
  const upstream =
    environment === undefined
      ? undefined
      : { environment, stage: await readStage(ports.table, { ...run, environment }) };
  const stored = await readLink(ports, run, { upstream });
  // A result is published before the run is saved with it.
  const shown = report.status === 'awaiting' || report.status === 'partial' ? run : asEnded(run, report);
  const others = stored.runs.filter(({ id }) => id !== run.id);
  const link = { ...stored, runs: oldestFirst([...others, ...(isWholeRelease(run) ? [shown] : [])]) };
  return {
    here: positionOf(link, run.commit),
    holds: link.holds,
    ...definedFields({ successor: successorOf(link, run) }),
    next: soak ? await readDestinations(ports, run, soak, { environment: run.environment, stage: link.stage }) : [],
  };
}

const asEnded = (run: Run, { status, problem }: RunReport): Run => ({
  ...run,
  phase: 'done',
  outcome: status,
  progress: { ...run.progress, ...definedFields({ problem }) },
});

/** The environments that wait for this one, and those beyond them that a hotfix has reached. */
async function readDestinations(
  ports: StatusPorts,
  run: Run,
  soak: PlannedSoak,
  upstream: Upstream,
): Promise<Destination[]> {
  const found = await together(
    [...soak.for, ...(soak.beyond ?? [])].map(async (environment): Promise<Destination> => {
      const isPushed = !soak.unpushed?.includes(environment);
      const link = await readLink(ports, { ...run, environment }, { upstream, isPushed });
      return { environment, position: positionOf(link, run.commit), isAutomatic: isAutomatic(link), holds: link.holds };
    }),
  );
  return found.filter(
    ({ environment, position }) =>
      soak.for.includes(environment) || hasArrived(position) || (position.is === 'open' && position.isHotfix),
  );
}
