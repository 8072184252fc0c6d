import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { type NewRepository, newRepository } from '../first-use.fixture.ts';

type Files = Readonly<Record<string, string>>;

interface Initialized extends NewRepository {
  readonly said: string;
  readonly lines: Readonly<Record<string, Record<string, unknown>>>;
  read(path: string): string | undefined;
}

const manifest = (packages: string, rest: object = {}): string =>
  JSON.stringify({ dependencies: Object.fromEntries(packages.split(' ').map((name) => [name, '1'])), ...rest });
const neon = '@neondatabase/serverless @vercel/analytics';
const direct = { from: 'db.direct_connection_string' };
const schema = (datasource: string): string => `datasource db {\n  provider = "postgresql"\n${datasource}\n}\n`;
const prisma = {
  'package.json': manifest(`${neon} prisma`),
  'package-lock.json': '{}',
  'prisma/schema.prisma': schema('url = env("DATABASE_URL")'),
  'prisma/migrations/1/migration.sql': '',
};

/** Runs `init`, and checks that the result is valid and holds no value. */
async function init(files: Files, ...flags: string[]): Promise<Initialized> {
  const repository = newRepository();
  repository.write(files);
  const read = (path: string): string | undefined =>
    existsSync(join(repository.root, path)) ? readFileSync(join(repository.root, path), 'utf8') : undefined;
  const { exit, text, document } = await repository.lockkeeper('init', ...flags);
  expect(exit, text).toBe(0);
  const plan = read(String(document['path'])) ?? '';
  expect(`${plan}${text}${JSON.stringify(document)}`).not.toMatch(/canary/i);
  if (!('lockkeeper.yaml' in files || 'lockkeeper.yml' in files))
    expect((await repository.lockkeeper('validate', ...flags)).document).toMatchObject({ problems: [], warnings: [] });
  const lines = Object.fromEntries(parse(plan).changes.map((line: { id: string }) => [line.id, line]));
  return { ...repository, said: text.replace(/\s+/g, ' '), lines, read };
}

describe('variables', () => {
  test('come from real .env files, without their values (I1) [SEC-261]', async () => {
    const { lines, said, read } = await init({
      'package.json': manifest(neon),
      '.env': '\uFEFFexport DIRECT_URL="postgres://canary"\r\nPGHOST=canary\r\nPEM="a\r\nCANARY_X=b"\r\n',
      '.env.local': 'MAIL_KEY=canary\n',
    });
    expect(lines['env']?.['values']).toEqual({ DATABASE_URL: { from: 'db.connection_string' }, DIRECT_URL: direct });
    expect(read('release.plan.yaml')).toContain('# MAIL_KEY: { secret: env://MAIL_KEY }');
    expect(said).toContain('Line env does not set PGHOST');
    expect(read('lockkeeper.yaml')).toBeUndefined();
  });

  test('are reported as unchanged if no host was found', async () => {
    const { said } = await init({ '.neon': '{}' });
    expect(said).toContain("No line passes the preview's database to your app");
  });
});

describe('migrations', () => {
  test('get a line and a policy, which apply with --sim before they are committed', async () => {
    const { lines, read, lockkeeper, git } = await init(prisma);
    expect(lines['migrate']).toEqual({
      id: 'migrate',
      adapter: 'command',
      op: 'run',
      environments: ['preview'],
      setup: 'npm ci',
      run: ['npx', 'prisma', 'migrate', 'deploy'],
      env: { DATABASE_URL: direct },
      migrations: 'prisma/migrations',
      repeatable: true,
    });
    expect(lines['env']).toMatchObject({ depends_on: ['migrate'] });
    expect(parse(read('lockkeeper.yaml') ?? '')).toEqual({ version: 1, environments: { preview: { commands: {} } } });
    git('add', 'prisma');
    git('commit', '--message', 'change');
    const { exit, text } = await lockkeeper('apply', '--sim');
    expect(exit, text).toBe(0);
  });

  test("use the names that Prisma reads, in the app too, and leave the shadow database's alone", async () => {
    const urls =
      'url = env("SHOP")\ndirectUrl = env("SHOP_RAW")\n// env("OLD_URL")\nshadowDatabaseUrl = env("TMP_URL")';
    const { lines } = await init({ ...prisma, 'prisma/schema.prisma': schema(urls) });
    expect(lines['migrate']?.['env']).toEqual({ SHOP: direct, SHOP_RAW: direct });
    expect(lines['env']?.['values']).toMatchObject({ SHOP: { from: 'db.connection_string' }, SHOP_RAW: direct });
  });

  test.each<[string, Files, object]>([
    [
      'prisma.config.ts',
      {
        ...prisma,
        'prisma/schema.prisma': schema(''),
        'prisma.config.ts': "export default { migrations: { path: 'sql' }, datasource: { url: env('DIRECT_URL') } }",
        'sql/1/migration.sql': '',
      },
      { setup: 'npm ci --ignore-scripts', env: { DIRECT_URL: direct }, migrations: 'sql' },
    ],
    [
      'Drizzle and pnpm',
      {
        'package.json': manifest(`${neon} drizzle-kit`),
        'pnpm-lock.yaml': '',
        'drizzle.config.ts': "({ dialect: 'postgresql', out: './db/', dbCredentials: { url: process.env.PG_URL! } })",
        'db/0.sql': '',
      },
      {
        setup: 'pnpm install --frozen-lockfile',
        run: ['pnpm', 'exec', 'drizzle-kit', 'migrate'],
        env: { PG_URL: direct },
        migrations: 'db',
      },
    ],
    [
      'the Supabase CLI, whose script would push to the linked project',
      {
        'package.json': manifest('@supabase/ssr', { scripts: { migrate: 'supabase db push' } }),
        'supabase/migrations/1.sql': '',
      },
      {
        run: 'npx --yes supabase@3 db push --yes --db-url "$DATABASE_URL"',
        env: { DATABASE_URL: { from: 'supabase.session_connection_string' } },
      },
    ],
    [
      'a script and Yarn 4',
      {
        'package.json': manifest(neon, { packageManager: 'yarn@4.1.0', scripts: { migrate: 'node migrate.js' } }),
        'yarn.lock': '',
        'migrate.js': 'neon(process.env.POSTGRES_URL)',
        '.env': 'POSTGRES_URL=canary',
      },
      {
        setup: 'yarn install --immutable',
        run: ['yarn', 'run', 'migrate'],
        env: { DATABASE_URL: direct, POSTGRES_URL: direct },
      },
    ],
    [
      'Prisma beside a script that could reset the database',
      { ...prisma, 'package.json': manifest(`${neon} prisma`, { scripts: { migrate: 'prisma migrate dev' } }) },
      { run: ['npx', 'prisma', 'migrate', 'deploy'] },
    ],
  ])('are detected for %s', async (_, files, line) => {
    expect((await init(files)).lines['migrate']).toMatchObject(line);
  });

  test.each<[string, Files]>([
    ['a fixed connection string', { ...prisma, 'prisma/schema.prisma': schema('url = "postgres://canary"') }],
    ['not PostgreSQL', { ...prisma, 'prisma/schema.prisma': 'datasource db { provider = "sqlite"\nurl = env("A") }' }],
    ['names no variable', { 'drizzle.config.ts': '({ dbCredentials: { host: process.env.DB_HOST } })' }],
    ['may reset a database', { 'package.json': manifest(neon, { scripts: { migrate: 'tool reset' } }) }],
    ['no PostgreSQL branch', { ...prisma, 'package.json': manifest('prisma @planetscale/database') }],
  ])('get no line that could reach another database: %s [MUT-261]', async (reason, files) => {
    const { lines, said, read } = await init(files);
    expect(said).toMatch(new RegExp(`No migration line was written for .*${reason}`));
    expect([lines['migrate'], read('lockkeeper.yaml')]).toEqual([undefined, undefined]);
  });
});

describe('several apps', () => {
  const workspace = {
    'package.json': JSON.stringify({ workspaces: ['apps/*', 'packages/*'], scripts: { migrate: 'turbo migrate' } }),
    'package-lock.json': '{}',
    'apps/admin/package.json': manifest('next @shop/db'),
    'apps/admin/.env.local': 'POSTGRES_URL=canary\n',
    'apps/docs/package.json': manifest('astro'),
    'apps/web/package.json': manifest('next @shop/db'),
    'apps/web/.vercel/project.json': '{ "projectId": "prj_web", "orgId": "team_shop" }',
    'packages/ui/package.json': manifest('next', { exports: './index.js' }),
    'examples/blog/package.json': manifest('next'),
    'packages/db/package.json': manifest('prisma @neondatabase/serverless', { name: '@shop/db' }),
    'packages/db/prisma/schema.prisma': schema('url = env("DATABASE_URL")'),
    'packages/db/prisma/migrations/1/migration.sql': '',
  };

  test('get a line each, with their own project and variables, and apply with --sim', async () => {
    const { lines, read, said, commit, lockkeeper } = await init(workspace);
    const url = { from: 'db.connection_string' };
    expect(Object.keys(lines)).toEqual(['db', 'migrate', 'env-admin', 'env-docs', 'env-web']);
    expect(lines['migrate']).toMatchObject({ path: 'packages/db', setup: 'cd ../.. && npm ci' });
    expect(lines['env-admin']?.['values']).toEqual({
      DATABASE_URL: url,
      POSTGRES_URL: { from: 'db.pooled_connection_string' },
    });
    expect(lines['env-docs']).not.toHaveProperty('values');
    expect(lines['env-web']).toMatchObject({ provider: { project: 'prj_web' }, values: { DATABASE_URL: url } });
    expect(parse(read('release.plan.yaml') ?? '').providers.vercel.project).toBe('fill-in-the-vercel-project');
    expect(said).toContain('Fill in changes.env-docs.provider.project');
    commit();
    const { exit, text } = await lockkeeper('apply', '--sim');
    expect(exit, text).toBe(0);
  });

  test('take their projects from a linked repository, and a redirect each from Supabase', async () => {
    const projects = ['a/web', 'b/web'].map((directory) => ({ id: `prj_${directory[0]}`, directory }));
    const { lines, read } = await init({
      '.vercel/repo.json': JSON.stringify({ orgId: 'team_shop', projects }),
      'a/web/package.json': manifest('@supabase/ssr'),
      'b/web/package.json': manifest('@supabase/ssr'),
    });
    expect(read('release.plan.yaml')).toContain('project: prj_a');
    expect(lines['env-b-web']?.['provider']).toEqual({ project: 'prj_b' });
    expect(lines['auth-redirect-b-web']?.['url']).toContain('lines.env-b-web.branch_url');
  });

  test('keep their ids beside a stack of the same name', async () => {
    const { lines } = await init({ ...workspace, 'env/web/main.tf': 'terraform {\n  backend "s3" {}\n}\n' });
    expect([lines['env-web']?.['adapter'], lines['env-web-2']?.['path']]).toEqual(['vercel', 'env/web']);
  });

  test('each use their own host', async () => {
    const { lines } = await init({
      'shop/package.json': manifest(neon),
      'shop/vercel.json': '{}',
      'blog/package.json': '{}',
      'blog/netlify.toml': '',
    });
    expect(Object.keys(lines)).toEqual(['db', 'env-shop', 'netlify-env-blog']);
  });
});

describe('the policy', () => {
  test.each(['lockkeeper.yaml', 'lockkeeper.yml'])('in %s is kept, and what it lacks is named', async (file) => {
    const { read, said } = await init({ ...prisma, [file]: 'version: 1 # ours\n' });
    expect([read('lockkeeper.yaml'), read('lockkeeper.yml')].filter(Boolean)).toEqual(['version: 1 # ours\n']);
    expect(said).toContain('add `commands: {}` under `environments.preview`');
  });

  test('is not mentioned if it allows the plan', async () => {
    const { said } = await init({
      ...prisma,
      'lockkeeper.yaml': 'version: 1\nenvironments: { preview: { commands: {} } }',
    });
    expect(said).not.toContain('policy');
  });

  test('allows stacks, and lists a plan that is not the default one beside that one', async () => {
    const { read } = await init(
      { 'net/main.tf': 'terraform {\n  backend "s3" {}\n}\n', 'release.plan.yaml': 'version: 1\nchanges: []\n' },
      '--plan',
      'infra.plan.yaml',
    );
    expect(parse(read('lockkeeper.yaml') ?? '')).toEqual({
      version: 1,
      plans: [
        { name: 'main', path: 'release.plan.yaml' },
        { name: 'infra', path: 'infra.plan.yaml' },
      ],
      environments: { production: { stacks: {} } },
    });
  });

  test('goes to the repository root, where commands in a subfolder find it', async () => {
    const { write, lockkeeperIn, root } = newRepository();
    write(Object.fromEntries(Object.entries(prisma).map(([path, text]) => [`apps/web/${path}`, text])));
    await lockkeeperIn('apps/web', 'init');
    const policy = parse(readFileSync(join(root, 'lockkeeper.yaml'), 'utf8'));
    expect(policy.plans).toEqual([{ name: 'web', path: 'apps/web/release.plan.yaml' }]);
    expect((await lockkeeperIn('apps/web', 'validate')).document).toMatchObject({
      policy: 'lockkeeper.yaml',
      problems: [],
      warnings: [],
    });
  });

  test('is only printed with --dry-run', async () => {
    const { write, lockkeeper, root } = newRepository();
    write(prisma);
    expect((await lockkeeper('init', '--dry-run')).text).toMatch(/Would create lockkeeper.yaml:.*commands: \{\}/s);
    expect(existsSync(join(root, 'lockkeeper.yaml'))).toBe(false);
  });

  test('on the default branch wins over the working tree, also with --sim', async () => {
    const { write, commit, lockkeeper } = await init({ ...prisma, 'lockkeeper.yaml': 'version: 1\n' });
    commit();
    write({ 'lockkeeper.yaml': 'version: 1\nenvironments: { preview: { commands: {} } }' });
    expect((await lockkeeper('apply', '--sim')).problem?.code).toBe('POLICY_DENIED');
  });

  test('in the working tree allows nothing to a real run [SEC-260] [MUT-260]', async () => {
    const { git, lockkeeper } = await init(prisma);
    git('add', 'prisma');
    git('commit', '--message', 'change');
    expect((await lockkeeper('apply')).problem?.code).toBe('POLICY_DENIED');
  });
});

test('names the recipes for the services that the project uses', async () => {
  const { said } = await init({ 'package.json': manifest('stripe @libsql/client render-props'), 'railway.toml': '' });
  expect(said).toContain('Stripe: package.json: stripe. For lines to add, run `lockkeeper tools recipes stripe`.');
  expect([...said.matchAll(/recipes (\w+)/g)].map(([, name]) => name)).toEqual(['railway', 'stripe', 'turso']);
});

test('libraries and tools that depend on a framework are not apps', async () => {
  const { lines } = await init({
    'apps/shop/package.json': manifest(`next seo ${neon}`, { scripts: { build: 'next build' } }),
    'apps/mail/package.json': manifest('next', { scripts: { dev: 'email dev' } }),
    'packages/seo/package.json': manifest('next', { name: 'seo' }),
    'packages/unused/package.json': '{ "devDependencies": { "next": "1" } }',
    'packages/ui/package.json': manifest('vite', { scripts: { build: 'vite build' } }),
    'packages/ui/vite.config.ts': "({ build: { lib: { entry: 'a.ts' } } })",
  });
  expect(Object.keys(lines)).toEqual(['db', 'env']);
});

describe('a CDK app', () => {
  test('gets a production command instead of the examples', async () => {
    const { lines } = await init({ 'cdk.json': '{ "app": "node app.js" }', 'package.json': manifest('aws-cdk') });
    expect(Object.values(lines)).toMatchObject([
      { environments: ['production'], run: ['npx', 'cdk', 'deploy', '--all', '--require-approval', 'never'] },
    ]);
  });

  test('in Python starts with its dependencies, and shares the policy with stacks', async () => {
    const { lines, read } = await init({
      'cloud/cdk.json': '{ "app": "python3 app.py" }',
      'cloud/requirements.txt': '',
      'net/main.tf': 'terraform {\n  backend "s3" {}\n}\n',
    });
    expect(lines['cdk']).toMatchObject({ path: 'cloud', run: expect.arrayContaining(['.venv/bin/python app.py']) });
    expect(parse(read('lockkeeper.yaml') ?? '').environments).toEqual({ production: { stacks: {}, commands: {} } });
  });
});
