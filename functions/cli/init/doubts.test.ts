import { describe, expect, test } from 'vitest';
import type { Prompt } from '../output/prompt.ts';
import { backend, init, initAs } from './init.fixture.ts';
import { drizzle, hostFiles, nextApp, roots } from './samples.fixture.ts';

type Files = Record<string, string>;

/** Gives the answers to the matching question, and skips the others. */
function answering(question: RegExp, ...answers: string[]): Prompt {
  return async (text) => (question.test(text) || text.startsWith('Type') ? (answers.shift() ?? '') : '');
}

const chart = { 'Chart.yaml': 'name: shop', 'values-prod.yaml': '' };
const site = (key: string): string => `${backend(key)}module "site" { source = "acme/site/aws" }\n`;

describe.each<[seen: string, files: Files, question: RegExp, answer: string, line: string]>([
  ['envs/preview', roots('envs/prod', 'envs/preview'), /envs\/preview/, 'qa', 'envs-preview'],
  ['demo', roots('demo'), /demo/, 'demo', 'demo'],
  ['blue', { 'prod/main.tf': site('a'), 'blue/main.tf': site('b') }, /blue/, 'prod', 'blue'],
  [
    'app/alice',
    { 'app/Pulumi.yaml': '', 'app/Pulumi.prod.yaml': '', 'app/Pulumi.alice.yaml': '' },
    /alice/,
    'dev',
    'app-alice',
  ],
  ['values-prod-keys.yaml', { ...chart, 'values-prod-keys.yaml': '' }, /keys/, 'production', 'shop-prod-keys'],
  ['templates/site', roots('prod', 'templates/site'), /stacks in templates/, 'y', 'templates-site'],
  ['examples/chart', { 'examples/chart/Chart.yaml': 'name: shop' }, /stacks in examples/, 'yes', 'shop'],
  ['examples/shop', { 'examples/shop/package.json': '{}', 'examples/shop/fly.toml': '' }, /packages in/, 'yes', 'app'],
  ['wrangler.toml', { 'wrangler.toml': 'name = "shop"' }, /Cloudflare Pages/, 'yes', 'pages'],
  ['Procfile', { ...nextApp, ...drizzle, Procfile: '' }, /Procfile/, 'heroku', 'deploy'],
  ['fly.toml', { ...hostFiles.fly, ...hostFiles.render }, /Who hosts/, 'render', 'deploy'],
  ['app.json', { ...hostFiles.heroku, 'netlify.toml': '' }, /Who hosts/, 'heroku', 'deploy'],
  [
    'Script migrate',
    { 'package.json': '{ "scripts": { "migrate": "./up" }, "dependencies": { "pg": "9" } }', '.env': 'DATABASE_URL=a' },
    /Which variable/,
    'DATABASE_URL',
    'migrate',
  ],
])('%s', (seen, files, question, answer, line) => {
  test('is left out without a terminal, with a comment and a warning', async () => {
    const { lines, plan, warnings } = await init(files);
    expect(lines).not.toHaveProperty(line);
    expect(plan.split('# Left out')[1]).toContain(seen);
    expect(warnings.join()).toContain(seen);
    expect((await initAs({ prompt: async () => '' }, files)).lines).toEqual(lines);
  });

  test('is asked about in a terminal', async () => {
    const { lines, plan } = await initAs({ prompt: answering(question, '?', answer) }, files);
    expect(lines).toHaveProperty(line);
    expect(plan.split('# Left out')[1] ?? '').not.toContain(seen);
  });
});

test('an answered environment is protected, spelled as in the repository, and never one of pull requests', async () => {
  const prompt = answering(/envs\/blue/, 'preview', 'staging');
  const { each, policy } = await initAs({ prompt }, roots('envs/stg', 'envs/blue'));
  expect(each('environments')).toEqual({ 'envs-blue': ['stg'], 'envs-stg': ['stg'] });
  expect(policy).toContain('protected: true');
});

test('a no leaves no comment, and a name cannot end one', async () => {
  const refused = await initAs({ prompt: answering(/templates/, 'no') }, roots('prod', 'templates/a'));
  expect(refused.plan).not.toContain('templates');
  expect(Object.keys((await init(roots('prod', 'templates/a\nchanges: []'))).lines)).toEqual(['prod']);
});

describe('Cloudflare', () => {
  const astro = '{ "dependencies": { "astro": "5" }, "scripts": { "dev": "astro dev" } }';
  const workspace = {
    'package.json': '{ "workspaces": ["apps/*"], "devDependencies": { "wrangler": "4" } }',
    ...Object.fromEntries(['a', 'b', 'c'].map((name) => [`apps/${name}/package.json`, astro])),
  };

  test.each([
    ['wrangler.jsonc', '{ "name": "a", "assets": { "directory": "dist" } }'],
    ['wrangler.toml', 'name = "a"\n[assets]\ndirectory = "dist"'],
  ])('a Worker with only assets in %s gets no Pages line and no other host', async (file, text) => {
    const { each, text: said } = await init({ ...workspace, [`apps/a/${file}`]: text });
    expect(each('adapter')).toEqual({ db: 'neon' });
    expect(said).toContain('Cloudflare Workers');
    expect(said).not.toContain('Pages');
  });

  test('Pages projects get lines, which their hints name', async () => {
    const pages = 'pages_build_output_dir = "dist"';
    const files = {
      'apps/a/wrangler.toml': pages,
      'apps/b/wrangler.toml': 'main = "b.ts"',
      'apps/c/wrangler.toml': pages,
    };
    const { lines, text } = await init({ ...workspace, ...files });
    expect(Object.keys(lines)).toEqual(['pages-a', 'pages-c']);
    expect(text).toContain('Fill in changes.pages-c.provider.project');
  });
});

test("Aurora's Data API is not called another database, and gets no example providers", async () => {
  const { lines, text } = await init({ 'drizzle.config.ts': "({ driver: 'aws-data-api', dialect: 'postgresql' })" });
  expect([lines, text]).toEqual([{}, expect.stringContaining('its driver takes no connection string')]);
});

describe('a Go service beside a frontend', () => {
  const service = {
    'go.mod': 'require (\n github.com/golang-migrate/migrate/v4 v4.15.1\n github.com/lib/pq v1.10.5\n)',
    'frontend/package.json': '{ "dependencies": { "vite": "5" }, "scripts": { "dev": "vite" } }',
  };
  const migrated = { ...service, 'db/migration/1_a.up.sql': '', 'main.go': 'os.Getenv("SHOP_DB_URL")' };

  test('gets no line at Vercel', async () => {
    expect((await init(service)).each('adapter')).toEqual({ db: 'neon' });
  });

  test('is migrated with golang-migrate, and is the app that a host gets', async () => {
    const { lines } = await initAs({ flags: ['--app-host', 'fly'] }, migrated);
    expect(Object.keys(lines)).toEqual(['db', 'migrate', 'app', 'app-shop-db-url', 'deploy']);
    expect(lines['migrate']).toMatchObject({
      run: expect.stringContaining('-path db/migration'),
      migrations: 'db/migration',
    });
    expect(lines['deploy']).not.toHaveProperty('path');
  });

  test('gets neither of two variables that could be its main database', async () => {
    const { plan } = await init({ ...migrated, 'stats.go': 'os.Getenv("STATS_DB_URL")' });
    expect(plan).not.toMatch(/(SHOP|STATS)_DB_URL/);
  });
});
