/** A new user's path from the packed tarball: empty account, setup, pull request, receipt, and then a CDK app of their own. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cloned } from '../../../functions/cli/checkout/clone.fixture.ts';
import { freeLoopbackUrl } from '../../../functions/cli/setup/trial/ministack.ts';
import { releasePullRequest } from '../../../functions/cli/setup/trial/trial.ts';
import { browse } from '../../../infra/simulator/browser.ts';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import { connectAgent } from '../../e2e/mcp-agent.ts';
import type { UiClient } from '../../support/ui/client.ts';
import { withConsole } from '../console.ts';
import { type Endpoint, variablesOf } from '../endpoint.ts';
import { removeInstallations, restoreCode } from './operate.ts';
import { deployOwnApp } from './own-app.ts';
import { createUser, installPackage, type User } from './user.ts';

const CANARY = 'canary-setup-5f1c9e7a3b8d';
const neonPlan =
  'version: 1\nproviders: { neon: { project: calm-river-12345678 } }\nchanges: [{ id: db, adapter: neon, op: branch, environments: [preview] }]\n';
const notesPlan =
  'version: 1\nproviders: { notes: { notebook: n1 } }\nchanges: [{ id: hello, adapter: notes, op: note, title: Hello, text: { secret: env://TEXT } }]\n';

type Outputs = Record<string, string>;

/** @throws Error at the first step that fails. */
export async function testPackage(endpoint: Endpoint, folder: string): Promise<void> {
  const sim = await startSim();
  const installation = `guided-${randomBytes(3).toString('hex')}`;
  const clone = cloned({ 'release.plan.yaml': neonPlan, 'lockkeeper.yaml': `version: 1\nstack: ${installation}\n` });
  const user = createUser(endpoint, folder, clone.folder);
  try {
    await step('pack and install', () => installPackage(folder));
    await step('mcp --sim', () => applyThroughAgent(folder, clone.folder));
    await step('setup --sim, up to the first receipt', async () =>
      user.expect(
        'setup --sim',
        { ok: true, receipt: { status: 'complete', managed: 3 } },
        { env: { AWS_ENDPOINT_URL: await freeLoopbackUrl() } },
      ),
    );
    const outputs = await step('setup, killed, resumed and updated', () => setUp(user, sim));
    await step('setup restores deleted code', () => restoreCode(endpoint, user, installation, outputs));
    await step('setup removes the console and adds it again', () => replaceConsole(user, sim));
    await step('secrets set and list', () => manageSecrets(user));
    await step('take over with lockkeeper/cdk', async () => {
      await deployOwnApp(endpoint, folder, installation, sim);
      await user.expect('setup', {
        ok: true,
        action: 'none',
        outputs: { TableName: outputs['TableName'], AllowedRepositories: 'acme/*' },
      });
    });
    await step('release with a custom adapter', async () => {
      await releasePullRequest(
        { installation, environment: variablesOf(endpoint), signal: new AbortController().signal },
        sim,
        outputs,
        notesPlan,
      );
      await user.expect(`receipt --pr 1 --installation ${installation}`, {
        ok: true,
        receipt: { status: 'complete', managed: 1 },
      });
      assert.deepEqual(
        JSON.parse(sim.requests({ provider: 'rest' }).find(({ method }) => method === 'POST')?.body ?? '{}'),
        {
          title: 'Hello',
          text: `${CANARY}-new`,
        },
      );
    });
    await step('ui --installation', () => withConsole(user.start(`ui --installation ${installation}`), browseRelease));
    await step('setup --remove', () => removeInstallations(endpoint, user, installation, outputs));
    assert.equal(sim.requests().filter(({ path }) => path.endsWith('/conversions')).length, 1, 'one App is registered');
    assert.doesNotMatch(user.printed.join(''), new RegExp(`${CANARY}|PRIVATE KEY|${sim.state().github.webhookSecret}`));
  } finally {
    clone.remove();
    await sim.stop();
  }
}

async function applyThroughAgent(installed: string, cwd: string): Promise<void> {
  assert(
    existsSync(join(installed, 'node_modules/lockkeeper/docs/skills/lockkeeper/SKILL.md')),
    'the package contains the skill',
  );
  const { call, client } = await connectAgent({
    command: join(installed, 'node_modules/.bin/lockkeeper'),
    args: ['mcp', '--sim'],
    cwd,
  });
  assert.partialDeepStrictEqual(await call('apply').finally(() => client.close()), {
    ok: true,
    receipt: { status: 'complete' },
  });
}

async function setUp(user: User, sim: Sim): Promise<Outputs> {
  const setup = `setup --yes --console --github-url ${sim.urls.github} --wait-timeout 120 --secret-from preview/NEON_API_KEY=VALUE`;
  const env = { VALUE: CANARY };
  const link = /http:\S+state=\w{48}/;
  await user.expect('setup --dry-run', { ok: true, action: 'create', dryRun: true });
  await user.expect(setup, {}, { env, when: [/CREATE_IN_PROGRESS|Deployed/, (_, child) => child.kill('SIGKILL')] });
  await user.expect(setup, { ok: true, action: 'none' }, { env, when: [link, browse] });
  const repositories = 'acme/storefront,acme/api';
  const { outputs } = await user.expect(`setup --yes --repositories ${repositories}`, {
    ok: true,
    action: 'update',
    checks: [{ says: repositories }, { check: 'console sign-in' }],
  });
  return outputs as Outputs;
}

async function replaceConsole(user: User, sim: Sim): Promise<void> {
  const { outputs } = await user.expect('setup --yes --no-console', { ok: true, action: 'update' });
  assert(!('ConsoleUrl' in (outputs as Outputs)));
  const clientSecret = `${CANARY}-client`;
  sim.control.edit('github.oauthClient', { clientSecret });
  await user.expect(
    'setup --yes --console --secret-from github-client-secret=VALUE',
    { ok: true, action: 'update', checks: [{ check: 'console' }, { check: 'console sign-in' }] },
    { env: { VALUE: clientSecret } },
  );
}

async function manageSecrets(user: User): Promise<void> {
  await user.expect('secrets set NOTES_TOKEN', { name: 'preview/NOTES_TOKEN' }, { stdin: `token-${CANARY}` });
  await user.expect('secrets set preview/TEXT', { replaced: false }, { stdin: CANARY });
  await user.expect('secrets set preview/TEXT --replace', { replaced: true }, { stdin: `${CANARY}-new\n` });
  await user.expect('secrets set preview/TEXT', { error: { code: 'USAGE' } }, { stdin: CANARY });
  await user.expect('secrets list', {
    secrets: [
      { name: 'preview/NEON_API_KEY', stored: true, needed: true },
      { name: 'preview/TEXT', needed: false },
    ],
  });
}

async function browseRelease({ origin, get }: UiClient): Promise<void> {
  for (const path of ['/', '/app.js', '/app.css', '/icon.svg'])
    assert.equal((await fetch(origin + path)).status, 200, path);
  const overview = await get('overview');
  const run = await get('run', { run: overview.scopes[0]?.latest?.run ?? '' });
  assert.partialDeepStrictEqual(run.lines, [{ line: 'hello', badge: { text: 'applied' } }]);
  const receipts = await get('receipts', { plan: run.plan, environment: run.environment, scope: run.scope });
  assert.deepEqual([receipts.broken, receipts.resources.length], [undefined, 1]);
  assert.doesNotMatch(JSON.stringify([overview, run, receipts]), new RegExp(CANARY));
}

async function step<T>(name: string, work: () => Promise<T>): Promise<T> {
  const start = performance.now();
  const result = await work();
  console.log(`  ✓ ${name}: ${((performance.now() - start) / 1000).toFixed(1)} s`);
  return result;
}
