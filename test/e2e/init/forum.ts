/** A forum with one table, whose schema a real tool manages. Each step is the files of one pull request. */
type Files = Readonly<Record<string, string>>;

interface Forum {
  /** The application, and a migration that creates `users`. */
  readonly created: Files;
  readonly requiresEmail: Files;
  readonly dropsLegacy: Files;
  /** The migration of `requiresEmail`. */
  readonly notNullFile: string;
}

const tags = ['0000_users', '0001_require_email', '0002_drop_legacy'];

const drizzleMigration = (index: number, sql: string): Files => ({
  [`drizzle/${tags[index]}.sql`]: `${sql};\n`,
  'drizzle/meta/_journal.json': JSON.stringify({
    version: '7',
    dialect: 'postgresql',
    entries: tags
      .slice(0, index + 1)
      .map((tag, idx) => ({ idx, version: '7', when: 1_700_000_000_000 + idx, tag, breakpoints: true })),
  }),
});

const drizzle: Forum = {
  created: {
    'package.json': JSON.stringify({
      private: true,
      dependencies: { 'drizzle-kit': '0.31.11', 'drizzle-orm': '0.45.2', pg: '8.16.3' },
    }),
    'drizzle.config.ts':
      "export default { dialect: 'postgresql', out: 'drizzle', dbCredentials: { url: process.env.DATABASE_URL } };",
    ...drizzleMigration(0, 'CREATE TABLE "users" ("id" serial PRIMARY KEY, "email" text, "legacy" text)'),
  },
  requiresEmail: drizzleMigration(1, 'ALTER TABLE "users" ALTER COLUMN "email" SET NOT NULL'),
  dropsLegacy: drizzleMigration(2, 'ALTER TABLE "users" DROP COLUMN "legacy"'),
  notNullFile: 'drizzle/0001_require_email.sql',
};

const djangoMigration = (name: string, after: string | undefined, operation: string): Files => ({
  [`forum/migrations/${name}.py`]: `from django.db import migrations, models
class Migration(migrations.Migration):
    dependencies = [${after ? `("forum", "${after}")` : ''}]
    operations = [migrations.${operation}]
`,
});

const userFields = `[("id", models.AutoField(primary_key=True)), ("email", models.TextField(null=True)), ("legacy", models.TextField(null=True))]`;

const django: Forum = {
  created: {
    'requirements.txt': 'django==6.1.4\ndj-database-url==3.2.0\npsycopg[binary]==3.3.11\n',
    'manage.py': `import os
from django.core import management
os.environ.setdefault("DJANGO_SETTINGS_MODULE", "forum.settings")
management.execute_from_command_line()
`,
    'forum/settings.py': `import dj_database_url
INSTALLED_APPS = ["forum"]
DATABASES = {"default": dj_database_url.config()}
`,
    'forum/migrations/__init__.py': '',
    ...djangoMigration('0001_users', undefined, `CreateModel("User", ${userFields}, {"db_table": "users"})`),
  },
  requiresEmail: djangoMigration('0002_require_email', '0001_users', 'AlterField("User", "email", models.TextField())'),
  dropsLegacy: djangoMigration('0003_drop_legacy', '0002_require_email', 'RemoveField("User", "legacy")'),
  notNullFile: 'forum/migrations/0002_require_email.py',
};

export const forums = Object.entries({ Drizzle: drizzle, Django: django });
