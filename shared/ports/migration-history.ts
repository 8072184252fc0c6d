/** Whose table it is. Rails and dbmate have the same one. `other` lists migrations by name, as Sequelize's and TypeORM's do. */
export type MigrationTool =
  | 'alembic'
  | 'django'
  | 'drizzle'
  | 'goose'
  | 'knex'
  | 'kysely'
  | 'node-pg-migrate'
  | 'other'
  | 'prisma'
  | 'rails'
  | 'supabase';

/** Their rows have only a number, which another file or another app's table can have too. */
export const numberedTools: readonly MigrationTool[] = ['goose', 'rails', 'supabase'];

export interface TableRows {
  readonly tool: MigrationTool;
  /** Quoted for SQL. */
  readonly name: string;
  /**
   * True for a migration that was recorded before the command started, in any schema's table of this name.
   * False if another table of this tool recorded it only later, because that may be another app's.
   */
  readonly keys: ReadonlyMap<string, boolean>;
}

/** The tables of an app's tenants differ only in their schema. */
export const withoutSchema = (name: string): string => name.replace(/^(?:"(?:[^"]|"")*"|[^".]+)\./, '');

/** By tool, the keys of all its tables. */
export type History = ReadonlyMap<MigrationTool, TableRows['keys']>;

/** Only reads. @throws the driver's error, whose `code` is absent after a timeout. */
export type ReadHistory = (url: string, timeoutMs: number) => Promise<readonly TableRows[]>;
