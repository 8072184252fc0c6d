/** Small applications, each with one migration that creates the table `plants`. They connect in different ways. */
type Files = Readonly<Record<string, string>>;

const create = 'CREATE TABLE plants (name text)';
const manifest = (dependencies: Files): string => JSON.stringify({ private: true, dependencies });

const knex: Files = {
  'package.json': manifest({ knex: '3.1.0', pg: '8.16.3' }),
  'knexfile.js': `const { DB_HOST, DB_PORT, DB_USER, DB_PASSWORD, DB_NAME } = process.env;
module.exports = {
  development: { client: 'sqlite3', connection: { filename: 'garden.db' } },
  production: {
    client: 'pg',
    connection: { host: DB_HOST, port: DB_PORT, user: DB_USER, password: DB_PASSWORD, database: DB_NAME },
  },
};`,
  'migrations/1_plants.js': `exports.up = (knex) => knex.raw('${create}');\nexports.down = async () => {};`,
};

/** Reads a variable, but chooses a local server outside production. */
export const localKnex: Files = {
  ...knex,
  'knexfile.js': `let connection = process.env.DATABASE_URL;
if (process.env.STAGE !== 'production') connection = { ...require('./local.json') };
module.exports = { client: 'pg', connection };`,
};

const drizzle: Files = {
  'package.json': manifest({ 'drizzle-kit': '0.31.4', 'drizzle-orm': '0.44.5', pg: '8.16.3' }),
  'drizzle.config.ts':
    "export default { dialect: 'postgresql', out: 'sql', dbCredentials: { url: process.env.GARDEN_URL } };",
  'sql/0000_plants.sql': create,
  'sql/meta/_journal.json': JSON.stringify({ entries: [{ idx: 0, when: 1, tag: '0000_plants' }] }),
};

/** Uses PostgreSQL if the condition holds, and otherwise SQLite. */
export const djangoIf = (condition: string): Files => ({
  'requirements.txt': 'django==6.1.4\ndj-database-url==3.2.0\npsycopg[binary]==3.3.11\n',
  'manage.py': `import os
from django.core import management
os.environ.setdefault("DJANGO_SETTINGS_MODULE", "garden.settings")
management.execute_from_command_line()`,
  'garden/settings.py': `import os, dj_database_url
INSTALLED_APPS = ["garden"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "garden.db"}}
if ${condition}:
    DATABASES["default"] = dj_database_url.config()`,
  'garden/migrations/__init__.py': '',
  'garden/migrations/0001_plants.py': `from django.db import migrations
class Migration(migrations.Migration):
    operations = [migrations.RunSQL("${create}")]`,
});

const alembic: Files = {
  'requirements.txt': 'alembic==1.21.0\nsqlalchemy[asyncio]==2.1.11\nasyncpg==0.32.0\n',
  'alembic.ini': '[alembic]\nscript_location = db\n',
  'db/env.py': `import asyncio, os
from alembic import context
from sqlalchemy.ext.asyncio import create_async_engine
def migrate(connection):
    context.configure(connection=connection)
    context.run_migrations()
async def main():
    engine = create_async_engine(os.getenv("GARDEN_DB_URL", "sqlite+aiosqlite://"))
    async with engine.begin() as connection:
        await connection.run_sync(migrate)
asyncio.run(main())`,
  'db/versions/a_plants.py': `from alembic import op\nrevision = "a"\ndown_revision = None\ndef upgrade():\n    op.execute("${create}")`,
};

const goose: Files = {
  'go.mod': 'module garden\n\ngo 1.23\n\nrequire github.com/lib/pq v1.10.9\n',
  'sql/001_plants.sql': `-- +goose Up\n${create};\n`,
};

/** The quickest to install comes first. */
export const apps = Object.entries({
  knex,
  drizzle,
  django: djangoIf('os.getenv("STORE") == "postgres"'),
  alembic,
  goose,
});
