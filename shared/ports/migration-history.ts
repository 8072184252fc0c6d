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

/** The keys in each kind of history table that a database has, and whether each is older than the command. */
export type History = ReadonlyMap<MigrationTool, ReadonlyMap<string, boolean>>;

/** Only reads. @throws the driver's error, whose `code` is absent after a timeout. */
export type ReadHistory = (url: string, timeoutMs: number) => Promise<History>;
