import { execFileSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { demo } from '../../../infra/simulator/seed.ts';
import { hintOf } from '../../../shared/advice/sentences.ts';
import { identityHash } from '../../../shared/model/ledger/identity.ts';
import { openPostgres } from '../../../shared/platform/postgres/database.ts';
import { otherSideOf } from '../../../shared/platform/postgres/roles/other-side.ts';
import { postgresTable } from '../../../shared/platform/postgres/table.ts';
import { always } from '../../../shared/ports/table.ts';
import { readStateHolders, stateKeys } from '../../../shared/store/lease/state-index.ts';
import { yieldToProduction } from '../../../shared/store/sides/yield-to-production.ts';
import { claimKey, ledgerKey } from '../../../shared/table/keys.ts';
import { roleSides } from '../../../shared/table/side.ts';
import { startProxy } from '../../support/postgres/proxy.ts';
import { type StateServer, startStateServer, unhurried } from '../../support/postgres/state-server.ts';
import { failureOf, type Roles, rolesOf, runApproved, sqlAs } from './roles.ts';
import { type Runners, startRunners, stateKey } from './runners.ts';

let server: StateServer;
let pooled: (url: string) => string;
beforeAll(async () => {
  server = await startStateServer();
  pooled = await server.startPooler();
});
afterAll(() => server.close());

const screen = { paint: (_tone: string, text: string) => text, colour: false, width: 100 } as never;

/** A branch for each scope, and one redirect URL for all. */
const files = {
  'release.plan.yaml': JSON.stringify({
    version: 1,
    environments: ['preview', 'staging', 'production'],
    providers: { neon: { project: demo.neonProject } },
    changes: [
      { id: 'db', adapter: 'neon', op: 'branch', name: `test-\${ctx.env}-\${ctx.scope}` },
      { id: 'login', adapter: 'clerk', op: 'redirect_allow', url: 'https://shared.example.test/' },
    ],
  }),
};
const on = 'pr-1';

async function start(through?: (url: string) => string): Promise<Runners & Roles> {
  const runners = await startRunners(server, through);
  runners.push('main', files);
  runners.push(on, {});
  // One clone for each commit is enough here.
  const clones = new Map<string | undefined, string>();
  const reusing: Runners = {
    ...runners,
    push(...change) {
      clones.clear();
      return runners.push(...change);
    },
    run(line, options = {}) {
      const folder = options.folder ?? clones.get(options.on) ?? runners.clone(options);
      if (!options.folder) clones.set(options.on, folder);
      return runners.run(line, { ...options, folder });
    },
  };
  return { ...reusing, ...rolesOf(reusing) };
}

describe('state init', () => {
  test('[SEC-417] writes the four secrets to private files only, through a pooler, and can be repeated', async () => {
    const { init, secretsOf, fileOf, folder, url, run, as } = await start(pooled);
    const result = await init('', { LOCKKEEPER_STATE_KEY: undefined });
    expect(result.document).toMatchObject({ created: true, environments: ['production'], warnings: [] });
    const before = roleSides.map(secretsOf);
    const secrets = before.flatMap((one) => [new URL(one.LOCKKEEPER_STATE_URL).password, one.LOCKKEEPER_STATE_KEY]);
    expect(new Set(secrets).size).toBe(4);
    const stored = await server.sql('SELECT json FROM lockkeeper.items', url);
    for (const secret of secrets)
      expect(JSON.stringify([result.text(screen), result.document, stored])).not.toContain(secret);
    expect(result.text(screen)).toContain(
      'gh secret set --env lockkeeper-production -f .lockkeeper/state-secrets/production.env',
    );
    expect(statSync(fileOf('production')).mode & 0o777).toBe(0o600);
    expect(execFileSync('git', ['status', '--porcelain'], { cwd: folder, encoding: 'utf8' })).toBe(
      '?? lockkeeper.yaml\n',
    );

    expect((await init()).document).toMatchObject({ created: false, files: {} });
    expect(roleSides.map(secretsOf)).toEqual(before);
    expect((await as('preview', 'apply', { on })).exit).toBe(0);
    expect(await failureOf(run('plan', { on }))).toMatchObject({ code: 'STATE_ROLE' });
    expect(await failureOf(init('', secretsOf('production')))).toMatchObject({ code: 'STATE_ROLE' });

    // Another database on the server gets roles of its own, and never overwrites these files.
    const other = { LOCKKEEPER_STATE_URL: await server.createDatabase() };
    expect(await failureOf(init('', other))).toMatchObject({ code: 'USAGE' });
    expect(roleSides.map(secretsOf)).toEqual(before);
    expect((await init('--output second', other)).document['roles']).not.toEqual(result.document['roles']);
    const crossed = Object.assign(new URL(secretsOf('production').LOCKKEEPER_STATE_URL), {
      pathname: new URL(other.LOCKKEEPER_STATE_URL).pathname,
    });
    await expect(sqlAs(crossed.href, 'SELECT FROM lockkeeper.items')).rejects.toThrow('permission denied');
  });

  test('succeeds if the answer to its commit is lost, and recreates a role that a restore has lost', async () => {
    const { init, as, url, secretsOf, run } = await start();
    await run('apply', { on });
    const proxy = await startProxy(url);
    onTestFinished(() => proxy.close());
    proxy.loseNext('done', /CREATE POLICY/);
    const variables = { LOCKKEEPER_STATE_URL: proxy.url };
    expect((await init('', variables)).document).toMatchObject({ divided: true, warnings: [] });
    const { username } = new URL(secretsOf('preview').LOCKKEEPER_STATE_URL);
    await server.sql(`DROP OWNED BY ${username}; DROP ROLE ${username}`, url);
    expect(Object.keys((await init()).document['files'] as object)).toEqual(['preview']);
    expect((await as('preview', 'show', { on })).document['managed']).toHaveLength(2);
  });

  test('changes nothing for an owner who may not create roles', async () => {
    const { init, fileOf, url, run } = await start();
    const database = new URL(url).pathname.slice(1);
    await server.sql(`CREATE ROLE plain LOGIN PASSWORD 'plain-password'; ALTER DATABASE ${database} OWNER TO plain`);
    const variables = {
      LOCKKEEPER_STATE_URL: Object.assign(new URL(url), { username: 'plain', password: 'plain-password' }).href,
    };
    expect(await failureOf(init('', variables))).toMatchObject({ hint: expect.stringContaining('CREATEROLE') });
    expect(existsSync(fileOf('production'))).toBe(false);
    expect((await run('show', { variables })).exit).toBe(0);
  });

  test('[SEC-418] replaces a password and ends the role’s sessions, even one that locks the table', async () => {
    const { init, secretsOf, as } = await start();
    await init();
    const before = secretsOf('preview');
    const session = new pg.Client({ connectionString: before.LOCKKEEPER_STATE_URL, ssl: false });
    const ended = new Promise((resolve) => session.on('error', resolve));
    await session.connect();
    await session.query('BEGIN; LOCK TABLE lockkeeper.items');
    expect((await init('--new-password preview')).document).toMatchObject({ warnings: [] });
    await ended;
    await expect(sqlAs(before.LOCKKEEPER_STATE_URL, 'SELECT')).rejects.toThrow('password authentication failed');
    expect(secretsOf('preview').LOCKKEEPER_STATE_KEY).toBe(before.LOCKKEEPER_STATE_KEY);
    expect((await as('preview', 'show', { on })).exit).toBe(0);
  });

  test('gives each role its part of an existing state, with a plan that awaits approval', async () => {
    const { init, run, as, live, secretsOf } = await start();
    expect((await run('apply', { on })).report?.warnings).toEqual([]);
    const first = await run('apply --env production');
    expect(first.report?.warnings).toMatchObject([{ code: 'STATE_SHARED' }]);
    await run(`approve ${first.report?.approvalRequest?.digest}`);
    const { report: waiting } = await run('destroy --env production');
    expect(await failureOf(init('', { LOCKKEEPER_STATE_KEY: 'x'.repeat(32) }))).toMatchObject({ code: 'KEY_CHANGED' });

    expect((await init()).document).toMatchObject({ divided: true, warnings: [] });
    expect(secretsOf('preview').LOCKKEEPER_STATE_KEY).toBe(stateKey);
    const seen = await sqlAs(
      secretsOf('preview').LOCKKEEPER_STATE_URL,
      "SELECT json AS text FROM lockkeeper.items UNION ALL SELECT key || encode(body, 'escape') FROM lockkeeper.objects",
    );
    for (const text of ['test-production-main', first.report?.run, waiting?.approvalRequest?.digest])
      expect(JSON.stringify(seen)).not.toContain(text);
    const again = await as('preview', 'apply', { on });
    expect(again.report?.lines.map(({ status }) => status)).toEqual(['unchanged', 'unchanged']);
    expect((await as('preview', 'receipt', { on })).exit).toBe(0);
    await as('preview', 'destroy', { on });
    expect(live()).toEqual(['shared', 'test-production-main']);

    const approved = await as('production', `approve ${waiting?.approvalRequest?.digest}`);
    expect([approved.report?.status, live()]).toEqual(['complete', []]);
    expect((await as('production', 'receipt --env production')).exit).toBe(0);
    const oldKey = { ...secretsOf('production'), LOCKKEEPER_STATE_KEY: stateKey };
    expect(await failureOf(run('show --env production', { variables: oldKey }))).toMatchObject({ code: 'KEY_CHANGED' });
  });
});

describe('the two roles', () => {
  test('[SEC-419] the preview role sees what production holds, and reads or writes nothing else of it', async () => {
    const { init, as, secretsOf, url, live, run } = await start();
    await server.sql(
      `CREATE ROLE anon; ALTER DEFAULT PRIVILEGES FOR ROLE owner GRANT ALL ON TABLES TO anon, PUBLIC;
       ALTER DEFAULT PRIVILEGES FOR ROLE owner GRANT ALL ON SCHEMAS TO anon, PUBLIC`,
      url,
    );
    await init();
    const notes: string[] = [];
    const { report } = await as('production', 'apply --env production', { notes });
    expect([report?.status, report?.warnings, notes.join()]).toEqual([
      'complete',
      [],
      expect.not.stringContaining('STATE_'),
    ]);
    const sql = (text: string) => sqlAs<{ json: string }>(secretsOf('preview').LOCKKEEPER_STATE_URL, text);
    const stored = "SELECT json FROM lockkeeper.items WHERE side = 'production' ORDER BY pk, sk";
    const before = await server.sql(stored, url);

    // `state init` gives each role its own record of the repository.
    expect(await sql('SELECT side, pk FROM lockkeeper.items')).toEqual([{ side: 'preview', pk: 'REPOSITORIES' }]);
    expect(await sql('SELECT FROM lockkeeper.objects')).toEqual([]);
    const visible = JSON.stringify(await sql('SELECT json FROM lockkeeper.production_ownership'));
    expect(visible).toContain('test-production-main');
    expect(visible).not.toMatch(/fingerprint|sealed\b|outputs|handed|provider|postgres:|digest/i);
    await sql("UPDATE lockkeeper.items SET json = '[]'; DELETE FROM lockkeeper.items; DELETE FROM lockkeeper.objects");
    for (const statement of [
      "INSERT INTO lockkeeper.items VALUES ('production', 'a', 'b', '[]')",
      "INSERT INTO lockkeeper.items VALUES ('single', 'a', 'b', '[]')",
      "INSERT INTO lockkeeper.objects VALUES ('production', 'a', 1, 'v', 'e', 0, '')",
      "INSERT INTO lockkeeper.items VALUES ('preview', 'a', 'b', '[]'); UPDATE lockkeeper.items SET side = 'production'",
      'DELETE FROM lockkeeper.production_ownership',
      'TRUNCATE lockkeeper.items',
      'DELETE FROM lockkeeper.roles',
      'UPDATE lockkeeper.schema_version SET version = 99',
      'CREATE TABLE lockkeeper.more ()',
    ])
      await expect(sql(statement), statement).rejects.toThrow(/permission denied|row-level security|cannot delete/);
    await expect(server.sql('SET ROLE anon; SELECT FROM lockkeeper.production_ownership', url)).rejects.toThrow(
      'denied',
    );
    expect(await server.sql(stored, url)).toEqual(before);

    const preview = await as('preview', 'apply', { on });
    expect(preview.report?.lines[1]?.notes?.['uses']).toContain('owned by main (production)');
    await as('preview', 'destroy', { on });
    expect(live()).toEqual(['shared', 'test-production-main']);
    for (const line of [
      'apply --env production',
      'destroy --env production',
      'show --env production',
      'status --env production',
      'freeze production --until 1h --reason no',
      'hold production --reason no',
      'unhold production',
    ])
      expect(await failureOf(as('preview', line)), line).toMatchObject({ code: 'STATE_ROLE' });
    expect((await as('preview', 'status')).document).toMatchObject({ environments: [], hidden: ['production'] });
    expect(await failureOf(as('production', 'apply', { on }))).toMatchObject({ code: 'STATE_ROLE' });

    const [member, production] = roleSides.map((side) => new URL(secretsOf(side).LOCKKEEPER_STATE_URL).username);
    await server.sql(`GRANT ${production} TO ${member}`);
    await run('plan --env production', { variables: secretsOf('production'), notes });
    expect(notes.join()).toContain('the preview role can reach production’s state');
  });

  test('a preview finds production’s stack by its state, and none of its inputs', async () => {
    const { init, secretsOf } = await start();
    await init();
    const open = (side: 'preview' | 'production') => openPostgres(secretsOf(side).LOCKKEEPER_STATE_URL, unhurried);
    const [previews, production] = await Promise.all([open('preview'), open('production')]);
    const [scope, line] = ['shop#main#production#main', 'network'];
    const identity = { adapter: 'terraform', account: {}, key: 'infra\\u0000' };
    const seen = { location: 'abc', lineage: 'def', resources: ['123'], providers: [] };
    const stack = { sealed: 'canary\0\ud800', seen: { ...seen, content: 'canary' } };
    const entry = { ...identity, op: 'root', createdBy: 'lockkeeper', label: 'canary', stack };
    const { write } = postgresTable(production, 'production');
    await write(claimKey(identityHash(identity)), { put: { scope, line, writeId: 'a', handed: entry } }, always);
    await write(ledgerKey(scope, line), { put: { line, version: 'a', fence: 1, needs: [], entries: [entry] } }, always);
    const keys = stateKeys(seen, scope);
    for (const key of keys) await write(key, { put: { stacks: [identity] } }, always);

    const table = yieldToProduction(
      postgresTable(previews, 'preview'),
      otherSideOf(previews, 'preview'),
      previews.clock,
    );
    const holders = await readStateHolders({ table } as never, keys, { ...identity, key: 'copy' });
    expect(holders).toMatchObject([{ scope, line, entry: { record: { observed: seen } } }]);
    expect(JSON.stringify(await previews.query('SELECT * FROM lockkeeper.production_ownership'))).not.toContain(
      'canary',
    );
    await Promise.all([previews.close(), production.close()]);
  });

  test('an environment that becomes protected passes to production by the steps that the refusal names', async () => {
    const { init, as, push, live, run, secretsOf } = await start();
    await init();
    await as('preview', 'apply --env staging');
    const environments = { staging: { protected: true }, production: { after: { environment: 'staging' } } };
    push('main', {
      'lockkeeper.yaml': JSON.stringify({ version: 1, events: { push: ['staging', 'production'] }, environments }),
    });
    const refusal = await failureOf(as('production', 'apply --env staging'));
    expect(refusal).toMatchObject({
      code: 'STATE_ROLE',
      message: expect.stringContaining('preview role has its ledger'),
    });
    expect(
      (await as('preview', /`lockkeeper (resource forget .*?)`/.exec(refusal ? hintOf(refusal) : '')?.[1] ?? '')).exit,
    ).toBe(0);
    expect(await failureOf(as('production', 'apply --env production'))).toMatchObject({ code: 'PROMOTION_PENDING' });
    expect((await as('production', 'apply --env staging')).exit).toBe(0);
    expect(live()).toEqual(['shared', 'test-staging-main']);
    expect((await runApproved(run, 'apply --env production', { variables: secretsOf('production') })).exit).toBe(0);
  });
});
