/** The migration tools. Other code asks them through these functions, and names none. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { HistoryTable } from '../model/history-table.ts';
import type { RecordedMigration } from '../model/record.ts';
import type { MigrationTool } from '../model/tool.ts';
import { alembic } from './alembic.ts';
import { dbmate } from './dbmate.ts';
import { django } from './django/tool.ts';
import { drizzle } from './drizzle.ts';
import { flyway } from './flyway.ts';
import { goose } from './goose.ts';
import { knex } from './knex.ts';
import { kysely } from './kysely.ts';
import { nodePgMigrate } from './node-pg-migrate.ts';
import { otherTools } from './other.ts';
import { prisma } from './prisma.ts';
import { rails } from './rails.ts';
import { sequelize } from './sequelize.ts';
import { supabase } from './supabase.ts';
import { typeorm } from './typeorm.ts';

/** A seed's stored digest depends on the order in which settings are found, so add a tool at the end. */
const toolsByName = {
  knex,
  drizzle,
  prisma,
  sequelize,
  alembic,
  django,
  rails,
  kysely,
  'node-pg-migrate': nodePgMigrate,
  goose,
  dbmate,
  supabase,
  flyway,
  typeorm,
  other: otherTools,
} satisfies Record<string, MigrationTool>;

export type MigrationToolName = keyof typeof toolsByName;

export const migrationTools: readonly MigrationTool[] = Object.values(toolsByName);

/** What the tools answer, in one list. */
export const fromTools = <T>(
  ask: (tool: MigrationTool) => T | readonly T[] | undefined,
  tools: readonly MigrationTool[] = migrationTools,
): T[] => tools.flatMap((tool) => ask(tool) ?? []);

export function firstAnswer<T>(
  ask: (tool: MigrationTool) => T | undefined,
  tools: readonly MigrationTool[] = migrationTools,
): T | undefined {
  for (const tool of tools) {
    const answer = ask(tool);
    if (answer !== undefined) return answer;
  }
  return undefined;
}

export const anyTool = (ask: (tool: MigrationTool) => boolean | undefined): boolean => migrationTools.some(ask);

/** Tools that share a table, and so its `shape.tool`, have an entry each. */
export const historyTables: readonly HistoryTable[] = fromTools(({ table }) => table);

/** Whether the table of this `shape.tool` has a trait. */
export const tableHas = (id: string, trait: keyof HistoryTable): boolean =>
  historyTables.some((table) => table.shape.tool === id && table[trait] !== undefined);

/** The tools that can run the file. */
export function toolsFor({ folder, name = '', knownBy }: RecordedMigration): MigrationTool[] {
  if (knownBy) return migrationTools.filter(({ files }) => files?.marked?.knownBy === knownBy);
  const path = posix.join(folder, name);
  const candidates = [
    migrationTools.filter(({ files }) => files?.runs?.test(path)),
    migrationTools.filter(({ files }) => files?.folder?.test(path)),
    migrationTools.filter(({ files }) => files?.runsPlainSql && path.endsWith('.sql')),
  ];
  return candidates.find((tools) => tools.length > 0) ?? [];
}

/** The tools that a line may use. There are several if its files fit several, as plain SQL does. */
export function identifyTools(
  tree: SourceTree,
  declared: readonly string[],
  migrations: readonly RecordedMigration[],
): MigrationTool[] {
  const found = new Set(migrations.flatMap(toolsFor));
  return migrationTools.filter((tool) => found.has(tool) || tool.checks?.isUsedBy?.(tree, declared));
}
