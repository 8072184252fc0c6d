import { readFreeze } from '../freeze/freeze.ts';
import { runsFor } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import type { Repository } from '../ports/code-host.ts';
import { runningScans } from '../run/latest-runs.ts';
import { readRun } from '../run/run-store.ts';
import type { Ports } from '../run/world.ts';
import type { DashboardData } from '../surfaces/dashboard/facts.ts';
import { equal } from '../table/condition.ts';
import { rowKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { currentCheckboxNumbers } from './answered.ts';
import { rescanDigest, rescanRun } from './box.ts';
import { readRows } from './change-row.ts';
import { formatCheckboxMarker } from './marker.ts';
import type { Row } from './row.ts';
import { type DashboardRequest, isActiveRequest } from './tick.ts';

/** Loads everything needed to render the dashboard. */
export async function loadDashboard(ports: Ports, repository: Repository, policy: Policy, ticks: readonly DashboardRequest[]): Promise<DashboardData> {
  const rows = await loadRows(ports, repository, policy);
  const lookedFor = ticks.filter(({ box, state }) => box === 'rescan' && state === 'done').reduce<DashboardRequest | undefined>(newer, undefined);
  return {
    rows,
    ticked: new Map(ticks.filter(isActiveRequest).map((tick) => [formatCheckboxMarker(tick), tick.by ? { by: tick.by.login } : {}])),
    answered: currentCheckboxNumbers(ticks),
    previews: await openPreviews(ports, repository),
    looking: (await runningScans(ports, repository.id)).filter(({ board }) => board).map(({ plan, environment }) => ({ plan: plan.name, environment })),
    freezes: await freezesOf(ports, repository, rows),
    rescan: { run: rescanRun, digest: rescanDigest(repository.id) },
    ...(lookedFor ? { lookedFor: { at: lookedFor.at, ...(lookedFor.by ? { by: lookedFor.by.login } : {}) } } : {}),
    at: { branch: repository.defaultBranch, ...(ports.stackName === undefined ? {} : { stack: ports.stackName }) },
    ...(policy.dashboard.pictures === undefined ? {} : { pictures: policy.dashboard.pictures }),
  };
}

const newer = (a: DashboardRequest | undefined, b: DashboardRequest): DashboardRequest => (a && a.at >= b.at ? a : b);

/** Returns the stored rows, plus empty rows for plans in policy that have not been scanned. Drops references to finished runs. */
async function loadRows(ports: Ports, repository: Repository, policy: Policy): Promise<Row[]> {
  const known = await Promise.all((await readRows(ports.table, repository.id)).map((row) => withoutFinishedRun(ports, row)));
  const names = new Set(known.map(nameOf));
  const { defaultBranch } = repository;
  const wanted = runsFor(policy, { kind: 'push', branch: defaultBranch, defaultBranch });
  const unseen = wanted
    .map(({ plan, environment }): Row => ({ repository: repository.id, plan, environment, version: '' }))
    .filter((row) => !names.has(nameOf(row)));
  return [...known, ...unseen];
}

const nameOf = ({ plan, environment, line }: Pick<Row, 'plan' | 'environment' | 'line'>): string => JSON.stringify([plan, environment, line]);

async function withoutFinishedRun(ports: Ports, row: Row): Promise<Row> {
  if (!row.open) return row;
  const run = await readRun(ports.table, row.open.run);
  if (run && run.phase !== 'done') return row;
  const { open: _open, ...rest } = row;
  await clearOpenRun(ports, row);
  return rest;
}

/** A concurrent update to the row takes precedence. */
async function clearOpenRun(ports: Ports, { repository, plan, environment, version: known }: Row): Promise<void> {
  await write(ports, rowKey(repository, plan, environment), (version) => ({ set: { version }, remove: ['open'] }), equal('version', known));
}

async function freezesOf(ports: Ports, { id }: Repository, rows: readonly Row[]) {
  const environments = [...new Set(rows.map(({ environment }) => environment))].sort();
  const found = await Promise.all(environments.map((environment) => readFreeze(ports, id, environment)));
  return found.flatMap((freeze) => freeze ?? []);
}

/** Counts pull requests whose preview has not been destroyed. */
async function openPreviews({ table }: Pick<Ports, 'table'>, { id }: Repository): Promise<number> {
  const heads = await table.list({ index: 'repo', partition: id, prefix: 'scope#pr-' });
  return new Set(heads.filter((head) => head['tombstone'] === undefined).map((head) => (head['address'] as { scope?: string } | undefined)?.scope)).size;
}
