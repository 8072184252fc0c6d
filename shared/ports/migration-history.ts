/** Whose table it is. Rails and dbmate have the same one. */
export type MigrationTool =
  | 'alembic'
  | 'django'
  | 'drizzle'
  | 'goose'
  | 'knex'
  | 'node-pg-migrate'
  | 'prisma'
  | 'rails'
  | 'supabase';

/** Their rows have only a number, which another file or another app's table can have too. */
export const numberedTools: readonly MigrationTool[] = ['goose', 'rails', 'supabase'];

export interface TableRows {
  readonly tool: MigrationTool;
  /** Quoted for SQL. */
  readonly name: string;
  /** A key maps to true if all its rows, in any of the tool's tables, were written before the command started. */
  readonly keys: ReadonlyMap<string, boolean>;
}

/** By tool, the keys of all its tables. */
export type History = ReadonlyMap<MigrationTool, TableRows['keys']>;

/** Only reads. @throws the driver's error, whose `code` is absent after a timeout. */
export type ReadHistory = (url: string, timeoutMs: number) => Promise<readonly TableRows[]>;
