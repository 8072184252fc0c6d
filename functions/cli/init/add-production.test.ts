import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { parseCommandLine } from '../command-line.ts';
import { newRepository } from '../first-use.fixture.ts';
import { initAs } from './init.fixture.ts';

type Files = Readonly<Record<string, string>>;

const manifest = (packages: string): string =>
  JSON.stringify({ dependencies: Object.fromEntries(packages.split(' ').map((name) => [name, '1'])) });
const below = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]));
const drizzle: Files = {
  'package.json': manifest('next drizzle-kit'),
  'drizzle.config.ts': "({ dialect: 'postgresql', dbCredentials: { url: process.env.DATABASE_URL } })",
  'drizzle/0.sql': '',
  '.env': 'DATABASE_URL=postgres://canary',
};
const prisma: Files = {
  'package.json': manifest('next prisma'),
  'prisma/schema.prisma':
    'datasource db {\n  provider = "postgresql"\n  url = env("DATABASE_URL")\n  directUrl = env("DIRECT_URL")\n}\n',
  'prisma/migrations/1/migration.sql': '',
};
const django: Files = {
  'manage.py': 'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")',
  'shop/settings.py': `SECRET_KEY = os.environ["SECRET_KEY"]
ALLOWED_HOSTS = os.environ["ALLOWED_HOSTS"]
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "HOST": os.environ["DB_HOST"], "PORT": os.environ["DB_PORT"],
"USER": os.environ["DB_USER"], "PASSWORD": os.environ["DB_PASSWORD"], "NAME": os.environ["DB_NAME"]}}`,
  'orders/migrations/0001_initial.py': '',
  'requirements.txt': 'django\npsycopg',
};
const alembic: Files = {
  'alembic.ini': '[alembic]\nscript_location = db\n',
  'db/env.py': 'engine = create_async_engine(os.environ["DATABASE_URL"])',
  'db/versions/1.py': '',
  'requirements.txt': 'alembic\nasyncpg',
};
const everything = ['--production', 'migrate,promote,rehearse'];
const secrets = (...names: string[]) => Object.fromEntries(names.map((name) => [name, { secret: `env://${name}` }]));

function repositoryWith(files: Files) {
  const repository = newRepository();
  repository.write(files);
  const read = (path: string): string =>
    existsSync(join(repository.root, path)) ? readFileSync(join(repository.root, path), 'utf8') : '';
  const texts = (): string[] => [read('release.plan.yaml'), read('lockkeeper.yaml')];
  return {
    ...repository,
    read,
    texts,
    lines: (): Record<string, Record<string, unknown>> =>
      Object.fromEntries(parse(read('release.plan.yaml')).changes.map((line: { id: string }) => [line.id, line])),
    production: (): unknown => parse(read('lockkeeper.yaml')).environments.production,
    /** Runs `init`, and returns what it printed in one row. */
    async init(...flags: string[]): Promise<string> {
      const { exit, text } = await repository.lockkeeper('init', ...flags);
      expect(exit, text).toBe(0);
      expect([text, ...texts()].join()).not.toContain('canary');
      return text.replace(/\s+/g, ' ');
    },
    async expectValid(): Promise<void> {
      expect((await repository.lockkeeper('validate')).document).toMatchObject({ problems: [], warnings: [] });
    },
  };
}

describe('a first init', () => {
  test('adds the same command for production, a promotion that waits for it, and the rehearsal', async () => {
    const app = repositoryWith(drizzle);
    const said = await app.init(...everything);
    const { migrate, 'migrate-production': added, release } = app.lines();
    const own = { id: 'migrate-production', environments: ['production'], env: secrets('DATABASE_URL') };
    expect(added).toEqual({ ...migrate, ...own });
    expect(release).toMatchObject({ op: 'promote', environments: ['production'], depends_on: ['migrate-production'] });
    expect(app.production()).toEqual({ commands: { rehearse: true } });
    expect(said).toMatch(/secrets in production.*DATABASE_URL.*history table.*Auto-assign.*VERCEL_TOKEN.*NEON_API_KEY/);
    expect(said).toContain("merged code reads a copy of production's rows before anyone approves");
    expect(said).not.toContain('leaves production alone');
    await app.expectValid();
  });

  test('never adds production unasked, and its offer works as it is written', async () => {
    const app = repositoryWith(drizzle);
    const said = await app.init();
    expect([Object.keys(app.lines()), app.production()]).toEqual([['db', 'migrate', 'env'], undefined]);
    const [, flags = ''] = /^# .*`lockkeeper init (--production .*)`/m.exec(app.read('release.plan.yaml')) ?? [];
    expect(said).toMatch(new RegExp(`init ${flags}.*reads production's rows before anyone approves`));
    await app.init(...flags.replaceAll("'", '').split(' '));
    await app.expectValid();

    const atOnce = repositoryWith(drizzle);
    await atOnce.init(...everything);
    expect([app.lines(), app.production()]).toEqual([atOnce.lines(), atOnce.production()]);
  });

  test('asks three questions on a terminal, and none after a no to the migration', async () => {
    async function answering(...answers: string[]) {
      const asked: string[] = [];
      const prompt = async (question: string): Promise<string> => answers[asked.push(question) - 1] ?? '';
      const flags = '--database neon --app-host vercel --visibility public'.split(' ');
      return { asked, ...(await initAs({ prompt, flags }, drizzle)) };
    }
    const { asked, lines, policy } = await answering('y', 'n', 'y');
    expect(asked.join()).toMatch(/Migrate production.*Vercel.*reads production's rows before anyone approves/);
    expect([Object.keys(lines).slice(3), policy]).toEqual([
      ['migrate-production'],
      expect.stringContaining('rehearse: true'),
    ]);
    expect(await answering('')).toMatchObject({
      asked: { length: 1 },
      policy: expect.not.stringContaining('production:'),
    });
  });

  test.each([
    ['Prisma', prisma, secrets('DATABASE_URL', 'DIRECT_URL'), 'DATABASE_URL, DIRECT_URL (the connection string'],
    [
      'Django',
      django,
      {
        ...secrets('SECRET_KEY', 'DB_HOST', 'DB_USER', 'DB_PASSWORD', 'DB_NAME'),
        DB_PORT: '5432',
        ALLOWED_HOSTS: 'localhost',
      },
      'turn off automatic deploys',
    ],
    [
      'Alembic',
      alembic,
      { ...secrets('DATABASE_URL'), PGSSLMODE: 'require' },
      'DATABASE_URL (a URL that starts with postgresql+asyncpg:// and has no parameters)',
    ],
  ])('gives %s its variables', async (_, files, env, advice) => {
    const app = repositoryWith(files);
    expect(await app.init('--production', 'migrate,rehearse')).toContain(advice);
    expect(app.lines()['migrate-production']?.['env']).toEqual(env);
    await app.expectValid();
  });

  test('orders a monorepo’s lines, keeps different URLs apart, and promotes each project', async () => {
    const app = repositoryWith({
      'package.json': '{ "workspaces": ["apps/*"] }',
      ...below('apps/api', alembic),
      ...below('apps/admin', { ...prisma, 'vercel.json': '{}' }),
      ...below('apps/web', { ...drizzle, 'vercel.json': '{}' }),
    });
    await app.init(...everything);
    const depends_on = ['admin', 'api', 'web'].map((name) => `migrate-${name}-production`);
    expect(app.lines()).toMatchObject({
      'migrate-api-production': {
        depends_on: [depends_on[0]],
        env: { DATABASE_URL: { secret: 'env://DATABASE_URL_API' } },
      },
      'migrate-web-production': { depends_on: [depends_on[1]], env: secrets('DATABASE_URL') },
      'release-admin': { depends_on },
      'release-web': { depends_on, provider: app.lines()['env-web']?.['provider'] },
    });
    await app.expectValid();
  });

  test('says what to do at a host without a promotion', async () => {
    const said = await repositoryWith(drizzle).init('--app-host', 'netlify', '--production', 'migrate');
    expect(said).toMatch(/Netlify puts a merge live before .* `depends_on: \[migrate-production\]`/);
  });
});

describe('an impossible request', () => {
  const pushing = {
    'package.json': '{ "dependencies": { "drizzle-kit": "1" }, "scripts": { "db": "drizzle-kit push" } }',
    'drizzle.config.ts': drizzle['drizzle.config.ts'] ?? '',
  };

  test.each([
    ['migrate', {}, 'No line migrates previews'],
    ['migrate', pushing, 'may not be safe for production'],
    ['rehearse', drizzle, 'nothing to rehearse'],
    ['migrate,rehearse --database supabase', drizzle, 'Only a database at Neon'],
    ['migrate,promote --app-host netlify', drizzle, 'Only an app at Vercel'],
    ['migrate --adopt x', drizzle, 'cannot be combined'],
  ])('--production %s fails, and writes nothing', async (flags, files, why) => {
    const app = repositoryWith(files);
    const { problem } = await app.lockkeeper('init', '--production', ...flags.split(' '));
    expect([problem?.code, problem?.message, app.texts()]).toEqual(['USAGE', expect.stringContaining(why), ['', '']]);
  });

  test.each(['none,migrate', 'all', ''])('--production "%s" is refused', (parts) => {
    expect(() => parseCommandLine(['init', '--production', parts], '1')).toThrow('It must be none, or some of');
  });

  test('a flag without an effect is named', async () => {
    const app = repositoryWith(drizzle);
    await app.init();
    const said = await app.init('--ci', 'github', '--visibility', 'private', '--app-host', 'netlify');
    expect(said).toMatch(/--app-host had no effect.* run `lockkeeper init --app-host netlify`/);
  });
});

describe('a later init', () => {
  const plan = `version: 1
providers:
  vercel: { project: shop }
changes:
  - { id: store, adapter: neon, op: branch, environments: [preview], provider: { project: calm } }
  - id: schema
    adapter: command
    op: run
    environments: [preview]
    depends_on: [store]
    run: make schema
    destroy: make drop
    env: { URL: { from: store.direct_connection_string }, KEY: { secret: env://API_KEY }, MODE: fast }
    migrations: sql
  - { id: live, adapter: vercel, op: promote, environments: [production] } # ours
`;
  const policy =
    'version: 1\nenvironments:\n  preview: { commands: {} }\n  production:\n    commands: { size: medium } # ours\n';
  const handWritten = { 'release.plan.yaml': plan, 'lockkeeper.yaml': policy, 'sql/1.sql': '' };

  test('extends files that a person wrote, once', async () => {
    const app = repositoryWith(handWritten);
    expect(await app.init(...everything, '--dry-run')).toMatch(/Would add.*Would set.*rehearse.*Would set.*depends_on/);
    expect(app.texts()).toEqual([plan, policy]);

    await app.init(...everything);
    const [planAfter, policyAfter] = app.texts();
    expect(policyAfter).toBe(policy.replace('medium', 'medium, rehearse: true'));
    const edited = plan
      .replace('changes:', '  neon: { project: calm }\nchanges:')
      .replace('[production] }', '[production], depends_on: [schema-production] }');
    expect(planAfter?.startsWith(edited)).toBe(true);
    expect(Object.values(app.lines()).slice(3)).toEqual([
      {
        id: 'schema-production',
        adapter: 'command',
        op: 'run',
        environments: ['production'],
        run: 'make schema',
        env: { ...secrets('URL'), KEY: { secret: 'env://API_KEY' }, MODE: 'fast' },
        migrations: 'sql',
      },
    ]);
    await app.expectValid();
    expect(await app.init(...everything)).toContain('Nothing to add');
    expect(app.texts()).toEqual([planAfter, policyAfter]);
  });

  test('does not pass a fixed connection of the previews on to production unnoticed', async () => {
    const fixed = plan.replace(/env: .*/, 'env: { URL: "postgres://previews.example.test/shop" }');
    const unnamed = repositoryWith({ ...handWritten, 'release.plan.yaml': fixed });
    expect(await unnamed.init('--production', 'migrate')).toContain("Give it production's connection");
    const named = fixed.replace('    migrations:', '    connects_to: URL\n$&');
    const app = repositoryWith({ ...handWritten, 'release.plan.yaml': named });
    expect(await app.init('--production', 'migrate')).not.toContain('previews.example.test');
    expect(app.lines()['schema-production']?.['env']).toEqual(secrets('URL'));
  });

  test('finishes a run that stopped after it wrote the policy', async () => {
    const app = repositoryWith(handWritten);
    await app.init(...everything);
    const finished = app.texts();
    app.write({ 'release.plan.yaml': plan });
    await app.init(...everything);
    expect(app.texts()).toEqual(finished);
  });

  test('adds previews and production together to the plan of a first init', async () => {
    const app = repositoryWith({ 'package.json': manifest('next') });
    await app.init('--database', 'neon', '--app-host', 'vercel');
    app.write(drizzle);
    await app.init('--add-migrations', ...everything);
    expect(Object.keys(app.lines())).toEqual(['db', 'env', 'migrate', 'migrate-production', 'release']);
    await app.expectValid();
  });

  test('reports what the policy’s lists deny, and leaves them', async () => {
    const strict = `${policy}    secrets: [env://API_KEY]\n    credentials: [VERCEL_TOKEN]\n`;
    const app = repositoryWith({ ...handWritten, 'lockkeeper.yaml': strict });
    expect(await app.init(...everything)).toMatch(/denies .*env:\/\/URL.*cannot be rehearsed.*NEON_API_KEY/);
    expect(app.production()).toMatchObject({ secrets: ['env://API_KEY'], credentials: ['VERCEL_TOKEN'] });
  });

  test('[MUT-1163] writes nothing if the rehearsal would also reach an environment that shares the setting [SEC-1162]', async () => {
    const shared =
      'version: 1\nenvironments:\n  production: &both { protected: true, commands: {} }\n  staging: *both\n';
    const app = repositoryWith({ ...handWritten, 'lockkeeper.yaml': shared });
    const { problem } = await app.lockkeeper('init', ...everything);
    expect([problem?.message, app.texts()]).toEqual([expect.stringContaining('Cannot set'), [plan, shared]]);
  });

  test('asks for the workflow to be updated, which it does not do together with --ci', async () => {
    const app = repositoryWith(handWritten);
    expect((await app.lockkeeper('init', '--ci', 'github', ...everything)).problem?.code).toBe('USAGE');
    await app.init('--ci', 'github');
    expect(await app.init(...everything)).toContain('init --ci github');
  });
});
