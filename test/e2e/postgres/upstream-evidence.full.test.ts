/** What migrations did to a real PostgreSQL in staging reaches production's request and its rules, wherever the state is. */
import { expect, onTestFinished, test } from 'vitest';
import { roleOf } from '../../../functions/demo/actions/plans.ts';
import { lacksPostgres } from '../../support/postgres/neon.ts';
import { startStateServer } from '../../support/postgres/state-server.ts';
import { ways } from '../ui/ways.ts';

/** Runs each file once, in a transaction with its row. */
const script = `psql "$DATABASE_URL" -Xqc 'create table if not exists app_migrations (name text primary key)'
for file in sql/*.sql; do
  name=$(basename "$file")
  test -n "$(psql "$DATABASE_URL" -XAtc "select 1 from app_migrations where name = '$name'")" && continue
  psql "$DATABASE_URL" -Xq -v ON_ERROR_STOP=1 -1 -f "$file" -c "insert into app_migrations values ('$name')" || exit 1
done
`;

function policyWith(verdict: string): string {
  const guarded = { approvers: [{ github: 'robin', aws: roleOf('robin') }], allow_self: true, commands: {} };
  // biome-ignore lint/suspicious/noThenProperty: the policy file's key
  const rules = [{ name: 'keep rows', match: { schema: 'loss' }, then: verdict }];
  const environments = {
    staging: { ...guarded, protected: true },
    production: { ...guarded, after: { environment: 'staging' }, rules },
  };
  return JSON.stringify({ version: 1, events: { push: ['staging'] }, environments });
}

function planFor(urls: Readonly<Record<string, string>>): string {
  const changes = Object.entries(urls).map(([environment, url]) => ({
    ...{ id: `migrate-${environment}`, adapter: 'command', op: 'run', environments: [environment] },
    ...{ run: 'sh migrate.sh', migrations: 'sql', when_changed: ['app.txt'] },
    ...{ env: { DATABASE_URL: url }, connects_to: 'DATABASE_URL' },
  }));
  return JSON.stringify({ version: 1, environments: Object.keys(urls), changes });
}

const names = lacksPostgres('evidence from staging') ? [] : (Object.keys(ways) as (keyof typeof ways)[]);

test.each(names)('staging’s drop is denied, then reviewed, with %s', { timeout: 900_000 }, async (name) => {
  const server = await startStateServer();
  onTestFinished(() => server.close());
  const asAdmin = async (): Promise<string> =>
    `postgresql://postgres@127.0.0.1:${server.port}${new URL(await server.createDatabase()).pathname}?sslmode=disable`;
  const urls = { staging: await asAdmin(), production: await asAdmin() };
  const way = await ways[name]({ path: process.env['PATH'] ?? '' });
  const columns = async (url: string): Promise<string[]> => {
    const query = "select column_name from information_schema.columns where table_name = 'users' order by 1";
    return (await server.sql<{ column_name: string }>(query, url)).map((row) => row.column_name);
  };
  async function apply(environment: string): Promise<string> {
    const { stdout, stderr } = await way.run('apply', '--env', environment);
    return stdout + stderr;
  }
  function approve(request: string): ReturnType<typeof way.run> {
    const [, digest] = /lockkeeper approve (\w+)/.exec(request) ?? expect.fail(request);
    return way.run('approve', String(digest));
  }
  async function stage(subject: string, files: Record<string, string>): ReturnType<typeof way.run> {
    await way.merge(subject, planFor(urls), files);
    return approve(await apply('staging'));
  }
  const users =
    'create table users (id int, legacy text); insert into users select generate_series(1, 1200); analyze users;';
  const start = { 'lockkeeper.yaml': policyWith('deny'), 'migrate.sh': script, 'app.txt': 'one' };
  await stage('Add users', { ...start, 'sql/1_users.sql': users });
  expect(await approve(await apply('production'))).toMatchObject({ exit: 0 });

  // The run that drops the column fails on its second file, and a later one completes it.
  const broken = {
    'sql/2_drop.sql': 'alter table users drop legacy;',
    'sql/3_bio.sql': 'alter table nobody add bio text;',
  };
  expect(await stage('Replace legacy', broken)).toMatchObject({ exit: 1 });
  expect(await stage('Fix the table', { 'sql/3_bio.sql': 'alter table users add bio text;' })).toMatchObject({
    exit: 0,
  });
  const denied = await apply('production');
  expect(denied).toContain('RULE_DENIED');
  expect(denied).toContain('drops `users.legacy`, about 1,200 rows in `staging`');
  expect(denied).not.toMatch(/not rehearsed/i);
  expect([await columns(urls.staging), await columns(urls.production)]).toEqual([
    ['bio', 'id'],
    ['id', 'legacy'],
  ]);

  await stage('Allow the drop after a review', { 'lockkeeper.yaml': policyWith('review'), 'app.txt': 'two' });
  const request = await apply('production');
  expect(request).toMatch(/review required by rule "keep rows": drops `users.legacy`/);
  expect(await approve(request)).toMatchObject({ exit: 0 });
  expect(await columns(urls.production)).toEqual(['bio', 'id']);
});
