import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { newRepository } from '../first-use.fixture.ts';
import type { Prompt } from '../output/prompt.ts';
import { init, initAs } from './init.fixture.ts';

const appWith = (url: string): Record<string, string> => ({
  'package.json': '{ "dependencies": { "next": "1", "drizzle-kit": "1" } }',
  'drizzle.config.ts': `({ dialect: 'postgresql', dbCredentials: { url: ${url} } })`,
  'drizzle/0.sql': '',
});
const app = appWith('process.env.SHOP_URL');
const typing =
  (...answers: string[]): Prompt =>
  async (question) =>
    answers.shift() ?? expect.unreachable(question);

test('a terminal and flags give the same files', async () => {
  const files = appWith('load()');
  const typed = await initAs(
    { prompt: typing('not a name', 'SHOP', 'oracle', 'Supabase', 'netlify', 'y', 'y') },
    files,
  );
  const flags =
    '--database-variable SHOP --database supabase --app-host netlify --visibility private --production migrate'.split(
      ' ',
    );
  const flagged = await initAs({ flags, prompt: typing() }, files);
  expect([typed.plan, typed.policy]).toEqual([flagged.plan, flagged.policy]);
  expect(typed.each('env')).toEqual({
    migrate: { SHOP: { from: 'supabase.session_connection_string' } },
    'migrate-production': { SHOP: { secret: 'env://SHOP' } },
  });
  expect([typed.each('adapter')['env'], typed.policy]).toEqual([
    'netlify',
    expect.stringContaining('failure_output: shown'),
  ]);
});

test('without a terminal, the defaults are taken and named', async () => {
  const { plan, each, text } = await init(app);
  expect(each('values')).toEqual({ env: { SHOP_URL: { from: 'db.connection_string' } } });
  expect(text).toMatch(/uses Neon.*--database.*uses Vercel.*--app-host/);
  expect((await initAs({ prompt: typing('', '', '', '') }, app)).plan).toBe(plan);
});

test('`none` writes no line', async () => {
  expect((await initAs({ flags: ['--database', 'none', '--app-host', 'none'] }, app)).lines).toEqual({});
});

test.each(['--database', '--app-host', '--database-variable'])(
  '%s refuses a URL without repeating it',
  async (flag) => {
    const { problem, text } = await newRepository().lockkeeper('init', flag, 'postgres://a:canary@b/c');
    expect([problem?.code, text.includes('canary')]).toEqual(['USAGE', false]);
  },
);

test('failed output is shown only if this repository is known to be private [SEC-771]', async () => {
  async function settingWith(source: 'gh' | 'github' | 'gitlab', name: string, visibility: string): Promise<unknown> {
    const { root, git, write } = newRepository();
    git('remote', 'add', 'origin', 'https://localhost/acme/shop.git');
    write({
      gh: `#!/bin/sh\necho '${JSON.stringify({ nameWithOwner: name, visibility: visibility.toUpperCase() })}'`,
      event: JSON.stringify({ repository: { full_name: name, visibility } }),
    });
    chmodSync(join(root, 'gh'), 0o755);
    const environment = {
      gh: { PATH: root },
      github: { GITHUB_EVENT_PATH: join(root, 'event') },
      gitlab: { CI_PROJECT_PATH: name, CI_PROJECT_VISIBILITY: visibility },
    }[source];
    return parse((await initAs({ environment }, app, root)).policy).environments.preview.commands.failure_output;
  }
  for (const source of ['gh', 'github', 'gitlab'] as const) {
    expect(await settingWith(source, 'acme/shop', 'private')).toBe('shown');
    expect(await settingWith(source, 'acme/shop', 'internal')).toBeUndefined();
  }
  expect(await settingWith('gh', 'upstream/shop', 'private')).toBeUndefined();
  expect(parse((await init(app)).policy).environments.preview.commands).toEqual({});
});

describe('a second init', () => {
  const before =
    'version: 1\nproviders: { vercel: { project: p } }\nchanges:\n  - { id: web, adapter: vercel, op: env }\n';
  const withLine = (line = ''): Record<string, string> => ({ ...app, 'release.plan.yaml': before + line });
  const flags = ['--add-migrations'];

  test('offers the migration, and changes nothing unasked', async () => {
    expect(await init(withLine())).toMatchObject({
      plan: before,
      warnings: [expect.stringContaining('init --add-migrations')],
    });
    for (const user of [{ prompt: typing('n') }, { flags: [...flags, '--dry-run'] }])
      expect(await initAs(user, withLine())).toMatchObject({ plan: before, policy: '' });
  });

  test('adds the database, the migration and the policy, once', async () => {
    const top = scratchFolder();
    const { plan, lines, policy, text } = await initAs({ prompt: typing('y', '', 'n', 'n') }, withLine(), top);
    expect([plan.startsWith(before), Object.keys(lines)]).toEqual([true, ['web', 'db', 'migrate']]);
    expect(policy).toContain('commands: {}');
    expect(text).toMatch(/Fill in changes.db.provider.project.*line web .*depends_on.*SHOP_URL/);
    expect((await initAs({ flags }, {}, top)).plan).toBe(plan);
  });

  test("uses the plan's own database", async () => {
    const { each } = await initAs(
      { flags },
      withLine('  - { id: store, adapter: neon, op: branch, provider: { project: n } }\n'),
    );
    expect(each('env')).toEqual({ migrate: { SHOP_URL: { from: 'store.direct_connection_string' } } });
  });

  test('advises the pooled URL for an app that expects one', async () => {
    const { text } = await initAs({ flags }, { ...withLine(), ...appWith('process.env.POSTGRES_URL') });
    expect(text).toContain('POSTGRES_URL: { from: db.pooled_connection_string }');
  });

  test('offers nothing beside a line that migrates in its own way', async () => {
    const { warnings } = await init(withLine('  - { id: schema, adapter: command, op: run, run: make migrate }\n'));
    expect(warnings).toEqual([]);
  });
});
