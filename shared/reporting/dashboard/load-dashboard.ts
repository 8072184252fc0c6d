import type { Policy } from '../../model/config/policy.ts';
import { rescanDigest, rescanRun } from '../../model/dashboard/checkbox.ts';
import { formatCheckboxMarker } from '../../model/dashboard/marker.ts';
import { hasEnded, isAwaitingApproval } from '../../model/phase/phase.ts';
import { runsFor } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import { equal } from '../../ports/table.ts';
import type { DashboardData } from '../../render/dashboard/dashboard-data.ts';
import { inConsole } from '../../render/text/console-page.ts';
import type { ShownReport } from '../../render/text/shown-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import {
  currentCheckboxNumbers,
  type DashboardRequest,
  isActiveRequest,
} from '../../store/dashboard/dashboard-request.ts';
import type { Row } from '../../store/dashboard/row.ts';
import { readRows } from '../../store/dashboard/row-store.ts';
import { readFreeze } from '../../store/freezes/freeze.ts';
import { livePreviews } from '../../store/ledger/head.ts';
import { runningScans } from '../../store/runs/latest-runs.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { rowKey } from '../../table/keys.ts';
import { inBatches, write } from '../../table/write.ts';
import { withInstallationName } from '../publish/outbox/published.ts';
import { readStatus } from '../status/read-status.ts';
import { findReport } from '../status/waits.ts';

type DashboardPorts = Pick<Ports, 'mode' | 'installation' | 'consoleUrl' | 'table' | 'objects' | 'clock' | 'ids'>;

/** Loads everything needed to render the dashboard. */
export async function loadDashboard(
  ports: DashboardPorts,
  repository: Repository,
  policy: Policy,
  requests: readonly DashboardRequest[],
): Promise<DashboardData> {
  const rows = await loadRows(ports, repository, policy);
  const lastRescan = requests
    .filter(({ box, state }) => box === 'rescan' && state === 'done')
    .reduce<DashboardRequest | undefined>(newer, undefined);
  return {
    rows,
    checked: new Map(
      requests
        .filter(isActiveRequest)
        .map((request) => [formatCheckboxMarker(request), request.by ? { by: request.by.login } : {}]),
    ),
    answered: currentCheckboxNumbers(requests),
    previews: await openPreviews(ports, repository),
    scanning: (await runningScans(ports, repository.id))
      .filter(({ scan }) => scan.onDashboard)
      .map(({ plan, environment }) => ({ plan: plan.name, environment })),
    environments: await readStatus(ports, repository.id, policy),
    requests: await openRequests(ports, rows),
    freezes: await freezesOf(ports, repository, rows),
    rescan: { run: rescanRun, digest: rescanDigest(repository.id) },
    ...(lastRescan ? { lastRescan: { at: lastRescan.at, ...(lastRescan.by ? { by: lastRescan.by.login } : {}) } } : {}),
    at: {
      branch: repository.defaultBranch,
      plans: policy.plans,
      ...(ports.consoleUrl === undefined ? {} : { console: inConsole(ports, repository) }),
      ...(ports.installation === undefined ? {} : { installation: ports.installation }),
    },
    ...(policy.dashboard.pictures === undefined ? {} : { pictures: policy.dashboard.pictures }),
  };
}

async function openRequests(ports: DashboardPorts, rows: readonly Row[]): Promise<ShownReport[]> {
  const ids = new Set(rows.flatMap(({ open }) => (open?.rests === 'asking' ? open.run : [])));
  const reports = await inBatches([...ids], async (id) => {
    const run = await readIntactRun(ports.table, id);
    const report = run && isAwaitingApproval(run) && (await findReport(ports, run));
    return report ? [withInstallationName(ports, run, report)] : [];
  });
  return reports.flat();
}

const newer = (a: DashboardRequest | undefined, b: DashboardRequest): DashboardRequest => (a && a.at >= b.at ? a : b);

/** Returns the stored rows, plus empty rows for plans in policy that have not been scanned. Drops references to finished runs. */
async function loadRows(ports: Pick<Ports, 'table' | 'ids'>, repository: Repository, policy: Policy): Promise<Row[]> {
  const known = await Promise.all(
    (await readRows(ports.table, repository.id)).map((row) => withoutFinishedRun(ports, row)),
  );
  const names = new Set(known.map(nameOf));
  const { defaultBranch } = repository;
  const wanted = runsFor(policy, { kind: 'push', branch: defaultBranch, defaultBranch });
  const unseen = wanted
    .map(({ plan, environment }): Row => ({ repository: repository.id, plan, environment, version: '' }))
    .filter((row) => !names.has(nameOf(row)));
  return [...known, ...unseen];
}

const nameOf = ({ plan, environment, line }: Pick<Row, 'plan' | 'environment' | 'line'>): string =>
  JSON.stringify([plan, environment, line]);

async function withoutFinishedRun(ports: Pick<Ports, 'table' | 'ids'>, row: Row): Promise<Row> {
  if (!row.open) return row;
  const run = await readIntactRun(ports.table, row.open.run);
  if (run && !hasEnded(run)) return row;
  const { open: _open, ...rest } = row;
  await clearOpenRun(ports, row);
  return rest;
}

/** A concurrent update to the row takes precedence. */
async function clearOpenRun(
  ports: Pick<Ports, 'table' | 'ids'>,
  { repository, plan, environment, version: known }: Row,
): Promise<void> {
  const key = rowKey(repository, plan, environment);
  await write(ports, key, (version) => ({ set: { version }, remove: ['open'] }), equal('version', known));
}

async function freezesOf(ports: Pick<Ports, 'table' | 'clock'>, { id }: Repository, rows: readonly Row[]) {
  const environments = [...new Set(rows.map(({ environment }) => environment))].sort();
  const found = await Promise.all(environments.map((environment) => readFreeze(ports, id, environment)));
  return found.flatMap((freeze) => freeze ?? []);
}

/** Counts pull requests whose preview has not been destroyed. */
async function openPreviews({ table }: Pick<Ports, 'table'>, { id }: Repository): Promise<number> {
  return new Set((await livePreviews(table, id)).map(({ scope }) => scope)).size;
}
