/** `state init` and `doctor` with a real PostgreSQL and the real `gh`, before anything is merged. */

import { execFileSync } from 'node:child_process';
import { chownSync, existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { expect, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { openState } from '../../../functions/cli/backends/local/postgres/open.ts';
import { parseStateSecret } from '../../../functions/cli/checkout/state-secret.ts';
import { githubPath } from '../../../functions/cli/ci/workflow-names.ts';
import { parseCommandLine } from '../../../functions/cli/command-line.ts';
import type { CommandName } from '../../../functions/cli/command-table.ts';
import type { SpelledFinding } from '../../../functions/cli/doctor/report.ts';
import { execute } from '../../../functions/cli/execute.ts';
import { withChecksum } from '../../../functions/cli/init/ci/checksum.ts';
import type { Context } from '../../../functions/cli/model/context.ts';
import type { Invocation } from '../../../functions/cli/model/input.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { pinnedGh, startGithubSettings } from '../../support/github-settings.ts';
import { issueCertificates } from '../../support/network/certificates.ts';
import { failureOf, rolesOf, sqlAs } from './roles.ts';
import { onStateServer, planFile, planOf, startRunners } from './runners.ts';

const { test, server } = onStateServer(pinnedGh);

const [preview, planning, production] = [
  'lockkeeper-preview',
  'lockkeeper-production-plan',
  'lockkeeper-production',
] as const;
const soak = 'lockkeeper-production-soak';
const setUp = 'state init --github --secret-from preview/NEON_API_KEY=ONE --secret-from production/NEON_API_KEY=TWO';
const selected = { deployment_branch_policy: { protected_branches: false, custom_branch_policies: true } };
const main = { name: 'main', type: 'branch' };
const only = (secret: string | undefined) => ({
  LOCKKEEPER_STATE: secret,
  LOCKKEEPER_STATE_URL: '',
  LOCKKEEPER_STATE_KEY: '',
});

async function start() {
  const [github, url] = await Promise.all([startGithubSettings(), server().createDatabase()]);
  const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-setup-'));
  onTestFinished(() => {
    github.close();
    rmSync(cwd, { recursive: true });
  });
  const script = `git init -qb main; git config protocol.allow never; git remote add origin git@github.com:acme/shop.git
    git -c user.name=a -c user.email=a@example.test commit -qm first --allow-empty; git update-ref refs/remotes/origin/main HEAD`;
  execFileSync('sh', ['-ec', script], { cwd });
  writeFileSync(join(cwd, planFile), planOf());
  const tokens = { ONE: 'canary-preview', TWO: 'canary-production', NEON_API_KEY: 'canary-personal' };
  const printed: string[] = [];
  async function run(line: string, variables: object = {}) {
    const { invocation } = parseCommandLine(line.split(' '), 'test') as { invocation: Invocation };
    const result = await execute(invocation.command as CommandName, invocation as never, {
      cwd,
      environment: {
        ...github.ghVariables,
        ...tokens,
        LOCKKEEPER_STATE_URL: url,
        ...variables,
      },
      reporter: { note: (text) => void printed.push(text), progress: { show() {}, clear() {} } },
      ...{ redactor: createRedactor(), signal: new AbortController().signal, log() {}, version: 'test' },
    });
    printed.push(JSON.stringify(result), result.text({ paint: (_tone, text) => text, colour: false, width: 100 }));
    return result;
  }
  await run('init --ci github --ci-source acme/lockkeeper@v1');
  const folder = join(cwd, '.lockkeeper/state-secrets');
  const saved = (role: string): string => readFileSync(join(folder, `${role}.secret`), 'utf8').trim();
  const secretsAt = (name: string): Record<string, string> => github.environments[name]?.secrets ?? {};
  function storeOldSecrets(): void {
    for (const name of [preview, planning, production]) {
      const rules = name === preview ? {} : { ...selected, reviewers: [{ type: 'User', id: 7 }] };
      github.environments[name] = {
        rules,
        branches: [main],
        secrets: { LOCKKEEPER_STATE: 'old', NEON_API_KEY: 'old' },
      };
    }
  }
  return { github, url, cwd, folder, run, printed, saved, secretsAt, storeOldSecrets };
}

test('[SEC-810] sets up GitHub although answers are lost, prints no secret, and then has nothing to do', async () => {
  const { github, run, printed, saved, secretsAt, folder } = await start();
  expect((await run('doctor', only(undefined))).exit).toBe(1);
  const writes = [planning, production].flatMap((name) => [
    `PUT environments/${name}`,
    `POST environments/${name}/deployment-branch-policies`,
    `PUT environments/${name}/secrets/LOCKKEEPER_STATE`,
  ]);
  const lost = new Set(writes);
  github.fault = (write) => (lost.delete(write) ? 'lost' : undefined);
  for (const exit of [...Array.from(lost, () => 1), 0]) expect((await run(setUp)).exit).toBe(exit);
  const limited = {
    branches: [main],
    secrets: { LOCKKEEPER_STATE: saved('production'), NEON_API_KEY: 'canary-production' },
  };
  expect(github.environments).toEqual({
    [preview]: {
      rules: {},
      branches: [],
      secrets: { LOCKKEEPER_STATE: saved('preview'), NEON_API_KEY: 'canary-preview' },
    },
    [planning]: { rules: selected, ...limited },
    [production]: { rules: { ...selected, reviewers: [{ type: 'User', id: 7 }] }, ...limited },
  });
  expect(statSync(join(folder, 'production.secret')).mode & 0o777).toBe(0o600);
  github.writes.length = 0;
  expect((await run(setUp)).exit).toBe(0);
  expect((await run('doctor', only(secretsAt(production)['LOCKKEEPER_STATE']))).exit).toBe(0);
  expect(github.writes).toEqual([]);
  expect(printed.join()).toContain('Limit the preview’s NEON_API_KEY');
  expect([...printed, ...Object.values(github.environmentVariables)].join()).not.toMatch(
    new RegExp(`canary|lks1_|Lk1-|${parseStateSecret(saved('preview'), '').key}`),
  );
});

test('[SEC-811] uploads nothing of production until GitHub reports the branch limit', async () => {
  const { github, run, secretsAt } = await start();
  github.plan = 'free';
  expect((await run(setUp)).problem?.hint).toContain('Pro or Team');
  github.plan = 'team';
  github.fault = (write) => (write === `PUT environments/${planning}` ? 'ignored' : undefined);
  const branches = [main, { name: 'main', type: 'tag' }];
  github.environments[production] = { rules: selected, branches: [...branches], secrets: {} };
  expect(JSON.stringify(await run(setUp))).toMatch(/"exit":1.*admits every branch.*admits the tag main/);
  expect([planning, production].map(secretsAt)).toEqual([{}, {}]);
  expect(github.environments[production].branches).toEqual(branches);
  expect(github.variables).toEqual({ LOCKKEEPER_APPROVE_BY_HAND: 'true' });
});

test('keeps existing rules and secrets, and the form of the state’s secrets', async () => {
  const { github, run, secretsAt, saved, folder } = await start();
  const rules = {
    wait_timer: 5,
    prevent_self_review: true,
    can_admins_bypass: false,
    reviewers: [{ type: 'Team', id: 3 }],
  };
  const secrets = { LOCKKEEPER_STATE_URL: 'old', LOCKKEEPER_STATE_KEY: 'old', NEON_API_KEY: 'old', OTHER: 'old' };
  github.environments[production] = { rules, branches: [], secrets: { ...secrets } };
  expect(JSON.stringify(await run(setUp))).toMatch(/"exit":1.*init --github --replace.*kept a secret from before/);
  expect(github.environments[production]).toEqual({ rules: { ...rules, ...selected }, branches: [main], secrets });
  expect((await run('state init --github --replace')).exit).toBe(0);
  const { url, key } = parseStateSecret(saved('production'), '');
  expect(secretsAt(production)).toEqual({ ...secrets, LOCKKEEPER_STATE_URL: url, LOCKKEEPER_STATE_KEY: key });
  const before = { ...secretsAt(production) };
  rmSync(folder, { recursive: true });
  expect(JSON.stringify(await run(`${setUp} --replace`))).toMatch(/"exit":0.*kept the state’s secret/);
  expect(secretsAt(production)).toEqual({ ...before, NEON_API_KEY: 'canary-production' });
});

test('a later run fails while GitHub has the secret of an earlier password or database', async () => {
  const { github, run, folder, storeOldSecrets } = await start();
  await run('state init');
  storeOldSecrets();
  github.updatedAt[`${preview}/secrets/LOCKKEEPER_STATE`] = Date.now() - 1000;
  await run('state init --new-password preview');
  const outdated = /"exit":1.*--github --replace.*lockkeeper-preview kept a secret/;
  const result = JSON.stringify(await run('state init --github'));
  expect(result).toMatch(outdated);
  expect(result).not.toContain(`${production} kept`);

  rmSync(folder, { recursive: true });
  const other = { LOCKKEEPER_STATE_URL: await server().createDatabase() };
  await run('state init', other);
  expect(JSON.stringify(await run('state init --github', other))).toMatch(outdated);
  expect(github.writes).toEqual([]);
});

test('a key that was rotated and used, but not uploaded, fails state init and doctor', async () => {
  const { github, run, saved, secretsAt, cwd, storeOldSecrets } = await start();
  storeOldSecrets();
  await run('state init --github --replace');
  await run('keys rotate --output next', only(saved('preview')));
  const next = readFileSync(join(cwd, 'next'), 'utf8').trim();
  const context = { environment: only(next), redactor: createRedactor() } as unknown as Context;
  await (await openState(parseStateSecret(next, '').url, 'write', context)).close();

  const outdated = /"exit":1.*lockkeeper-preview does not hold the current key/;
  expect(JSON.stringify(await run('state init --github'))).toMatch(outdated);
  expect(JSON.stringify(await run('doctor', only(next)))).toMatch(outdated);
  expect((await run('state init --github --replace', { LOCKKEEPER_STATE: next })).exit).toBe(0);
  expect(secretsAt(preview)['LOCKKEEPER_STATE']).toBe(next);
  github.updatedAt[`${preview}/secrets/LOCKKEEPER_STATE`] = Date.now() + 5000;
  expect(JSON.stringify(await run('state init --github'))).toMatch(/"exit":0.*lockkeeper-preview has no checksum/);
  expect(JSON.stringify(await run('doctor', only(next)))).toMatch(/lockkeeper-preview has no checksum/);
});

test('a new password needs the role’s key, resets its settings and replaces only its secret', async () => {
  const { github, run, saved, secretsAt, folder, storeOldSecrets } = await start();
  expect(await failureOf(run(`${setUp} --secret-from preview/TYPO=ONE`))).toMatchObject({ code: 'USAGE' });
  expect(existsSync(folder)).toBe(false);
  await run('state init');
  storeOldSecrets();
  const [before, other] = [saved('preview'), saved('production')];
  rmSync(folder, { recursive: true });
  const renew = 'state init --github --new-password preview';
  expect((await failureOf(run(renew, { LOCKKEEPER_STATE: other })))?.message).toContain('was not changed');
  const old = parseStateSecret(before, '');
  const places = ['', `IN DATABASE ${new URL(old.url).pathname.slice(1)}`];
  await sqlAs(
    old.url,
    places.map((place) => `ALTER ROLE CURRENT_USER ${place} SET default_transaction_read_only = on`).join(';'),
  );
  expect(JSON.stringify(await run('doctor', only(before)))).toContain('is read-only');
  expect((await run(renew, { LOCKKEEPER_STATE: before })).exit).toBe(0);
  expect(github.writes).toEqual([
    `PUT environments/${preview}/secrets/LOCKKEEPER_STATE`,
    `POST environments/${preview}/variables`,
  ]);
  const { url, key } = parseStateSecret(String(secretsAt(preview)['LOCKKEEPER_STATE']), '');
  expect(key).toBe(old.key);
  expect(await sqlAs(url, 'SHOW transaction_read_only')).toEqual([{ transaction_read_only: 'off' }]);
});

test('doctor finds lost grants, and its advice restores them', async () => {
  const { url, run, saved } = await start();
  await run('state init');
  const role = new URL(parseStateSecret(saved('preview'), '').url).username;
  const findings = async () => JSON.stringify(await run('doctor', only(saved('preview'))));
  for (const damage of [
    `REVOKE SELECT ON lockkeeper.production_ownership FROM ${role}`,
    `REVOKE DELETE ON lockkeeper.objects FROM ${role}`,
    'DROP POLICY preview_rows ON lockkeeper.items',
    `REVOKE USAGE ON SCHEMA lockkeeper FROM ${role}`,
  ]) {
    await sqlAs(url, damage);
    expect(await findings()).toContain('lost its grants');
    await run('state init');
  }
  expect(await findings()).toMatch(/holds the state.*notChecked":."the production role/);
  expect(await sqlAs(url, "SELECT pk FROM lockkeeper.items WHERE starts_with(pk, 'PROBE')")).toEqual([]);
  expect(JSON.stringify(await run('doctor --env production', only(saved('preview'))))).toContain(
    '"state roles","ok":false',
  );
  await sqlAs(url, 'CREATE POLICY locked ON lockkeeper.items AS RESTRICTIVE FOR UPDATE USING (false)');
  expect(JSON.stringify(await run('state init'))).toMatch(/"exit":1.*preview role cannot write/);
});

test('doctor finds what keeps GitHub from running the jobs', async () => {
  const { github, run, cwd, printed, storeOldSecrets } = await start();
  storeOldSecrets();
  writeFileSync(join(cwd, planFile), planOf('app'));
  github.documents['actions/organization-secrets'] = undefined;
  expect((await run('doctor', only(undefined))).exit).toBe(0);
  expect(printed.at(-1)).toMatch(/organization’s secrets were not.*not on main yet.*needs CLERK.*No check failed/s);
  github.documents['actions/permissions'] = { enabled: false };
  github.documents['actions/workflows/lockkeeper.yml'] = { state: 'disabled_inactivity' };
  Object.assign(github.environments[preview] ?? {}, { rules: selected });
  await run('doctor', only(undefined));
  expect(printed.at(-1)).toMatch(/refuses pull requests.*turned off.*starts no job.*\n3 of \d+ checks failed/s);
});

test('doctor fails a tag where GitHub runs only actions that are pinned to a commit', async () => {
  const { github, run, printed, storeOldSecrets } = await start();
  storeOldSecrets();
  github.documents['actions/permissions'] = { enabled: true, allowed_actions: 'all', sha_pinning_required: true };
  expect((await run('doctor', only(undefined))).exit).toBe(1);
  expect(printed.at(-1)?.replace(/\s+/g, ' ')).toMatch(/full commit may run.* uses acme\/lockkeeper@v1(?!, )/);
});

test('doctor passes only a workflow that is current and merged', async () => {
  const { github, run, cwd, printed, storeOldSecrets } = await start();
  storeOldSecrets();
  const path = '.github/workflows/lockkeeper.yml';
  const text = readFileSync(join(cwd, path), 'utf8');
  github.documents[`contents/${path}`] = { content: Buffer.from(text).toString('base64') };
  async function doctor(workflow: string) {
    writeFileSync(join(cwd, path), workflow);
    await run('doctor', only(undefined));
    return printed.at(-1);
  }
  expect(await doctor(text.replaceAll('\n', '\r\n'))).toMatch(/is on main\nok +workflow file +up to date/);
  expect(await doctor(text.replace('  push:\n', '$&    paths: [src]\n'))).toMatch(/another version.*file +edited/s);
  expect(await doctor(text.replaceAll('acme/lockkeeper@v1', 'OWNER/lockkeeper@COMMIT'))).toMatch(
    /missing +workflow file/,
  );
  writeFileSync(join(cwd, planFile), planOf('app'));
  Object.assign(github.environments[production]?.rules ?? {}, { prevent_self_review: true });
  expect(await doctor(text)).toMatch(/only reviewer.*file +out of date/s);
});

test('a restored copy does not get the secrets of its original', async () => {
  const { url, run, saved, secretsAt } = await start();
  await run('state init');
  const copy = new URL(await server().createDatabase(`TEMPLATE ${new URL(url).pathname.slice(1)}`));
  const there = { LOCKKEEPER_STATE_URL: copy.href };
  expect((await run('state init', there)).exit).toBe(1);
  expect(JSON.stringify(await run(setUp, there))).toContain('does not open the state in');
  expect(secretsAt(preview)['LOCKKEEPER_STATE']).toBeUndefined();
  await run('state init --new-password preview', there);
  expect(parseStateSecret(saved('preview'), '').url).toContain(copy.pathname);
});

test('the secret carries the server’s authority out of a large bundle, through a rotation and a copy', async () => {
  const runners = await startRunners(server());
  runners.push('main', { [planFile]: planOf() });
  runners.push('pr-1', {});
  const { init, folder } = rolesOf(runners);
  const { root, cert, key } = issueCertificates('localhost');
  const { uid, gid } = statSync(server().folder);
  for (const [name, pem] of Object.entries({ 'server.crt': cert, 'server.key': key })) {
    writeFileSync(join(server().folder, name), pem, { mode: 0o600 });
    chownSync(join(server().folder, name), uid, gid);
  }
  await server().sql('ALTER SYSTEM SET ssl = on');
  await server().stop();
  await server().start();
  const bundle = join(folder, 'bundle.pem');
  writeFileSync(bundle, [...rootCertificates, root].join('\n'));
  await init('', { LOCKKEEPER_STATE_URL: `${runners.url}?sslmode=verify-ca&sslrootcert=${bundle}` });
  rmSync(bundle);
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8').trim();
  const first = read('.lockkeeper/state-secrets/preview.secret');
  expect(first).toMatch(/^[\w-]{8,8000}$/);
  const as = (secret: string, line: string) => runners.run(line, { on: 'pr-1', variables: only(secret) });
  expect((await as(first, 'apply')).exit).toBe(0);
  await as(first, `keys rotate --output ${join(folder, 'next')}`);
  expect((await as(read('next'), 'apply')).exit).toBe(0);
  expect(await failureOf(as(first, 'plan'))).toMatchObject({ code: 'KEY_CHANGED' });
  // The files now hold an outdated key, which must not be uploaded.
  expect((await init()).document['secretFiles']).toEqual({ production: expect.any(String) });

  await init('--output new', { LOCKKEEPER_STATE_URL: await server().createDatabase() });
  const variables = {
    ...only(read('.lockkeeper/state-secrets/production.secret')),
    LOCKKEEPER_STATE_PREVIEW: read('next'),
    LOCKKEEPER_STATE_NEW: read('new/production.secret'),
    LOCKKEEPER_STATE_NEW_PREVIEW: read('new/preview.secret'),
  };
  const copied = await runners.run('state copy --from postgres --to postgres:new', { folder, variables });
  const [file = ''] = /\.lockkeeper\/preview-key-\w+\.txt/.exec(JSON.stringify(copied.document)) ?? [];
  expect((await as(read(file), 'show')).document['managed']).toHaveLength(1);
});

test('gives a fork no secret unless it is named', async () => {
  const { github, run, folder } = await start();
  const parent = { full_name: 'team/shop' };
  github.documents['/repos/acme/shop'] = { full_name: 'acme/shop', default_branch: 'main', parent };
  await expect(run(setUp)).rejects.toThrow('a fork of github.com/team/shop');
  expect(github.writes).toEqual([]);
  expect(existsSync(folder)).toBe(false);

  // The first write is enough.
  github.fault = () => 'lost';
  await run(setUp.replace('--github', '--github github.com/acme/shop'));
  expect(github.writes).toEqual([`PUT environments/${preview}`]);
});

async function startWithSoak() {
  const started = await start();
  const after = { environment: 'staging', soak: '2h' };
  const environments = { staging: { protected: true }, production: { after } };
  const plan = { ...JSON.parse(planOf()), environments: ['preview', 'staging', 'production'] };
  writeFileSync(join(started.cwd, planFile), JSON.stringify(plan));
  writeFileSync(join(started.cwd, 'lockkeeper.yaml'), JSON.stringify({ version: 1, environments }));
  const init = () => started.run('init --ci github');
  await init();
  async function timerNotes(): Promise<string[]> {
    const { exit, document } = await started.run('doctor', only(undefined));
    expect(exit).toBe(0);
    const checks = document['checks'] as SpelledFinding[];
    return checks.flatMap(({ check, says, remedy }) =>
      check === 'GitHub wait timers' && remedy ? [`${says}. ${remedy}`] : [],
    );
  }
  const setUpAll = async () => (await started.run(`${setUp} --secret-from staging/NEON_API_KEY=TWO`)).exit;
  const rulesOf = (name: string) => started.github.environments[name]?.rules ?? {};
  return { ...started, init, timerNotes, setUpAll, rulesOf };
}

test('gives the soak’s environment its timer although the answer is lost, and keeps a shorter one', async () => {
  const { github, setUpAll, timerNotes, rulesOf } = await startWithSoak();
  github.fault = (write) => (write === `PUT environments/${soak}` ? 'lost' : undefined);
  expect([await setUpAll(), await setUpAll()]).toEqual([1, 0]);
  expect(github.environments[soak]).toEqual({ rules: { wait_timer: 120 }, branches: [], secrets: {} });
  expect(await timerNotes()).toEqual([]);

  rulesOf(soak).wait_timer = 30;
  github.writes.length = 0;
  expect([await setUpAll(), github.writes]).toEqual([0, []]);
  expect(await timerNotes()).toEqual([expect.stringMatching(/waits only 30 minutes.*a timer of 120 minutes/)]);
});

test('sets up a soak on a GitHub plan without timers, and does not try again', async () => {
  const { github, setUpAll, timerNotes } = await startWithSoak();
  github.plan = 'team';
  expect(await setUpAll()).toBe(0);
  github.writes.length = 0;
  expect([await setUpAll(), github.writes, await timerNotes()]).toEqual([0, [], []]);
});

test('notes a timer that delays rollbacks until it has moved, and adds no second one', async () => {
  const { github, cwd, init, setUpAll, timerNotes, rulesOf } = await startWithSoak();
  const path = join(cwd, githubPath);
  const earlier = parse(readFileSync(path, 'utf8'));
  delete earlier.jobs['soak-production'];
  earlier.jobs['plan-production'].needs.pop();
  writeFileSync(path, withChecksum(`# Generated\n${stringify(earlier)}`));
  await setUpAll();
  rulesOf(planning).wait_timer = 120;
  const says = `${planning} delays rollbacks and commands by 120 minutes (rollback-production, run-production).`;
  const move = `Under Settings > Environments, turn off the timer of ${planning}, and give ${soak} one of 120 minutes.`;
  expect(await timerNotes()).toEqual([
    `${says} Run \`lockkeeper init --ci github\` and merge its job for the soak. ${move}`,
  ]);

  await init();
  expect([await setUpAll(), github.environments[soak], await timerNotes()]).toEqual([
    0,
    undefined,
    [`${says} ${move}`],
  ]);

  delete rulesOf(planning).wait_timer;
  expect(await timerNotes()).toEqual([expect.stringContaining(`${soak} has no timer`)]);
  expect([await setUpAll(), rulesOf(soak), await timerNotes()]).toEqual([0, { wait_timer: 120 }, []]);
});

test('an opt-in adds an open environment with the review role and its own token, which doctor checks', async () => {
  const { github, cwd, folder, run, printed, saved, secretsAt } = await start();
  const review = 'lockkeeper-production-review';
  await run(setUp);
  rmSync(folder, { recursive: true });
  const settings = 'plan_on_pull_request: ci, read_credentials: { NEON_API_KEY: NEON_READER }';
  const policy = join(cwd, 'lockkeeper.yaml');
  writeFileSync(policy, `${readFileSync(policy, 'utf8')}environments: { production: { ${settings} } }\n`);
  const doctor = async (secret?: string): Promise<string> => JSON.stringify(await run('doctor', only(secret)));
  expect(await doctor()).toContain('the workflow has no job for production-review');
  await run('init --ci github');
  expect(await doctor()).toContain(`${review} does not exist`);

  await expect(run('state init --github --secret-from production/NEON_READER=ONE')).rejects.toThrow('does not read');
  const optIn = await run('state init --github --secret-from production-review/NEON_READER=ONE');

  expect(optIn.exit).toBe(0);
  const first = saved('review');
  expect(github.environments[review]).toEqual({
    rules: {},
    branches: [],
    secrets: { LOCKKEEPER_STATE: first, NEON_READER: 'canary-preview' },
  });
  expect(await doctor(first)).toMatch(/^\{"exit":0/);

  await run('state init --new-password review');
  expect(await doctor(saved('review'))).toContain(`LOCKKEEPER_STATE in ${review} does not hold the current password`);
  rmSync(folder, { recursive: true });
  Object.assign(github.environments[review] ?? {}, { secrets: { NEON_READER: 'kept' } });
  expect(JSON.stringify(await run('state init --github'))).toContain('--new-password review');
  expect((await run('state init --github --new-password review')).exit).toBe(0);
  expect(secretsAt(review)).toEqual({ LOCKKEEPER_STATE: saved('review'), NEON_READER: 'kept' });

  Object.assign(github.environments[review] ?? {}, { rules: selected, branches: [main] });
  expect(await doctor()).toContain(`${review} refuses pull requests`);
  expect(printed.join()).not.toMatch(/canary|lks1_|Lk1-/);
});
