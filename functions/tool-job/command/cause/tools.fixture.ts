/** An application for each real tool, with three migrations: `first`, `second` and `third`. */
import type { Files } from './cause.fixture.ts';

export interface App {
  readonly run: string;
  /** @param sql the statement of each migration. */
  files(sql: readonly string[]): Files;
  /** The path of the second migration. */
  readonly second: string;
}

const names = ['first', 'second', 'third'];

function app(run: string, pathOf: (name: string, number: number) => string, textOf: Template, others: Files = {}): App {
  const migrations = (sql: readonly string[]) =>
    names.map((name, at) => [pathOf(name, at + 1), textOf(sql[at] ?? '', name, at + 1)]);
  return { run, files: (sql) => ({ ...others, ...Object.fromEntries(migrations(sql)) }), second: pathOf('second', 2) };
}

type Template = (sql: string, name: string, number: number) => string;

const numbered = (ending: string) => (name: string, number: number) => `db/000${number}_${name}${ending}`;
const plain: Template = (sql) => `${sql};\n`;
/** As from a query builder, the statement is not in the file. */
const built = (sql: string): string => `${JSON.stringify(sql.split(' '))}.join(' ')`;

const journal = { entries: names.map((name, idx) => ({ idx, when: idx + 1, tag: `000${idx + 1}_${name}` })) };

export const drizzle: App = app(
  'drizzle-kit migrate',
  numbered('.sql'),
  (sql) => `SELECT 1;--> statement-breakpoint\r\n${sql};\r\n`,
  {
    'db/meta/_journal.json': JSON.stringify(journal),
    'drizzle.config.ts': `export default { dialect: 'postgresql', out: 'db', dbCredentials: { url: process.env.DATABASE_URL } };`,
  },
);

export const nodeApps: Readonly<Record<string, App>> = {
  knex: app(
    'knex migrate:latest',
    numbered('.js'),
    (sql) => `exports.up = (knex) => knex.raw(${built(sql)}); exports.down = async () => {};`,
    {
      'knexfile.js': `module.exports = { client: 'pg', connection: process.env.DATABASE_URL, migrations: { directory: 'db' } };`,
    },
  ),
  kysely: app(
    'kysely migrate:latest --no-outdated-check',
    numbered('.ts'),
    (sql) => `import { sql } from 'kysely'; export const up = (db) => sql.raw(${built(sql)}).execute(db);`,
    {
      'kysely.config.ts': `import pg from 'pg';
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
export default { dialect: 'pg', dialectConfig: { pool }, migrations: { migrationFolder: 'db' } };`,
    },
  ),
  'node-pg-migrate': app(
    'node-pg-migrate up -m db',
    numbered('.cjs'),
    (sql) => `exports.up = (pgm) => { pgm.sql(${built(sql)}); };`,
  ),
  sequelize: app(
    'sequelize db:migrate --url "$DATABASE_URL" --migrations-path db',
    numbered('.js'),
    (sql) => `exports.up = (queries) => queries.sequelize.query(${built(sql)});`,
  ),
  typeorm: app(
    'typeorm migration:run -d source.js',
    (name, number) => `db/170000000000${number}-${name}.js`,
    (sql, name, number) =>
      `exports.Migration = class ${name}170000000000${number} { async up(runner) { await runner.query(${built(sql)}); } };`,
    {
      'source.js': `const { DataSource } = require('typeorm');
module.exports = new DataSource({ type: 'postgres', url: process.env.DATABASE_URL, migrations: ['db/*.js'] });`,
    },
  ),
};

const previous = (number: number): string => `000${number - 1}_${names[number - 2]}`;

export const django: App = app(
  'python manage.py migrate',
  (name, number) => `db/migrations/000${number}_${name}.py`,
  (sql, _, number) => `from django.db import migrations
class Migration(migrations.Migration):
    dependencies = [${number > 1 ? `("db", "${previous(number)}")` : ''}]
    operations = [migrations.RunSQL("${sql}")]`,
  {
    'db/migrations/__init__.py': '',
    'settings.py': 'import dj_database_url\nINSTALLED_APPS = ["db"]\nDATABASES = {"default": dj_database_url.config()}',
    'manage.py': `import os
from django.core import management
os.environ["DJANGO_SETTINGS_MODULE"] = "settings"
management.execute_from_command_line()`,
  },
);

const engines = {
  sync: 'with create_engine(url).begin() as connection:\n    migrate(connection)',
  async: `async def main():
    async with create_async_engine(url).begin() as connection:
        await connection.run_sync(migrate)
asyncio.run(main())`,
};

const alembic = (driver: string): App =>
  app(
    'alembic upgrade head',
    (name, number) => `db/versions/000${number}_${name}.py`,
    (sql, name, number) => `from alembic import op
revision = "000${number}_${name}"
down_revision = ${number > 1 ? `"${previous(number)}"` : 'None'}
def upgrade():
    op.execute("${sql}")`,
    {
      'alembic.ini': '[alembic]\nscript_location = db\n',
      'db/env.py': `import asyncio, os
from alembic import context
from sqlalchemy import create_engine
from sqlalchemy.ext.asyncio import create_async_engine
url = os.environ["DATABASE_URL"].replace("postgresql:", "postgresql+${driver}:").split("?")[0]
def migrate(connection):
    context.configure(connection=connection)
    context.run_migrations()
${driver === 'asyncpg' ? engines.async : engines.sync}`,
    },
  );

export const pythonApps: Readonly<Record<string, App>> = {
  django,
  ...Object.fromEntries(['psycopg2', 'asyncpg', 'pg8000'].map((driver) => [`alembic with ${driver}`, alembic(driver)])),
  yoyo: app('yoyo apply --batch --database "$DATABASE_URL" db', numbered('.sql'), plain),
};

export const nativeApps = {
  goose: app('goose -dir db postgres "$DATABASE_URL" up', numbered('.sql'), (sql) => `-- +goose Up\n${sql};\n`),
  dbmate: app(
    'dbmate -d db --no-dump-schema migrate',
    numbered('.sql'),
    (sql) => `-- migrate:up\n${sql};\n-- migrate:down\n`,
  ),
  psql: app('for file in db/*; do psql "$DATABASE_URL" -v ON_ERROR_STOP=1 -f "$file"; done', numbered('.sql'), plain),
  golangMigrate: app('migrate -path db -database "$DATABASE_URL" up', numbered('.up.sql'), plain),
  // The closed port keeps its check for updates on this machine.
  supabase: app(
    'DO_NOT_TRACK=1 HTTPS_PROXY=http://127.0.0.1:9 supabase --workdir db migration up --yes --db-url "$DATABASE_URL"',
    (name, number) => `db/supabase/migrations/000${number}_${name}.sql`,
    plain,
  ),
} satisfies Record<string, App>;
