import { LockkeeperError } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { startScan } from '../../store/scans/start-scan.ts';

/** Starts at most one scan per run to refresh its row. Uses the default branch's tip, or the run's commit if GitHub is unavailable. */
export async function rescanRow(ports: Ports, { id, repository, plan, environment, commit, options }: Run): Promise<void> {
  const person = options.ticked?.by;
  const scan = { by: 'person', slot: id, ...(person === undefined ? {} : { person }) } as const;
  await startScan(ports, { repository, plan: { name: plan.name, path: plan.path }, environment, commit: (await tipOf(ports, repository)) ?? commit, scan });
}

async function tipOf(ports: Ports, repository: Run['repository']): Promise<string | undefined> {
  try {
    return await ports.codeHost.defaultTip(repository);
  } catch (error) {
    if (error instanceof LockkeeperError) return undefined;
    throw error;
  }
}
