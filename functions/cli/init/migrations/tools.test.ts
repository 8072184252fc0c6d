import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/support/tools/git/repository.ts';
import { init, initAs } from '../init.fixture.ts';

type Files = Record<string, string>;

const url = { from: 'db.direct_connection_string' };
const [host, user, password, database] = ['host', 'role', 'password', 'database'].map((name) => ({
  from: `db.${name}`,
}));
const driverUrl = (driver: string, query = '?sslmode=require'): string =>
  `postgresql+${driver}://\${lines.db.role}:\${lines.db.password}@\${lines.db.host}:\${lines.db.port}/\${lines.db.database}${query}`;
const node = (packages: string, scripts: Files = {}): Files => ({
  'package.json': JSON.stringify({
    scripts,
    dependencies: Object.fromEntries(packages.split(' ').map((name) => [name, '1'])),
  }),
});
const drizzle = (credentials: string, before = ''): Files => ({
  ...node('drizzle-kit'),
  'drizzle.config.ts': `${before}\nexport default { dialect: 'postgresql', dbCredentials: ${credentials} };`,
});
const knex = (config: string): Files => ({
  ...node('knex pg'),
  'knexfile.js': `module.exports = ${config};`,
  'db/steps/1.js': '',
});
const django = (settings: string, requirements = 'django\npsycopg'): Files => ({
  'manage.py': 'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")',
  'shop/settings.py': settings,
  'orders/migrations/0001_initial.py': '',
  'requirements.txt': requirements,
});
const sqlite = 'DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db"}}';
const alembic = (env: string, driver = 'psycopg', fixed = 'driver://unused'): Files => ({
  'alembic.ini': `[alembic]\nscript_location = %(here)s/db\nsqlalchemy.url = ${fixed}\n`,
  'db/env.py': env,
  'db/versions/1.py': '',
  'requirements.txt': `alembic\n${driver}`,
});
const fromSettings = 'from shop.config import settings\nconfig.set_main_option("sqlalchemy.url", str(settings.db_url))';
const rails = (production: string): Files => ({
  Gemfile: "gem 'pg'",
  'config/database.yml': `base: &base\n  adapter: postgresql\n  pool: <%= ENV.fetch("THREADS") { 5 } %>\nproduction:\n  ${production}\n`,
  'db/migrate/1.rb': '',
});
const railsEnv = { RAILS_ENV: 'production', SECRET_KEY_BASE_DUMMY: '1' };
const goose = (driver: string): Files => ({ 'go.mod': `require ${driver} v1.0.0`, 'sql/001_a.sql': '-- +goose Up\n' });

test.each<[string, Files, object, object]>([
  [
    'Prisma with a folder of schemas',
    {
      ...node('prisma'),
      'prisma.config.ts': "({ schema: path.join('db', 'schema'), datasource: { url: env<Env>('SHOP') } })",
      'db/schema/main.prisma': 'datasource db { provider = "postgresql" }',
      'db/schema/migrations/1/a.sql': '',
    },
    { SHOP: url },
    { migrations: 'db/schema/migrations' },
  ],
  [
    'Drizzle with an imported URL',
    {
      ...drizzle('{ url }', "import { url } from './env';"),
      'env.ts': 'const { PG_URL, APP_URL } = process.env;\nexport const url = PG_URL;',
    },
    { PG_URL: url },
    { run: ['npx', 'drizzle-kit', 'migrate'] },
  ],
  [
    'Drizzle without migrations',
    { ...drizzle('{ url: process.env.SHOP! }'), ...node('drizzle-kit', { sync: 'drizzle-kit push' }) },
    { SHOP: url },
    { run: ['npx', 'drizzle-kit', 'push', '--force'] },
  ],
  [
    'Knex with SQLite for development',
    knex(
      "{ development: { client: 'sqlite3' }, production: { client: 'pg', connection: process.env.SHOP_URL, migrations: { directory: path.join(__dirname, 'db', 'steps') } } }",
    ),
    { SHOP_URL: url },
    { run: ['npx', 'knex', 'migrate:latest', '--env', 'production'], migrations: 'db/steps' },
  ],
  [
    'Knex with parts',
    knex("{ client: env.CLIENT || 'sqlite3', connection: { host: env.SERVER, password: env.PASS ?? 'canary' } }"),
    { CLIENT: 'pg', SERVER: host, PASS: password, PGSSLMODE: 'require' },
    { run: ['npx', 'knex', 'migrate:latest'] },
  ],
  [
    'node-pg-migrate beside another database',
    {
      ...node('node-pg-migrate', { up: 'node-pg-migrate up -m sql -d DB_URL' }),
      'sql/1.sql': '',
      '.env': 'STATS_DB_HOST=canary\nSTATS_DB_PASSWORD=canary',
    },
    { DB_URL: url },
    {
      run: ['npx', 'node-pg-migrate', 'up', '--migrations-dir', 'sql', '--database-url-var', 'DB_URL'],
      migrations: 'sql',
    },
  ],
  [
    'django-environ',
    django(
      'CACHE = env("OTHER_URL", default="")\nDATABASES = {"default": env.db(default="postgres://a:canary@db.example/a")}',
    ),
    { DATABASE_URL: url },
    { run: ['.venv/bin/python', 'manage.py', 'migrate', '--noinput'], migrations: '*/migrations' },
  ],
  [
    'Django with PostgreSQL only at its host',
    django(
      `HOSTED = "REGION" in os.environ and "CI" not in os.environ\nif HOSTED:\n    DATABASES = {"default": dj_database_url.config(env="SHOP_URL")}\nelse:\n    ${sqlite}`,
      'django',
    ),
    { REGION: '1', SHOP_URL: url },
    {
      run: expect.stringMatching(/^unset CI\n.*vendor == 'postgresql'.*\n.*migrate/),
      setup: expect.stringContaining('psycopg'),
    },
  ],
  [
    'Django with PostgreSQL in other settings',
    {
      ...django(sqlite),
      'shop/settings_prod.py':
        'DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql",\n"HOST": os.environ["H"], "PASSWORD": os.getenv("P"), "NAME": config("N")}}',
    },
    { DJANGO_SETTINGS_MODULE: 'shop.settings_prod', H: host, P: password, N: database },
    { migrations: '*/migrations' },
  ],
  [
    'Alembic with psycopg 3',
    alembic('engine = create_engine(os.environ["DB_URL"])'),
    { DB_URL: driverUrl('psycopg') },
    { migrations: 'db/versions' },
  ],
  [
    'Alembic with asyncpg and a prefix',
    {
      ...alembic(fromSettings, 'asyncpg'),
      'shop/config.py':
        'class Settings(BaseSettings):\n    model_config = dict(env_prefix="shop_")\n    db_url: str = "sqlite://"\n    site_url: str\n',
    },
    { SHOP_DB_URL: driverUrl('asyncpg', ''), PGSSLMODE: 'require' },
    { run: expect.stringMatching(/alembic current.*exit 1.*\n.*upgrade head/) },
  ],
  [
    'Alembic with parts',
    {
      ...alembic(fromSettings),
      'shop/config.py':
        'class Settings(BaseSettings):\n    POSTGRES_SERVER: str\n    POSTGRES_USER: str\n    POSTGRES_PASSWORD: str\n\n    @property\n    def db_url(self):\n        return f"postgresql://{self.POSTGRES_USER}:{self.POSTGRES_PASSWORD}@{self.POSTGRES_SERVER}"\n',
    },
    { POSTGRES_SERVER: host, POSTGRES_USER: user, POSTGRES_PASSWORD: password },
    { run: ['.venv/bin/alembic', 'upgrade', 'head'] },
  ],
  [
    'Alembic with nested settings',
    {
      ...alembic(fromSettings),
      'shop/config.py':
        'class Db(BaseModel):\n    host: str\n    password: str\nclass Settings(BaseSettings):\n    model_config = dict(env_nested_delimiter="__")\n    db: Db\n    def db_url(self):\n        return URL.create(host=self.db.host, password=self.db.password)\n',
    },
    { DB__HOST: host, DB__PASSWORD: password },
    { migrations: 'db/versions' },
  ],
  [
    'Alembic beside an app that uses asyncpg itself',
    alembic('engine = create_engine(os.environ["DB_URL"])', 'psycopg2\nasyncpg'),
    { DB_URL: url },
    { migrations: 'db/versions' },
  ],
  [
    'Flask-Migrate',
    {
      'migrations/env.py': 'from flask import current_app',
      'requirements.txt': 'psycopg2',
      'shop.py': 'app = Flask("a")\napp.config["SQLALCHEMY_DATABASE_URI"] = os.getenv("DB_URL")',
    },
    { FLASK_APP: 'shop.py', DB_URL: driverUrl('psycopg2') },
    { run: ['.venv/bin/flask', 'db', 'upgrade', 'head'] },
  ],
  [
    'Rails with its own variable',
    rails('<<: *base\n  url: <%= ENV["SHOP_URL"] %>'),
    { ...railsEnv, SHOP_URL: url },
    { migrations: 'db/migrate' },
  ],
  [
    'Rails with a folder that an initializer adds',
    {
      ...rails('<<: *base'),
      'config/initializers/later.rb': "config.paths['db/migrate'] << Rails.root.join('db', 'post_migrate')",
      'db/post_migrate/2.rb': '',
      'db/queue_migrate/3.rb': '',
    },
    { ...railsEnv, DATABASE_URL: url },
    { migrations: ['db/migrate', 'db/post_migrate'] },
  ],
  [
    'Rails with several databases',
    rails('primary: *base\n  cache: *base'),
    { ...railsEnv, DATABASE_URL: url },
    { run: ['bundle', 'exec', 'rails', 'db:migrate:primary'] },
  ],
  [
    'goose',
    {
      ...goose('github.com/lib/pq'),
      'main.go': 'os.Getenv("DB_URL"); os.Getenv("SITE_URL")\ngoose.SetTableName("steps")',
    },
    { GOOSE_DRIVER: 'postgres', GOOSE_DBSTRING: url, DB_URL: url },
    { run: ['.bin/goose', '-dir', 'sql', '-table', 'steps', 'up'], migrations: 'sql' },
  ],
])('%s gets a database, and a migration with the variables that it reads', async (_, files, env, line) => {
  const { lines, each, plan, text } = await init(files);
  expect(Object.keys(lines)).toEqual(['db', 'migrate']);
  expect(each('env')).toEqual({ migrate: env });
  expect(lines['migrate']).toMatchObject(line);
  expect(plan + text).not.toContain('canary');
});

const shortUrl = driverUrl('').replace('postgresql+', 'postgres');

test.each([
  ['URL.startswith("postgres://")', shortUrl],
  ['urlparse(URL).scheme == "postgres"', shortUrl],
  ['URL.startswith(("postgres://", "postgresql://"))', url],
  ['URL.startswith("postgres")', url],
  ['URL != "postgres://localhost/shop"', url],
])('Django gets a scheme that passes `%s`', async (condition, expected) => {
  const settings = `DATABASES = {"default": dj_database_url.config()}\nURL = os.environ["DATABASE_URL"]\nHAS_SEARCH = ${condition}`;
  expect((await init(django(settings))).each('env')).toEqual({ migrate: { DATABASE_URL: expected } });
});

const fixed = 'postgresql://a:canary@db.example/a';

test.each<[string, string, Files]>([
  [
    'Prisma',
    'fixed connection',
    { 'prisma/schema.prisma': `datasource db {\nurl = env("A")\ndirectUrl = "${fixed}"\n}` },
  ],
  ['Drizzle', 'fixed connection', drizzle(`{ url: '${fixed}' }`, 'const site = process.env.SITE_URL;')],
  ['Drizzle', 'fixed connection', drizzle(`{ url: isLocal ? process.env.DB_URL : '${fixed}' }`)],
  [
    'Drizzle',
    'override',
    { ...drizzle('{ url: process.env.DB_URL }', 'config({ override: true });'), '.env': `DB_URL=${fixed}` },
  ],
  ['Knex', 'not PostgreSQL', knex("{ client: 'sqlite3', connection: process.env.DATABASE_URL }")],
  [
    'Knex',
    'fixed connection',
    knex("{ client: 'pg', connection: { host: 'db.example', password: process.env.DB_PASSWORD } }"),
  ],
  [
    'node-pg-migrate',
    'fixed connection',
    { ...node('node-pg-migrate', { up: 'node-pg-migrate -f db.json' }), 'db.json': `{"url":"${fixed}"}` },
  ],
  ['Django', 'not PostgreSQL', django(`# DATABASES = {"default": env.db()}\n${sqlite}`)],
  ['Django', 'fixed connection', django(`DATABASES = {"default": dj_database_url.parse("${fixed}")}`)],
  ['Alembic', 'not PostgreSQL', alembic('', 'psycopg', 'sqlite:///a.db')],
  [
    'Alembic',
    'fixed connection',
    alembic('unused = os.getenv("DATABASE_URL")\nengine = engine_from_config(section)', 'psycopg', fixed),
  ],
  ['Rails', 'not PostgreSQL', rails('adapter: sqlite3')],
  ['Rails', 'fixed connection', rails(`url: ${fixed}`)],
  ['goose', 'not PostgreSQL', goose('modernc.org/sqlite')],
  [
    'goose',
    'your own program',
    { ...goose('github.com/lib/pq'), 'sql/002_b.go': 'goose.AddMigrationContext(up, down)' },
  ],
])('%s gets no line: %s (%#)', async (tool, reason, files) => {
  const { lines, plan, text } = await init(files);
  expect(lines).not.toHaveProperty('migrate');
  expect(text).toMatch(new RegExp(`No migration line was written for ${tool} .*${reason}`));
  expect(plan + text).not.toContain('canary');
});

test('a URL with a driver has the escaped form of a password that needs one', async () => {
  const { plan } = await initAs({ flags: ['--database', 'supabase'] }, alembic('create_engine(os.environ["DB_URL"])'));
  expect(plan).toMatch(/postgresql\+psycopg:.*pooler_user.*encoded_password.*pooler_host\}:5432\/postgres/);
});

test('fills in or names the other variables that Python settings need to load', async () => {
  const { text, each } = await init(
    django('SECRET_KEY = os.environ["SECRET_KEY"]\nMAIL = env("MAIL")\nDATABASES = {"default": env.db()}'),
  );
  expect(each('env')).toEqual({ migrate: { SECRET_KEY: password, DATABASE_URL: url } });
  expect(text).toContain('also read MAIL. If the migration fails without them');
});

test("a server's variables go to the server, and not to the frontend beside it", async () => {
  const server = Object.entries(django('DATABASES = {"default": env.db("SHOP_URL")}')).map(([path, text]) => [
    `api/${path}`,
    text,
  ]);
  const files = { ...Object.fromEntries(server), 'web/package.json': node('vite')['package.json'] };
  const { each } = await initAs({ flags: ['--app-host', 'vercel'] }, files);
  expect(each('values')).toEqual({ 'env-api': { SHOP_URL: { from: 'db.connection_string' } } });
});

test("runs none of the repository's code [SEC-770]", async () => {
  const top = scratchFolder();
  const trace = join(top, 'ran');
  const { lines } = await init(
    knex(`{ client: 'pg', connection: process.env.DB_URL, a: require('fs').writeFileSync('${trace}', '') }`),
    top,
  );
  expect(['migrate' in lines, existsSync(trace)]).toEqual([true, false]);
});

test('`setup` runs no install script that would migrate the database of a .env file [SEC-850]', async () => {
  const setupWith = async (ready: string) => {
    const manifest = node('drizzle-kit', { postinstall: 'npm run ready', ready, up: 'drizzle-kit migrate' });
    return (await init({ ...drizzle('{ url: process.env.DB_URL }'), ...manifest })).each('setup');
  };
  expect(await setupWith('npm run up')).toEqual({ migrate: 'npm install --ignore-scripts' });
  expect(await setupWith('patch-package')).toEqual({ migrate: 'npm install' });
});

test.each<[RegExp, Files]>([
  [/^pipenv install$/, { Pipfile: 'psycopg = "*"' }],
  [/^poetry install --no-root$/, { 'pyproject.toml': '[tool.poetry.dependencies]\npsycopg = "*"' }],
  [/^uv sync$/, { 'pyproject.toml': '[project]\ndependencies = ["psycopg"]' }],
  [/^python3 .* -r requirements-prod.txt$/, { 'requirements-prod.txt': 'psycopg', 'runtime.txt': 'python-3.11' }],
  [/PYENV_VERSION.* -r requirements.txt$/, { 'requirements.txt': '-r a/b.txt', 'a/b.txt': '-r b.txt\npsycopg' }],
  [/-r requirements.txt -r requirements\/prod.txt$/, { 'requirements.txt': 'a', 'requirements/prod.txt': 'psycopg' }],
])('Python is set up by %s', async (setup, files) => {
  const { 'requirements.txt': _, ...app } = django('DATABASES = {"default": env.db()}');
  expect((await init({ ...app, ...files })).each('setup')).toEqual({ migrate: expect.stringMatching(setup) });
});

test.each(["path.join(BASE, 'steps')", "BASE + '/steps'", `\`\${BASE}/steps\``, 'STEPS'])(
  'a folder named by %s keeps the order of its parts',
  async (directory) => {
    const files = knex(
      `{ client: 'pg', connection: process.env.DATABASE_URL, migrations: { directory: ${directory} } }`,
    );
    const constants =
      "const path = require('path');\nconst BASE = path.join(__dirname, 'db');\nconst STEPS = path.resolve(BASE, 'steps');";
    const { each } = await init({ ...files, 'knexfile.js': `${constants}\n${files['knexfile.js']}` });
    expect(each('migrations')).toEqual({ migrate: 'db/steps' });
  },
);

test('Alembic runs in the folder that its configuration’s paths start in', async () => {
  const { 'alembic.ini': _, ...app } = alembic('create_engine(os.environ["DB_URL"])');
  const { each } = await init({ ...app, 'db/alembic.ini': 'script_location = db' });
  expect(each('run')).toEqual({ migrate: ['.venv/bin/alembic', '-c', 'db/alembic.ini', 'upgrade', 'head'] });
  expect(each('when_changed')).toEqual({});
});

test.each<[string, Files]>([
  ['also read SALT. If', { ...rails('<<: *base'), 'config/application.rb': 'ENV.fetch("SALT"); ENV.fetch("A", 1)' }],
  ['each of A_URL, B_URL', django('DATABASES = {"default": env.db("A_URL"), "old": env.db("B_URL")}')],
])('a note says "%s"', async (note, files) => {
  expect((await init(files)).text).toContain(note);
});

const knexApp = knex("{ client: 'pg', connection: process.env.DATABASE_URL }");

test.each<[string, Files]>([
  ['npx', { 'yarn.lock': '' }],
  ['yarn exec', { '.yarnrc.yml': '', 'yarn.lock': '' }],
  ['bun x', { 'bun.lock': '' }],
])('%s starts the tool, and not a script of its name', async (launcher, lock) => {
  const { each } = await init({ ...knexApp, ...node('knex pg', { knex: 'with-production knex' }), ...lock });
  expect(each('run')).toEqual({ migrate: [...launcher.split(' '), 'knex', 'migrate:latest'] });
});

test.each<[string, object]>([
  ['npm install', {}],
  ['npm install', { workspaces: ['*', '!api'] }],
  ['cd .. && npm ci', { workspaces: { packages: ['./api/'] } }],
  ['cd .. && yarn install --no-immutable', { workspaces: ['api/**'], packageManager: 'yarn@4.5.0' }],
])('a package is set up by %s below %j', async (setup, root) => {
  const app = Object.fromEntries(Object.entries(knexApp).map(([path, text]) => [`api/${path}`, text]));
  const { each } = await init({ ...app, 'package.json': JSON.stringify(root), 'package-lock.json': '{}' });
  expect(each('setup')).toEqual({ migrate: setup });
});

test.each<[string, Files]>([
  ['a fixed connection', rails('url: <%= Rails.application.credentials.url || ENV["DATABASE_URL"] %>')],
  ['Upgrade it', { ...drizzle('{ url: env.DB_URL }'), 'package.json': '{"dependencies":{"drizzle-kit":"^0.20.1"}}' }],
  [
    'also read SALT. If',
    drizzle('{ url: env.DB_URL }', '({ DB_URL: z.url(), SALT: z.string(), AGE: z\n.int().optional() })'),
  ],
  ['needs TLS', knex("{ client: 'pg', connection: { host: env.DB_HOST, password: env.DB_PASSWORD, ssl: false } }")],
  ['No line passes', { ...knexApp, ...node('knex pg next', { dev: 'next dev' }), 'railway.toml': '' }],
])('what would not work as written is reported with "%s"', async (note, files) => {
  expect((await init(files)).text).toContain(note);
});

test('an old Supabase CLI gets no flag that it lacks', async () => {
  const { each } = await init({ ...node('supabase'), 'supabase/migrations/1_a.sql': '' });
  expect(each('run')).toEqual({ migrate: 'npx supabase db push --db-url "$DATABASE_URL"' });
});

test('a compiled CDK app is built first', async () => {
  const { each } = await init({ ...node('aws-cdk', { build: 'tsc' }), 'cdk.json': '{"app":"node dist/app.js"}' });
  expect(each('setup')).toEqual({ cdk: '(npm install) && npm run build' });
});

const inDb = { 'db/knexfile.js': "({ client: 'pg', connection: env.DB_URL })", 'db/migrations/1.js': '' };

test.each<[string, string, string, Files]>([
  ['knex --cwd db migrate:latest', 'knex migrate:latest --knexfile db/knexfile.js', 'db/migrations', inDb],
  ['cd db && knex migrate:latest', 'knex migrate:latest --knexfile db/knexfile.js', 'db/migrations', inDb],
  [
    'tsx node_modules/knex/bin/cli.js --migrations-directory db/steps',
    'tsx node_modules/knex/bin/cli.js migrate:latest --migrations-directory db/steps',
    'db/steps',
    knexApp,
  ],
  [
    'node-pg-migrate --use-glob -m "src/*/sql/*.sql"',
    'node-pg-migrate up --migrations-dir src/*/sql/*.sql --use-glob',
    'src/*/sql',
    {},
  ],
  [
    "node-pg-migrate --ignore-pattern 'a|b' -s one -s two",
    'node-pg-migrate up --schema one --schema two --ignore-pattern a|b',
    'migrations',
    { 'migrations/1.sql': '' },
  ],
  [
    'drizzle-kit migrate --config main.ts',
    'drizzle-kit migrate --config=main.ts',
    'db/sql',
    {
      ...drizzle('{ url: env.LOCAL_URL }'),
      'main.ts': "({ dialect: 'postgresql', out: path.join('db', 'sql'), dbCredentials: { url: env.DB_URL } })",
      'db/sql/1.sql': '',
    },
  ],
])('the line migrates what `%s` does', async (migrate, run, migrations, files) => {
  const { each } = await init({ ...files, ...node(`pg ${run.split(' ')[0]}`, { migrate }) });
  expect(each('run')).toEqual({ migrate: ['npx', ...run.split(' ')] });
  expect(each('migrations')).toEqual({ migrate: migrations });
});

test.each<Files>([
  { migrate: 'npm run up', up: 'DATABASE_URL=postgres://db.example/shop node up.js' },
  { migrate: 'node up.js', premigrate: 'dbmate drop' },
  { migrate: 'sequelize db:migrate' },
])('scripts that may harm another database get no line: %j', async (scripts) => {
  const { text } = await init({
    ...node('pg', scripts),
    'config/config.json': '{"development":{"host":"db.example"}}',
  });
  expect(text).toContain('No migration line was written');
});

const flask = (settings: string): Files => ({
  'migrations/env.py': 'from flask import current_app',
  'migrations/versions/1.py': 'branch_labels = ("shop",)',
  'pyproject.toml': '[project]\n[project.optional-dependencies]\npg = ["psycopg>=3"]',
  'src/app.py':
    'app = Flask("a")\napp.config.from_object("hosted")\napp.config.from_object("local")\napp.config.update(SQLALCHEMY_DATABASE_URI=app.config.get("URI"))',
  'src/hosted.py': 'URI = os.getenv("DB_URL")',
  'src/local.py': `URI = ${settings}`,
});

test('Flask gets the variables of each module that it loads by name, and no line if one is fixed', async () => {
  expect((await init(flask('join(os.getenv("DBHOST"), os.getenv("DBPASS"))'))).lines['migrate']).toMatchObject({
    setup: "uv sync && uv pip install 'psycopg>=3'",
    run: expect.arrayContaining(['heads']),
    env: { FLASK_APP: 'src/app.py', DBHOST: host, DBPASS: password, DB_URL: driverUrl('psycopg') },
  });
  expect((await init(flask('"postgresql://localhost/shop"'))).text).toContain('fixed connection');
});

test('Knex uses the environment that its script names', async () => {
  const { each } = await init({
    ...knex("{ hosted: { client: 'pg', connection: env.DB_URL } }"),
    ...node('knex pg', { migrate: 'knex migrate:latest --env hosted' }),
  });
  expect(each('run')).toEqual({ migrate: ['npx', 'knex', 'migrate:latest', '--env', 'hosted'] });
});

const withDrizzle = { ...drizzle('{ url: process.env.DATABASE_URL }'), 'drizzle/0001_a.sql': '' };
const withKnex = knex("{ client: 'pg', connection: process.env.DATABASE_URL, migrations: { directory: 'db/steps' } }");
const prismaSchema = 'datasource db {\n provider = "postgresql"\n url = env("DATABASE_URL")\n}';
const withScript = {
  ...node('pg', { migrate: 'node up.js' }),
  'up.js': 'new Pool({ connectionString: process.env.DATABASE_URL })',
};
const inFolder = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]));

test.each<[string, Files]>([
  ['leaves out Knex (knexfile.js).', { ...withKnex, ...withDrizzle }],
  [
    'leaves out drizzle.audit.config.ts.',
    { ...withDrizzle, 'drizzle.audit.config.ts': 'export default { dbCredentials }' },
  ],
  ['leaves out audit/knexfile.js.', { ...withKnex, 'audit/knexfile.js': 'module.exports = {}' }],
  ['leaves out sql/migrations.', { ...withKnex, 'sql/migrations/V1__views.sql': '' }],
  ['leaves out the script migrate ', { ...withKnex, ...node('knex pg', { migrate: 'knex migrate:latest && ./more' }) }],
  [
    'leaves out the script db:migrate ',
    { ...withKnex, ...node('knex pg', { 'db:migrate': 'knex migrate:latest && psql -f knex/views.sql' }) },
  ],
  ['data_migrate’s migrations', { ...rails('<<: *base'), Gemfile: "gem 'pg'\ngem 'data_migrate'" }],
  [
    'leaves out the script migrate:b ',
    { ...withKnex, ...node('knex pg', { 'migrate:b': 'SET=b knex migrate:latest' }) },
  ],
  ['leaves out the script migrate (package.json).', { ...withScript, ...inFolder('api', withKnex) }],
  [
    'Check that it runs those in db/migrations, migrations.',
    { ...withScript, 'migrations/1.sql': '', 'db/migrations/1.sql': '' },
  ],
  [
    'default database, and not audit, logs.',
    django('DATABASES: dict[str, Any] = {"default": env.db(), "audit": {"NAME": "a"}}\nDATABASES["logs"] = env.db()'),
  ],
])('migrations that the line does not run are named: %s', async (note, files) => {
  expect((await init(files)).text).toContain(note);
});

test('a package with only a script gets a line beside one with a tool, and scripts that call them need none', async () => {
  const { each, text } = await init({
    ...node('turbo', { migrate: 'turbo run migrate' }),
    ...inFolder('api', { ...withDrizzle, ...node('drizzle-kit', { migrate: 'tsx up.ts' }) }),
    'api/up.ts': "import { migrate } from 'drizzle-orm/node-postgres/migrator';",
    ...inFolder('jobs', withScript),
    ...inFolder('web', node('pg', { migrate: 'pnpm --filter api migrate' })),
  });
  expect(each('path')).toEqual({ 'migrate-api': 'api', 'migrate-jobs': 'jobs' });
  expect(text).not.toContain('leaves out');
});

test.each([
  ['alembic', [], 'db/versions', 'audit'],
  ['shop', ['--name', 'audit'], 'audit', 'shop'],
])('of the sections audit and %s, Alembic’s line watches the one that it runs', async (name, args, folder, other) => {
  const { lines, text } = await init({
    ...alembic('create_engine(os.environ["DATABASE_URL"])'),
    'alembic.ini': `[DEFAULT]\nscript_location = db\n[audit]\nversion_locations =\n  audit\n[${name}]\nversion_locations = db/versions`,
    'audit/1.py': '',
  });
  expect(lines['migrate']).toMatchObject({
    run: ['.venv/bin/alembic', ...args, 'upgrade', 'head'],
    migrations: folder,
  });
  expect(text).toContain(`of alembic.ini, and not ${other}.`);
});

test('Prisma schemas that no script names are found', async () => {
  const { lines, text } = await init({
    ...node('prisma'),
    'db/audit/schema.prisma': prismaSchema,
    ...inFolder('db/shop', { 'schema.prisma': prismaSchema, 'migrations/1_a/migration.sql': '' }),
  });
  expect(lines['migrate']).toMatchObject({
    run: ['npx', 'prisma', 'migrate', 'deploy', '--schema=db/shop/schema.prisma'],
    migrations: 'db/shop/migrations',
  });
  expect(text).toContain('leaves out db/audit/schema.prisma.');
});

test('Flask-Migrate’s folder is found inside a package', async () => {
  const { each } = await init({
    'requirements.txt': 'flask-migrate\npsycopg',
    'shop/__init__.py': 'def create_app():\n  app.config["SQLALCHEMY_DATABASE_URI"] = os.environ["DATABASE_URL"]',
    'shop/migrations/alembic.ini': '[alembic]',
    'shop/migrations/env.py': 'from alembic import context\nfrom flask import current_app',
    'shop/migrations/versions/1_a.py': '',
  });
  expect(each('run')).toEqual({
    migrate: ['.venv/bin/flask', 'db', 'upgrade', '--directory', 'shop/migrations', 'head'],
  });
  expect(each('migrations')).toEqual({ migrate: 'shop/migrations/versions' });
});

test('a line selects Node.js only if the repository names a version', async () => {
  expect((await init(withKnex)).each('setup_env')).toEqual({});
  const { each } = await init({ '.nvmrc': '18', ...inFolder('api', withKnex) });
  expect(each('setup_env')).toEqual({ migrate: { LOCKKEEPER_NODE_VERSION: 'auto' } });
});

test.each([
  ['pg8000', alembic('create_engine(os.environ["DB_URL"])', 'pg8000'), { DB_URL: driverUrl('pg8000', '') }],
  ['pg 7', { ...withKnex, 'package.json': '{"dependencies":{"knex":"1","pg":"^7.4.0"}}' }, { PGSSLMODE: 'require' }],
  [
    'django-environ',
    django(`env = Env(TLS=(str, "disable"), DEBUG=(bool, False))\nDEBUG = env("DEBUG")
DATABASES = {"default": {"HOST": env("DBHOST"), "PASSWORD": env("DBPASS"), "OPTIONS": {"sslmode": env("TLS")}}}`),
    { TLS: 'require' },
  ],
])('%s gets the settings that it needs for TLS', async (_, files, migrate) => {
  const { each, text } = await init(files);
  expect(each('env')).toMatchObject({ migrate });
  expect(text).not.toContain('also read');
});
