import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { fakeVariables } from '../../../functions/cli/backends/local/workers/fake-cloud.ts';
import { parseStateSecret } from '../../../functions/cli/checkout/state-secret.ts';
import type { CommandResult } from '../../../functions/queries/result.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { hintOf } from '../../../shared/advice/sentences.ts';
import { keylessReasons } from '../../../shared/model/run/keyless.ts';
import { failureOf, type Roles, rolesOf, sqlAs } from './roles.ts';
import { type JobOptions, onStateServer, type Runners, startRunners } from './runners.ts';

const { test, server } = onStateServer('terraform');

const screen = { paint: (_tone: string, text: string) => text, colour: false, columns: 200 } as never;
const secrets = { DB_PASSWORD: 'CANARY-secret-variable', API_TOKEN: 'CANARY-command-secret' };
const production = 'apply --env production';
const planProduction = 'plan --env production';

interface Review extends Runners, Roles {
  secret(): string;
  /** Runs a command with only the review role's secret, by default in the job of pull request 1. */
  review(line: string, options?: JobOptions): Promise<CommandResult>;
  release(): Promise<void>;
  /** A root whose state is outside the clones. */
  terraformRoot(name: string, body: string): Record<string, string>;
  /** Every row of the state, as text. */
  dump(): Promise<string>;
}

type Files = (root: Review['terraformRoot']) => Record<string, string>;

const policy = `version: 1
environments:
  production:
    stacks: {}
    commands: {}
    secrets: ['env://*']
    plan_on_pull_request: true
    read_credentials: { CLERK_SECRET_KEY: CLERK_READ_KEY }
    drift: { show: ['terraform_data#triggers_replace'] }
`;

const planOf = (...changes: readonly object[]): string =>
  JSON.stringify({
    version: 1,
    environments: ['preview', 'production'],
    providers: { neon: { project: demo.neonProject } },
    changes: changes.map((line) => ({ environments: ['production'], ...line })),
  });

const stack = (id: string, more: object = {}): object => ({
  id,
  adapter: 'terraform',
  op: 'root',
  path: id,
  when_changed: true,
  ...more,
});
const login = (url: string): object => ({ id: 'login', adapter: 'clerk', op: 'redirect_allow', url });

/** Releases the files to production, and only then creates the review role. */
async function start(files: Files): Promise<Review> {
  const runners = await startRunners(server());
  const states = join(runners.root, 'states');
  mkdirSync(states);
  const terraformRoot: Review['terraformRoot'] = (name, body) => ({
    [`${name}/main.tf`]: `terraform {\n  backend "local" { path = "${join(states, name)}.tfstate" }\n}\n${body}\n`,
  });
  runners.push('main', { 'lockkeeper.yaml': policy, ...files(terraformRoot) });
  const roles = rolesOf(runners);
  await roles.init('', { LOCKKEEPER_STATE_KEY: undefined });
  const secret = (): string => String(roles.reviewVariables()['LOCKKEEPER_STATE']);
  async function release(): Promise<void> {
    const options = { folder: runners.clone(), variables: { ...roles.secretsOf('production'), ...secrets } };
    let result = await runners.run(production, options);
    while (result.report?.status === 'awaiting')
      result = await runners.run(`approve ${result.report.approvalRequest?.digest}`, options);
    expect(result.report?.status, JSON.stringify(result.report?.problem ?? result.report?.lines)).toBe('complete');
  }
  await release();
  expect((await roles.init('--review-role')).document).toMatchObject({ review: { password: 'first' }, warnings: [] });
  return {
    ...runners,
    ...roles,
    secret,
    release,
    terraformRoot,
    review: (line, options) =>
      runners.run(line, {
        on: 'pr-1',
        ...options,
        variables: {
          ...roles.reviewVariables(),
          CLERK_READ_KEY: fakeVariables(runners.sim)['CLERK_SECRET_KEY'],
          ...options?.variables,
        },
      }),
    dump: async () =>
      JSON.stringify(
        await server().sql(
          `SELECT side || pk || sk || json AS row FROM lockkeeper.items
           UNION ALL SELECT side || key || encode(body, 'escape') FROM lockkeeper.objects ORDER BY 1`,
          runners.url,
        ),
      ),
  };
}

const statusesOf = ({ report }: CommandResult): Record<string, string> =>
  Object.fromEntries(
    (report?.lines ?? []).map(({ id, status, notes }) => [
      id,
      notes?.['not planned'] ? 'skipped by when_changed' : status,
    ]),
  );

const urlOf = ({ secret }: Review): string => parseStateSecret(secret(), 'the secret').url;
const printed = (result: CommandResult, notes: readonly string[] = []): string =>
  JSON.stringify([result.text(screen), result.document, result.problem, result.report, notes]);

const net = `resource "terraform_data" "net" { input = "10.0.0.0/16" }
output "cidr" { value = terraform_data.net.output }
output "password" {
  value     = "\${"CANARY"}-sensitive-output"
  sensitive = true
}`;
const app = (size: string, hidden = 'one'): string => `variable "cidr" {}
resource "terraform_data" "app" {
  input            = "${hidden}"
  triggers_replace = "${size} in \${var.cidr}"
}`;
const appLine = stack('app', { variables: { cidr: { from: 'net.cidr' } } });
const netLine = stack('net', { outputs: ['cidr', 'password'] });

describe('in PostgreSQL', () => {
  test('[SEC-7120] the review role writes nothing, and reads no secret, key, fingerprint, ciphertext or saved plan', async () => {
    const self = await start((root) => ({
      ...root('net', `variable "password" {}\n${net}`),
      'release.plan.yaml': planOf(
        { ...netLine, variables: { password: { secret: 'env://DB_PASSWORD' } } },
        {
          id: 'token',
          adapter: 'command',
          op: 'run',
          run: 'echo "token=$TOKEN-output" >> "$LOCKKEEPER_OUTPUT"; echo "CANARY"-printed',
          env: { TOKEN: { secret: 'env://API_TOKEN' } },
          outputs: { token: { sensitive: true } },
        },
        { id: 'db', adapter: 'neon', op: 'branch', name: 'test-db' },
      ),
    }));
    const url = urlOf(self);
    // A later version may add a field anywhere.
    await server().sql(
      String.raw`UPDATE lockkeeper.items SET json = regexp_replace(json, '^\[\{|"(entries":\[|stack":|command":|baseline":|keyless":|seen":|external":|history":\[)\{(?!\})', '\&"later":"CANARY-new-field",', 'g')
       WHERE side = 'production'`,
      self.url,
    );
    const stored = await self.dump();
    for (const kind of ['plans/saved/', 'receipts/', 'words/', 'lk1.', 'CANARY-new-field'])
      expect(stored).toContain(kind);

    const readable = await sqlAs<{ name: string }>(
      url,
      `SELECT nspname || '.' || relname AS name FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
       WHERE nspname LIKE 'lockkeeper%' AND relkind IN ('r', 'v')`,
    );
    expect(readable.length).toBeGreaterThan(4);
    const refused = [
      ...readable.flatMap(({ name }) => [
        `SELECT FROM ${name}`,
        `DELETE FROM ${name}`,
        `INSERT INTO ${name} DEFAULT VALUES`,
        `BEGIN; LOCK ${name}`,
      ]),
      "UPDATE lockkeeper.items SET json = ''",
      'TRUNCATE lockkeeper.objects',
      'CREATE TABLE lockkeeper_review.own ()',
      'CREATE SCHEMA own',
      'ALTER FUNCTION lockkeeper_review.production_items() RESET ALL',
      `SET ROLE ${new URL(self.secretsOf('production').LOCKKEEPER_STATE_URL).username}`,
    ];
    for (const sql of refused) await expect(sqlAs(url, sql), sql).rejects.toThrow(/permission denied|must be owner/);
    const reader = 'SELECT * FROM lockkeeper_review.production_items()';
    await expect(sqlAs(self.secretsOf('preview').LOCKKEEPER_STATE_URL, reader)).rejects.toThrow('permission denied');

    const seen = JSON.stringify(await sqlAs(url, reader));
    for (const shown of ['LEDGER#net', 'LEDGER#token', 'LEDGER#db', '10.0.0.0/16']) expect(seen).toContain(shown);
    expect(seen).not.toMatch(/CANARY|lk1\.|postgres(ql)?:|plans\/saved/);
    const macs = [...stored.matchAll(/mac\\":\\"([0-9a-f]{64})/g)].map(([, mac]) => mac as string);
    expect(macs.length).toBeGreaterThan(2);
    for (const mac of macs) expect(seen).not.toContain(mac);
    expect(parseStateSecret(self.secret(), 'the secret').key).toBe('');

    await server().sql(`UPDATE lockkeeper.items SET json = '[{"sealed": CANARY' WHERE sk = 'LEDGER#net'`, self.url);
    const error = await sqlAs(url, reader).catch((thrown: unknown) => thrown);
    expect(String(error)).toContain('damaged');
    expect(JSON.stringify(error)).not.toContain('CANARY');
  });

  test('state init keeps, renews and repairs the role, doctor checks it, and an earlier backup still restores', async () => {
    const self = await start(() => ({ 'release.plan.yaml': planOf(login('https://a.example.test/')) }));
    const { init, review, secret, push, url } = self;
    push('pr-1', {});
    const [first, name] = [secret(), new URL(urlOf(self)).username];
    expect(statSync(join(self.folder, '.lockkeeper/state-secrets/review.secret')).mode & 0o777).toBe(0o600);
    expect((await init()).document).toMatchObject({ review: { password: 'kept' }, warnings: [] });
    expect(secret()).toBe(first);
    expect((await review('doctor')).exit).toBe(0);

    const backup = join(self.root, 'state.dump');
    execFileSync('pg_dump', ['--format=custom', '--schema=lockkeeper', `--file=${backup}`, url]);
    expect(execFileSync('pg_restore', ['--file=-', backup], { encoding: 'utf8' }).includes('_review')).toBe(false);
    execFileSync('pg_restore', [
      '--clean',
      '--if-exists',
      '--no-owner',
      '--single-transaction',
      `--dbname=${url}`,
      backup,
    ]);
    expect((await review(planProduction)).exit).toBe(0);

    const renewed = await init('--new-password review');
    expect(renewed.document).toMatchObject({ review: { password: 'replaced' }, files: {}, warnings: [] });
    expect(printed(renewed)).not.toContain(new URL(urlOf(self)).password);
    const withFirst = { variables: { LOCKKEEPER_STATE: first } };
    expect(await failureOf(review(planProduction, withFirst))).toMatchObject({ code: 'STATE_DATABASE' });

    await server().sql('DROP SCHEMA lockkeeper_review CASCADE', url);
    const lost = await failureOf(review(planProduction));
    expect(lost && hintOf(lost)).toContain('lockkeeper state init --review-role');
    await init();
    expect((await review(planProduction)).exit).toBe(0);

    await server().sql(`GRANT USAGE ON SCHEMA lockkeeper TO ${name}`, url);
    for (const result of [await review('doctor'), await self.as('production', 'doctor')])
      expect([result.exit, result.text(screen)]).toEqual([
        1,
        expect.stringContaining('the review role can reach more'),
      ]);
    await init();
    expect((await review('doctor')).exit).toBe(0);
  });

  test('[SEC-7121] every command but a plan refuses the review role', async () => {
    const self = await start(() => ({ 'release.plan.yaml': planOf(login('https://a.example.test/')) }));
    const before = await self.dump();
    const folder = self.clone();
    const lines = [
      ...[
        'apply',
        'destroy',
        'drift',
        'status',
        'run receipt',
        'rollback',
        'resource forget --all',
        'state recover --yes',
      ].map((line) => `${line} --env production`),
      'env freeze production --reason why --until 1h',
      'env clean-up',
      'approve 0123456789abcdef',
      'state keys rotate --output next',
      'state copy --from postgres --to local',
      'plan --env preview',
    ];
    for (const line of lines)
      expect(await failureOf(self.review(line, { on: 'main', folder })), line).toMatchObject({ code: 'STATE_ROLE' });
    expect(await self.dump()).toBe(before);
  });
});

describe('a plan with the review role', () => {
  const roots: Files = (root) => ({
    ...root('net', net),
    ...root('app', app('small')),
    ...root('old', 'resource "terraform_data" "old" {}'),
    'release.plan.yaml': planOf(netLine, appLine, stack('old')),
  });

  test('[SEC-7122] plans only the changed root, takes no lock, stores nothing, and prints only listed values', async () => {
    const self = await start(roots);
    const states = (): string[] =>
      readdirSync(join(self.root, 'states')).map((name) => readFileSync(join(self.root, 'states', name), 'utf8'));
    const before = [await self.dump(), states()];
    self.push('pr-1', {
      ...self.terraformRoot('app', app('large', 'UNLISTED')),
      'release.plan.yaml': planOf(netLine, appLine),
    });
    const [folder, notes] = [self.clone({ on: 'pr-1' }), [] as string[]];
    const result = await self.review(planProduction, { folder, notes });
    expect([result.exit, statusesOf(result)]).toEqual([0, { net: 'skipped by when_changed', app: 'update' }]);
    expect(result.report?.lines[0]?.outputs).toEqual({ cidr: '10.0.0.0/16', password: null });
    expect(result.text(screen)).toContain('large in 10.0.0.0/16');
    expect(result.report?.drift).toMatchObject([{ kind: 'orphan', line: 'old' }]);
    expect(printed(result, notes)).not.toMatch(/UNLISTED|CANARY/);
    expect([await self.dump(), states()]).toEqual(before);
    expect(readdirSync(join(folder, '.lockkeeper/review'))).toEqual(['.gitignore']);

    self.push(
      'pr-1',
      self.terraformRoot('app', `${app('large')}\nresource "terraform_data" "bad" { input = tonumber("UNLISTED") }`),
    );
    const failed = await self.review(planProduction, { notes });
    expect([failed.exit, failed.text(screen)]).toEqual([1, expect.stringMatching(/app\/main\.tf:\d+/)]);
    const advice = '`lockkeeper plan --env production` on this branch, in a clone that has the review role’s secret';
    expect(failed.text(screen).replaceAll(/\s+/g, ' ')).toContain(advice);
    expect(printed(failed, notes)).not.toContain('UNLISTED');
  });

  test('hides a sensitive output that the changed root reads from a skipped root’s state', async () => {
    const self = await start(roots);
    const reader = `${app('small')}
      data "terraform_remote_state" "net" {
        backend = "local"
        config  = { path = "${join(self.root, 'states', 'net.tfstate')}" }
      }
      resource "terraform_data" "reader" {
        for_each         = toset(["cidr", "password"])
        triggers_replace = "read \${data.terraform_remote_state.net.outputs[each.key]}"
      }`;
    self.push('pr-1', self.terraformRoot('app', reader));
    const result = await self.review(planProduction);
    expect(statusesOf(result)).toMatchObject({ net: 'skipped by when_changed', app: 'update' });
    expect(result.text(screen)).toContain('read 10.0.0.0/16');
    expect(printed(result)).not.toContain('CANARY');
  });

  test('a laptop plans with a stand-in, and is told of a merge that is not released', async () => {
    const self = await start(roots);
    const released = execFileSync('git', ['-C', self.clone(), 'rev-parse', '--short=7', 'HEAD']).toString().trim();
    self.push('main', {
      'lockkeeper.yaml': `${policy}    read_secrets: { 'env://DB_PASSWORD': 'env://READ_PASSWORD' }\n`,
      ...self.terraformRoot('app', `${app('large')}\nvariable "password" { sensitive = true }`),
      'release.plan.yaml': planOf(netLine, {
        ...appLine,
        variables: { cidr: { from: 'net.cidr' }, password: { secret: 'env://DB_PASSWORD' } },
      }),
    });
    const folder = join(self.root, 'laptop');
    execFileSync('git', ['clone', '--quiet', '--branch=main', `file://${join(self.root, 'shop')}`, folder]);
    execFileSync('git', ['-C', folder, 'remote', 'set-head', 'origin', 'main']);
    execFileSync('git', ['-C', folder, 'switch', '--quiet', '--create', 'readme']);
    const atHome = { CI: undefined, LOCKKEEPER_CTX_BRANCH: undefined, LOCKKEEPER_CTX_PR: undefined };
    const laptop = async (variables: object): Promise<[number, string]> => {
      const result = await self.review(planProduction, { folder, variables: { ...atHome, ...variables } });
      return [result.exit, result.text(screen).replaceAll(/\s+/g, ' ')];
    };

    expect(await laptop({})).toEqual([0, expect.stringContaining('Set DB_PASSWORD or its stand-in READ_PASSWORD')]);
    const [exit, text] = await laptop({ READ_PASSWORD: 'CANARY-stand-in' });
    expect([exit, text]).toEqual([0, expect.stringContaining('large in 10.0.0.0/16')]);
    expect(text).toContain(`The newest commit applied there is ${released}.`);
    expect(text).not.toContain('CANARY');
  });

  test('a laptop reads the tool’s error and the complete diff, and advice without the secret names it', async () => {
    const self = await start(roots);
    self.push('feature', {});
    const folder = join(self.root, 'laptop');
    execFileSync('git', ['clone', '--quiet', '--branch=main', `file://${join(self.root, 'shop')}`, folder]);
    execFileSync('git', ['-C', folder, 'remote', 'set-head', 'origin', 'main']);
    execFileSync('git', ['-C', folder, 'checkout', '--quiet', 'feature']);
    const atHome = { CI: undefined, LOCKKEEPER_CTX_BRANCH: undefined, LOCKKEEPER_CTX_PR: undefined };
    const laptop = (line: string): Promise<CommandResult> => self.review(line, { folder, variables: atHome });
    const edit = (body: string): void =>
      writeFileSync(join(folder, 'app/main.tf'), self.terraformRoot('app', body)['app/main.tf'] as string);

    edit(app('small', 'UNLISTED'));
    const planned = await laptop(planProduction);
    expect(statusesOf(planned)).toEqual({
      net: 'skipped by when_changed',
      app: 'update',
      old: 'skipped by when_changed',
    });
    expect((await laptop(`run output ${planned.report?.run} app`)).text(screen)).toContain('"one" -> "UNLISTED"');

    expect((await laptop(`run receipt ${planned.report?.run}`)).text(screen)).toContain('terraform_data.app');

    edit(`${app('small')}\nresource "terraform_data" "bad" { input = tonumber("UNLISTED") }`);
    const [, advised = ''] = /`lockkeeper (run output [^`]+)`/.exec((await laptop(planProduction)).text(screen)) ?? [];
    expect((await laptop(advised)).text(screen)).toContain('cannot convert "UNLISTED" to number');

    writeFileSync(join(folder, 'lockkeeper.yaml'), readFileSync(join(self.folder, 'lockkeeper.yaml')));
    const none = { LOCKKEEPER_STATE_URL: undefined, LOCKKEEPER_STATE_KEY: undefined };
    for (const given of [none, self.secretsOf('preview')]) {
      const problem = await failureOf(self.run(planProduction, { folder, variables: { ...atHome, ...given } }));
      expect(problem && hintOf(problem)).toMatch(/review\.secret.*lockkeeper state init --review-role/);
      expect(problem && hintOf(problem)).not.toMatch(/Run workflow|--sim/);
    }
  });

  test('a root that an earlier version released is planned in full, until the next release has skipped it', async () => {
    const self = await start(roots);
    await server().sql(`UPDATE lockkeeper.items SET json = replace(json, '"keyless":', '"unknown":')`, self.url);
    self.push('pr-1', {});
    const earlier = await self.review(planProduction);
    expect([statusesOf(earlier), earlier.report?.drift]).toEqual([
      { net: 'unchanged', app: 'unchanged', old: 'unchanged' },
      [],
    ]);
    self.push('main', {});
    await self.release();
    self.push('pr-2', {});
    expect(new Set(Object.values(statusesOf(await self.review(planProduction, { on: 'pr-2' }))))).toEqual(
      new Set(['skipped by when_changed']),
    );

    rmSync(join(self.root, 'states/old.tfstate'));
    self.push('pr-2', self.terraformRoot('old', 'resource "terraform_data" "new" {}'));
    expect(await failureOf(self.review(planProduction, { on: 'pr-2' }))).toMatchObject({ code: 'STATE_CHANGED' });
  });

  test('says what only production’s key can tell, and shows freezes and holds', async () => {
    const command = (id: string): object => ({ id, adapter: 'command', op: 'run', run: `echo ${id}`, env: { A: 'a' } });
    const self = await start(() => ({
      'release.plan.yaml': planOf(login('https://a.example.test/'), command('migrate')),
    }));
    await self.as('production', 'env hold production --reason incident');
    await self.as('production', 'env freeze production --reason holidays --until 1h');
    self.push('pr-1', {
      'release.plan.yaml': planOf(login('https://a.example.test/'), command('migrate'), command('seed')),
    });
    const result = await self.review(planProduction);
    expect([result.exit, statusesOf(result)]).toEqual([0, { login: 'unchanged', migrate: 'pending', seed: 'run' }]);
    expect(result.report?.drift.filter(({ kind }) => kind !== 'unmanaged')).toEqual([]);
    expect(result.text(screen)).toContain(keylessReasons.due);
    expect(result.text(screen)).toMatch(/holidays[\s\S]*incident/);
    expect(result.text(screen)).not.toContain('To plan more before the merge');
  });
});
