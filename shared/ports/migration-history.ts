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

/** By tool, the keys of its table's rows. A key maps to true if its row was written before the command started. */
export type History = ReadonlyMap<MigrationTool, ReadonlyMap<string, boolean>>;

/** Only reads. @throws the driver's error, whose `code` is absent after a timeout. */
export type ReadHistory = (url: string, timeoutMs: number) => Promise<History>;

/** Starts one more key for each of Drizzle's tables, which ends in that table's highest `created_at`. */
export const latestTimeKey = 'latest ';
