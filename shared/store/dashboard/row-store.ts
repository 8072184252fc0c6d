import { definedFields } from '../../json/defined-fields.ts';
import type { RunKind } from '../../model/run/purpose/purpose.ts';
import type { Repository } from '../../ports/code-host.ts';
import { absent, equal, type Table } from '../../ports/table.ts';
import { dashboardPartition, rowKey, rowPrefix, stackRowPrefix } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { parseRow, rowCodec } from './codec.ts';
import { type DashboardPorts, markDashboardDirty } from './issue-item.ts';
import type { Row } from './row.ts';

export interface RowAddress {
  readonly repository: Repository;
  readonly plan: string;
  readonly environment: string;
  /** The line id, for a stack's row. */
  readonly line?: string;
}

export type RowContent = Omit<Row, 'repository' | 'plan' | 'environment' | 'line' | 'version'>;

/**
 * Updates a row by compare-and-swap, then marks the dashboard dirty. If a crash separates the two, the retried step marks it.
 * @param next computes the new content, or undefined for no change. Called again after each conflict.
 */
export async function updateRow(
  ports: DashboardPorts,
  at: RowAddress,
  next: (before: RowContent) => RowContent | undefined,
): Promise<void> {
  const key = rowKey(at.repository.id, at.plan, at.environment, at.line);
  let found = await ports.table.get(key);
  for (;;) {
    const before = found && parseRow(found);
    const content = next(before ?? {});
    if (content === undefined) return;
    const names = {
      repository: at.repository.id,
      plan: at.plan,
      environment: at.environment,
      ...(at.line === undefined ? {} : { line: at.line }),
    };
    const when = before ? equal('version', before.version) : absent;
    const result = await write(
      ports,
      key,
      (version) => ({ put: { format: 1, ...names, ...rowCodec.encode(content), version } }),
      when,
    );
    if (result.won) return markDashboardDirty(ports, at.repository);
    found = result.found;
  }
}

/** Deletes the row of a stack that was removed from the plan. */
export async function deleteRow(
  ports: DashboardPorts,
  repository: Repository,
  { plan, environment, line, version }: Row,
): Promise<void> {
  const gone = await write(
    ports,
    rowKey(repository.id, plan, environment, line),
    { delete: true },
    equal('version', version),
  );
  if (gone.won) await markDashboardDirty(ports, repository);
}

/** The rows of a plan's stacks in one environment. */
export async function readStackRows(
  table: Table,
  { repository, plan, environment }: RowAddress,
): Promise<(Row & { readonly line: string })[]> {
  const rows = (await table.query(dashboardPartition(repository.id), stackRowPrefix(plan, environment))).map(parseRow);
  return rows.flatMap((row) => (row.line === undefined ? [] : [{ ...row, line: row.line }]));
}

/** A plan's own row in one environment, and those of its stacks. */
export async function readRowsOfPlan(table: Table, at: RowAddress): Promise<Row[]> {
  const own = await table.get(rowKey(at.repository.id, at.plan, at.environment));
  return [...(own ? [parseRow(own)] : []), ...(await readStackRows(table, at))];
}

export async function readRows(table: Table, repository: string): Promise<Row[]> {
  return (await table.query(dashboardPartition(repository), rowPrefix)).map(parseRow);
}

/** A partial row. An explicit `undefined` removes the field. */
export type RowPatch = { readonly [Field in keyof RowContent]?: RowContent[Field] | undefined };

/** Clears a row after a destroy, undo or recovery has made its data unreliable. Only a destroy removes what had drifted. */
export const resetRow = (kind: RunKind): RowPatch => ({
  pending: undefined,
  ...(kind === 'destroy' && { drift: undefined }),
  failed: undefined,
  check: undefined,
  lastFailed: undefined,
  applied: undefined,
  repaired: undefined,
  orphans: undefined,
  ignored: undefined,
  accepted: undefined,
  unsure: true,
});

export function withoutUndefined(content: RowPatch): RowContent {
  return definedFields(content) as RowContent;
}
