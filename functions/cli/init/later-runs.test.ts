/** What `init` advises must work when followed, and what it wrote must stay true after a later run. */
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { parseSource } from './ci/source.ts';
import { backend, init, initAs } from './init.fixture.ts';
import { drizzle, hostFiles, nextApp } from './samples.fixture.ts';

const flagsIn = (text = ''): string[] => /`lockkeeper init ([^`]+)`/.exec(text)?.[1]?.split(' ') ?? [];

test('an app without a migration tool is told how to get a database', async () => {
  const top = scratchFolder();
  const first = await init({ ...hostFiles.fly, 'mix.exs': '' }, top);
  const second = await initAs({ flags: ['--database', 'neon'] }, {}, top);
  for (const advice of [first.warnings.find((one) => one.includes('gets no database')), second.warnings.join()]) {
    const { text } = await initAs({ flags: flagsIn(advice) }, {}, top);
    expect(text).toMatch(/adapter: neon.*recipe: fly\.secret.*name: DATABASE_URL/);
    expect(text).not.toContain('had no effect');
  }
});

test('an app on SQLite is not advised to take a PostgreSQL database', async () => {
  const config = { 'drizzle.config.ts': "export default { dialect: 'sqlite', out: './drizzle' };" };
  const { text } = await init({ ...hostFiles.fly, ...nextApp, ...config });
  expect(text).toContain('not PostgreSQL');
  expect(text).not.toContain('gets no database');
});

test('a later run removes the comments that it outdates, and names the host that remains', async () => {
  const top = scratchFolder();
  const after = (...flags: string[]) => initAs({ flags }, {}, top);
  expect((await init({ ...nextApp, ...drizzle, Procfile: '' }, top)).plan).toMatch(/No line passes.*--production/s);
  const { plan } = await after('--app-host', 'heroku');
  expect(plan).not.toMatch(/No line passes|Left out/);
  expect(plan).toContain('--production');
  expect((await after('--app-host', 'fly')).text).toContain('lines for heroku remain');
  expect((await after('--production', 'migrate,rehearse')).plan).not.toContain('--production');
});

test('a plan for Vercel with a database points to a guide, and an offer is no demand', async () => {
  const top = scratchFolder();
  const { text } = await init({ ...nextApp, ...drizzle }, top);
  const guide = /runs migrations, .*? (docs\S+\.md)/.exec(text)?.[1];
  expect([guide, existsSync(new URL(`../../../${guide}`, import.meta.url))]).toEqual([
    'docs/guides/vercel-neon.md',
    true,
  ]);
  const later = await initAs({ flags: ['--visibility', 'private'] }, {}, top);
  expect(later.text).toContain('--production');
  expect(later.text).not.toContain('by hand');
});

test.each(['tfvars', 'tfvars.json'])('a root with a choice of .%s files is in doubt', async (ending) => {
  const names = ['production', 'staging', 'review'].map((name) => [`app/config/${name}.${ending}`, '{}']);
  const files = { 'app/main.tf': backend('app'), ...Object.fromEntries(names) };
  const { lines, warnings } = await init(files);
  expect(lines).toEqual({});
  expect(warnings.join()).toContain(`config/staging.${ending}`);
  const answered = await initAs({ prompt: async (text) => (text.includes('Which environment') ? 'stg' : '') }, files);
  expect(answered.each('var_files')).toEqual({ app: [`config/staging.${ending}`] });
});

test.each(['vendor/x.tgz', 'x.tgz', '.ci/x.tgz'])('--ci-source takes the file %s', (path) => {
  expect(parseSource(path)).toEqual({ package: `./${path}` });
});
