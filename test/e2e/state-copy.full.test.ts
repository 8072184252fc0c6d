/** `lockkeeper state copy` between a folder, PostgreSQL and the emulated installation, with real Terraform. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { keysIn, parseStateKey } from '../../functions/cli/backends/state-key.ts';
import { parseCommandLine } from '../../functions/cli/command-line.ts';
import type { CommandName } from '../../functions/cli/command-table.ts';
import { execute } from '../../functions/cli/execute.ts';
import type { Invocation } from '../../functions/cli/model/input.ts';
import { openTeam, type Team } from '../../functions/cli/state-copy/team.fixture.ts';
import { canaries } from '../../functions/demo/harness/harness.ts';
import { everyItem } from '../../functions/demo/harness/stored.ts';
import { callsOf } from '../../infra/local/iam/call.ts';
import { judge, missingStatement } from '../../infra/local/iam/evaluate.ts';
import { demo } from '../../infra/simulator/seed.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { grantsUnder } from '../contract/iam/guide-policy.ts';
import { openRecorder, type Recorder } from '../contract/iam/recorder.ts';
import { signedIn } from '../contract/signed-in.ts';
import { isInstalled } from '../support/installed-tools.ts';
import { ownerPassword, type StateServer, startStateServer } from '../support/postgres/state-server.ts';
import {
  callback,
  closeAndRun,
  db,
  deliverPull,
  linesOf,
  openAndRun,
  openPull,
  planOf,
  pushAndRun,
  untilLeaseReleased,
} from './harness/actions.ts';
import { serveStack } from './harness/cloudformation.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';

const stateKey = 'canary-state-key-of-forty-characters-0001';
const policy = JSON.stringify({ version: 1, environments: { preview: { stacks: {}, commands: {} } } });
const plan = planOf(
  db('moving'),
  `  - { id: env, adapter: vercel, op: env, branch: moving,
      values: { DATABASE_URL: { from: db.connection_string }, STRIPE_KEY: { secret: env://STRIPE_KEY } } }\n`,
  `  - { id: adopted, adapter: vercel, op: env, branch: moving, values: { BANNER: ours } }\n`,
  `  - { id: net, adapter: terraform, op: root, path: infra, variables: { token: { secret: env://STRIPE_KEY } } }\n`,
  `  - { id: migrate, adapter: command, op: run, run: 'true', destroy: 'true',
      env: { DATABASE_URL: { from: db.connection_string } } }\n`,
);
const unchanged = Object.fromEntries(['db', 'env', 'adopted', 'net', 'migrate'].map((id) => [id, 'unchanged']));
const rootOf = (state: string): string => `terraform {
  backend "local" { path = "${state}" }
}
variable "token" { sensitive = true }
resource "terraform_data" "net" { input = var.token }
`;

async function administratorOf(harness: EmulatorHarness, recorder?: Recorder): Promise<Record<string, string>> {
  const variables = {
    ...(await signedIn(harness, 'robin')),
    ...recorder?.variablesOf('administrator'),
    AWS_ENDPOINT_URL: await serveStack(harness.emulator),
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  // The clients of CloudFormation and Secrets Manager take their endpoints from the process.
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  return variables;
}

/** The calls that the documented policies deny, and the copy's rights that no call used. */
function policyGaps({ emulator }: EmulatorHarness, recorder: Recorder): string[] {
  const under = (page: string, heading: string) => grantsUnder(page, heading, 'administrator', emulator.outputs);
  const own = under('state.md', 'Rights in AWS');
  const grants = [...under('installation.md', 'Look'), ...under('installation.md', 'Run'), ...own];
  const calls = recorder.requests().flatMap((request) => callsOf(request));
  const used = new Set(calls.flatMap((call) => judge(grants, call).by));
  return [
    ...new Set(calls.filter((call) => !judge(grants, call).allowed).map(missingStatement)),
    ...own.filter((grant) => !used.has(grant)).map(({ action, resource }) => `unused: ${action} ${resource}`),
  ];
}

/** The copied runs have the same commit, but no webhook started them. */
const isReleased = ({ request, phase }: Run): boolean => request.triggeredBy !== undefined && phase === 'done';

async function statusesOf(harness: EmulatorHarness, run: Run): Promise<Record<string, string | undefined>> {
  const lines = (await linesOf(harness, run)).filter(({ spec }) => !spec.id.startsWith('redeploy:'));
  return Object.fromEntries(lines.map(({ spec, result }) => [spec.id, result?.problem?.message ?? result?.status]));
}

/** Reads and deletes the key file that a copy to PostgreSQL wrote. */
function takeKey({ folder }: Team, name = 'state'): string {
  const [file = ''] = readdirSync(join(folder, '.lockkeeper')).filter((one) => one.startsWith(`${name}-key-`));
  const key = readFileSync(join(folder, '.lockkeeper', file), 'utf8').trim();
  rmSync(join(folder, '.lockkeeper', file));
  return key;
}

describe.runIf(isInstalled('postgres') && isInstalled('terraform'))('state copy', () => {
  let server: StateServer;
  let harness: EmulatorHarness;
  const scratch = mkdtempSync(join(tmpdir(), 'lockkeeper-moving-'));
  const path = process.env['PATH'] ?? '';
  beforeAll(async () => {
    server = await startStateServer();
    harness = await openEmulatorHarness({ toolPath: path });
  });
  afterAll(async () => {
    await harness?.stop();
    await server?.close();
    rmSync(scratch, { recursive: true });
  });

  it('leaves every line unchanged from a folder through PostgreSQL to an installation and back [SEC-422]', async () => {
    const { sim } = harness;
    const { neon, vercel, clerk } = sim.urls;
    const providers = { NEON_API_URL: neon, VERCEL_API_URL: vercel, CLERK_API_URL: clerk };
    const recorder = await openRecorder(['administrator']);
    onTestFinished(recorder.stop);
    recorder.sendTo({ ...harness.emulator.environment, AWS_ENDPOINT_URL_EXECUTE_API: harness.emulator.httpUrl });
    const aws = await administratorOf(harness, recorder);
    const team = openTeam(
      { 'lockkeeper.yaml': policy, 'README.md': '# Storefront\n' },
      { PATH: path, HOME: scratch, ...canaries, ...providers, ...aws },
    );
    onTestFinished(team.remove);
    sim.control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': policy } });
    const files = { 'release.plan.yaml': plan, 'infra/main.tf': rootOf(join(scratch, 'net.tfstate')) };
    team.git('checkout', '--quiet', '-b', 'moving');
    const sha = team.commit(files);
    sim.control.edit('github.push', { branch: 'moving', files, sha });
    const { number } = sim.control.edit('github.open', { branch: 'moving' });
    const pull = { number, branch: 'moving', sha };
    const pr = `--pr ${number}`;
    sim.control.edit('vercel.add', { key: 'BANNER', branch: 'moving', value: 'theirs' });
    expect((await team.run(`adopt adopted ${pr}`)).report?.status).toBe('complete');
    const chain = async (flags: string, more = {}) =>
      (await team.run(`receipt ${pr} ${flags}`, more)).document['chain'];

    const url = await server.createDatabase();
    const first = await team.run('state copy --from local --to postgres', {
      LOCKKEEPER_STATE_URL: url,
      LOCKKEEPER_STATE_KEY: stateKey,
    });
    const postgres = { LOCKKEEPER_STATE_URL: url, LOCKKEEPER_STATE_KEY: takeKey(team) };
    expect(await team.apply(pr, postgres)).toEqual(unchanged);
    expect(await chain('', postgres)).toEqual({ links: 2, holds: true });

    const dryRun = async () =>
      (await team.run('state copy --from postgres --to installation:Lockkeeper --dry-run', postgres)).document;
    expect(await dryRun()).toMatchObject({ status: 'dry-run' });
    expect(team.notes.at(-1)).toContain('has had no event of acme/storefront');
    // The installation has state of its own by now.
    const neighbour = await openAndRun(harness, 'neighbour', planOf(callback('neighbour')));
    expect(await dryRun()).toMatchObject({ status: 'dry-run', to: { repository: String(demo.repositoryId) } });
    const actions = recorder.requests().flatMap((request) => callsOf(request).map(({ action }) => action));
    expect(actions.filter((action) => !/:(Get|List|Query)/.test(action))).toEqual([]);
    const second = await team.run('state copy --from postgres --to stack:Lockkeeper', postgres);
    expect(second.document).toMatchObject({ status: 'moved', to: { repository: String(demo.repositoryId) } });
    expect(await team.refusal(`apply ${pr}`, postgres)).toMatch(/^STATE_MOVED .* to installation Lockkeeper/);
    await deliverPull(harness, pull, 'reopened');
    const run = await untilLeaseReleased(harness, pull, await harness.runOf(sha, isReleased));
    expect(await statusesOf(harness, run)).toEqual(unchanged);
    expect(await chain('--installation Lockkeeper')).toEqual({ links: 3, holds: true });
    const again = await pushAndRun(harness, neighbour.pull, planOf(callback('neighbour')), { 'notes.md': 'more' });
    expect(again.run.outcome).toBe('complete');

    const third = await team.run('state copy --from stack:Lockkeeper --to postgres', postgres);
    const back = { ...postgres, LOCKKEEPER_STATE_KEY: takeKey(team) };
    // The newest receipt names the stack by the installation's id for the repository.
    await server.sql("DELETE FROM lockkeeper.items WHERE sk = 'LEDGER#net'", url);
    expect((await team.run(`recover --yes ${pr}`, back)).report?.status).toBe('complete');
    expect(await team.apply(pr, back)).toEqual(unchanged);
    const refused = await pushAndRun(harness, again.pull, planOf(callback('elsewhere')));
    expect(refused.run.progress.problem).toMatchObject({ code: 'STATE_MOVED', message: /PostgreSQL at 127/ });

    const keys = keysIn(parseStateKey(back.LOCKKEEPER_STATE_KEY));
    const rows = await server.sql(
      "SELECT json AS text FROM lockkeeper.items UNION ALL SELECT encode(body, 'escape') FROM lockkeeper.objects",
      url,
    );
    const visible = JSON.stringify([rows, await everyItem(harness), first, second, third, team.notes]);
    expect([...keys, ownerPassword, canaries.STRIPE_KEY].filter((secret) => visible.includes(secret))).toEqual([]);

    await team.run('state copy --from postgres --to stack:Lockkeeper', back);
    expect((await closeAndRun(harness, pull)).outcome).toBe('complete');
    expect(await chain('--installation Lockkeeper')).toEqual({ links: 6, holds: true });
    const live = sim.state();
    const variables = live.vercel.projects[0]?.variables.filter(({ gitBranch }) => gitBranch === 'moving');
    expect(variables).toMatchObject([{ key: 'BANNER', value: 'theirs' }]);
    expect(live.neon.projects[0]?.branches.map(({ name }) => name)).not.toContain('moving');
    expect(JSON.parse(readFileSync(join(scratch, 'net.tfstate'), 'utf8')).resources).toEqual([]);
    const claims = (await everyItem(harness)).filter(({ pk }) => pk.startsWith('CLAIM#'));
    expect(claims.map(({ line }) => line)).toEqual(['callback']);
    expect(policyGaps(harness, recorder)).toEqual([]);
  }, 240_000);

  it('names the database, and never calls a folder outdated after the state has moved to it', async () => {
    const clerk = { CLERK_API_URL: harness.sim.urls.clerk, CLERK_SECRET_KEY: canaries.CLERK_SECRET_KEY };
    const team = openTeam({ 'release.plan.yaml': planOf(callback('homeward')) }, clerk);
    onTestFinished(team.remove);
    const postgres = { LOCKKEEPER_STATE_URL: await server.createDatabase(), LOCKKEEPER_STATE_KEY: stateKey };
    await team.apply('--pr 77', postgres);
    const context = team.context(postgres);
    const { invocation } = parseCommandLine('state copy --from postgres --to local'.split(' '), 'test') as {
      invocation: Invocation;
    };

    const { document } = await execute(invocation.command as CommandName, invocation, context);

    expect(context.redactor.maskJson(document)['from']).toMatchObject({ name: expect.stringContaining('127.0.0.1') });
    expect(context.redactor.contains(ownerPassword)).toBe(true);
    expect(await team.refusal('apply --pr 77', postgres)).toMatch(/^STATE_MOVED .* to the folder/);
    expect((await team.run('destroy --pr 77')).report?.lines).toMatchObject([{ status: 'destroyed' }]);
  });

  it('gives each role its part, and needs both to move the state on to an installation', async () => {
    const clerk = { CLERK_API_URL: harness.sim.urls.clerk, CLERK_SECRET_KEY: canaries.CLERK_SECRET_KEY };
    const files = { 'release.plan.yaml': planOf(callback('sides')) };
    const team = openTeam(files, { ...clerk, ...(await administratorOf(harness)) });
    harness.sim.control.edit('github.push', { branch: 'main', files, sha: team.git('rev-parse', 'HEAD') });
    onTestFinished(team.remove);
    const asked = await team.run('apply --env production');
    await team.run(`approve ${asked.report?.approvalRequest?.digest}`);
    const previewPlan = planOf(callback('sides'), callback('own').replace('callback', 'own'));
    const pull = openPull(harness, 'sides', previewPlan);
    const pr = `--pr ${pull.number} --branch sides`;
    team.write({ 'release.plan.yaml': previewPlan });
    await team.apply(pr);
    const administrator = await server.createDatabase();
    await team.run('state init', { LOCKKEEPER_STATE_URL: administrator });
    const secretsOf = (side: string) =>
      parseEnv(readFileSync(join(team.folder, `.lockkeeper/state-secrets/${side}.env`), 'utf8'));
    const [preview, production] = [secretsOf('preview'), secretsOf('production')];
    const both = () => ({
      ...production,
      LOCKKEEPER_STATE_PREVIEW_URL: preview['LOCKKEEPER_STATE_URL'],
      LOCKKEEPER_STATE_PREVIEW_KEY: preview['LOCKKEEPER_STATE_KEY'],
    });

    await team.run('state copy --from local --to postgres', { ...both(), LOCKKEEPER_STATE_URL: administrator });
    const out = 'state copy --from postgres --to stack:Lockkeeper';
    expect(await team.refusal(out, both())).toMatch(/^KEY_CHANGED The state in the production side/);
    const keyChecks = async () =>
      ((await team.run('doctor', production)).document['checks'] as { check: string }[]).filter(
        ({ check }) => check === 'state key',
      );
    expect(await keyChecks()).toMatchObject([{ ok: false, remedy: expect.stringContaining('state copy') }]);
    preview['LOCKKEEPER_STATE_KEY'] = takeKey(team, 'preview');
    production['LOCKKEEPER_STATE_KEY'] = takeKey(team, 'production');
    expect(await keyChecks()).toMatchObject([{ ok: true }]);
    expect(await team.apply(pr, preview)).toEqual({ callback: 'unchanged', own: 'unchanged' });
    expect((await team.run('show --env production', production)).document['managed']).toHaveLength(1);

    expect(await team.refusal(out, preview)).toMatch(/^STATE_ROLE The preview role cannot/);
    expect(await team.refusal(out, production)).toMatch(/^USAGE LOCKKEEPER_STATE_PREVIEW_URL is not set/);
    await team.run(out, both());
    expect(await team.refusal('apply --pr 99', preview)).toMatch(/^STATE_MOVED/);
    expect(await team.refusal('apply --env production', production)).toMatch(/^STATE_MOVED/);
    expect(await team.refusal('apply --env production --if-unplanned', production)).toMatch(/^STATE_MOVED/);
    const moved = { warnings: expect.arrayContaining([expect.objectContaining({ code: 'STATE_MOVED' })]) };
    expect((await team.run('clean-up --dry-run', production)).document).toMatchObject(moved);
    expect(await team.run('state init', { LOCKKEEPER_STATE_URL: administrator })).toMatchObject({
      exit: 1,
      document: moved,
    });
    const { control } = harness.sim;
    await control.deliver(harness.webhookUrl, control.webhook('push', { branch: 'main' }), harness.webhookSecret);
    const released = await harness.runOf(team.git('rev-parse', 'HEAD'), isReleased);
    expect(await statusesOf(harness, released)).toEqual({ callback: 'unchanged' });
    expect((await team.run('show --env production --installation Lockkeeper')).document['managed']).toHaveLength(1);
    expect((await closeAndRun(harness, pull)).outcome).toBe('complete');
    const live = harness.sim.state().clerk.redirects.map(({ url }) => new URL(url).hostname.split('.')[0]);
    expect([live.includes('sides'), live.includes('own')]).toEqual([true, false]);
  }, 120_000);
});
