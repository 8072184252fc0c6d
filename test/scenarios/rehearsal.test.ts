import { afterEach, beforeEach, expect, test } from 'vitest';
import { demo } from '../../infra/simulator/seed.ts';
import { openCheckout, packCheckout } from '../../shared/iac/checkout/checkout.ts';
import { cancelRun } from '../../shared/lifecycle/control/cancel.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { type ClockedCloud, openCloud } from '../support/harness/cloud.ts';
import { createFixture, principalOf, type ScenarioFixture } from './fixture.ts';
import type { Scenario, Step } from './options.ts';
import { playOn, playStep } from './play.ts';
import { copyWrites, dropsColumn, mergeMigration, migrate, rehearsing } from './rehearsal.fixture.ts';

let cloud: ClockedCloud;
beforeEach(async () => {
  cloud = await openCloud('direct');
});
afterEach(() => cloud.stop());

async function played(steps: readonly object[], more: Partial<Scenario> = {}): Promise<ScenarioFixture> {
  const fixture = createFixture(cloud, { ...rehearsing, ...more, steps: steps as Scenario['steps'] });
  await playOn(fixture);
  return fixture;
}

const policyWith = (production: object): Pick<Scenario, 'policy'> => ({
  policy: {
    version: 1,
    environments: {
      production: {
        commands: { rehearse: true },
        approvers: [{ github: 'robin', aws: principalOf('robin') }],
        allow_self: true,
        ...production,
      },
    },
  },
});

const approve = { command: 'approve $digest', as: 'robin' };
const readOutput = { command: 'run output $run migrate', as: 'robin', expect: { says: 'DATABASE_URL=' } };
const untouched = { ran: [], requests: 0 };
const notRehearsed = (why: string) => ({
  status: 'awaiting',
  ...untouched,
  lines: { migrate: { report: { forecast: { unrehearsed: { why: `~${why}` } } } } },
});

test('a rehearsal gets the copy’s credentials and no others [SEC-1140]', async () => {
  const role = 'arn:aws:iam::111122223333:role/lockkeeper-commands';
  const line = { ...migrate, setup: 'npm ci', setup_env: { NPM_TOKEN: { secret: 'env://SECRET_KEY' } } };
  const { house, printed } = await played(
    [dropsColumn, { ...mergeMigration, expect: { status: 'awaiting', writes: copyWrites } }, readOutput, approve],
    { plan: [line], ...policyWith({ commands: { rehearse: true, role } }) },
  );
  const [rehearsal, real] = house.commands.works();
  const forbidden = ['ep-still-lake', 'npg_m41nBr4nchP4ssw0', 'canary-of-the-framework', 'AWS_SECRET_ACCESS_KEY'];
  for (const text of forbidden) {
    expect(JSON.stringify(real)).toContain(text);
    expect(JSON.stringify(rehearsal)).not.toContain(text);
  }
  expect(JSON.stringify(rehearsal)).not.toContain('canary');
  expect(house.runner.processes().map(({ purpose }) => purpose)).toEqual(['plan', 'apply']);

  // The fake command prints its variables.
  const { password } = new URL(rehearsal?.command.environment['DATABASE_URL'] ?? '');
  expect(rehearsal?.mask).toContain(password);
  const stored = house.bucket.keys().flatMap((key) => house.bucket.bodies(key));
  expect(JSON.stringify([house.memory.writes, stored, house.log, house.queues.sent, printed])).not.toContain(password);
});

test('a rehearsal shares no download cache with an apply or a plan [SEC-1141]', async () => {
  const plan = [migrate, { id: 'net', adapter: 'terraform', op: 'root', path: 'infra/net' }];
  const { house } = await played([dropsColumn, mergeMigration, approve], { plan, ...policyWith({ stacks: {} }) });
  const [rehearsal] = house.commands.works();
  const keys = house.runner.began.map(({ work }) => work.cacheKey);
  expect(new Set(keys).size).toBe(3);
  expect(keys.filter((key) => key === rehearsal?.cacheKey)).toHaveLength(1);
});

test('no other line runs or writes before the approval [SEC-1142]', async () => {
  const command = { adapter: 'command', op: 'run', env: migrate.env };
  const plan = [
    { ...command, id: 'backup', run: './backup' },
    { id: 'branch', adapter: 'neon', op: 'branch', name: 'reports' },
    { ...migrate, depends_on: ['backup', 'branch'] },
    { ...command, id: 'seed', run: './seed', once: true, depends_on: ['migrate'] },
  ];
  const expected = { status: 'awaiting', ran: ['~./migrate'], writes: copyWrites, neon: [], ledger: {} };
  await played([dropsColumn, { ...mergeMigration, expect: expected }], { plan });
});

test('nothing is rehearsed without the default branch’s opt-in, or in a plan [SEC-1143]', async () => {
  const asked = { status: 'awaiting', ...untouched };
  await played(
    [
      { ...mergeMigration, expect: asked },
      policyWith({}),
      { command: 'plan --env production', as: 'robin', expect: untouched },
      { open: 'feat', files: { 'sql/2_b.sql': 'b' }, expect: untouched },
    ],
    policyWith({ commands: {} }),
  );
});

test.each(['--pr 1', '--branch feat', '--branch main --sha $sha'])(
  'a commit that is not merged is not rehearsed: %s [SEC-1144]',
  async (selector) => {
    const opened = { open: 'feat', files: { 'sql/1_a.sql': 'a' }, unheard: true };
    const fixture = await played([opened], { host: 'machine' });
    const command = `apply --env production ${selector.replace('$sha', fixture.pulls.get('feat')?.sha ?? '')}`;
    expect((await playStep(fixture, { command, expect: notRehearsed('merged commit') } as Step)).wrong).toEqual([]);
  },
);

test('a plan file that differs from the commit is not rehearsed [SEC-1145]', async () => {
  const fixture = await played([{ ...mergeMigration, unheard: true }], { host: 'machine' });
  fixture.plan = fixture.plan.replace('./migrate', './other');
  const step = { command: 'apply --env production', expect: notRehearsed('plan file differs') };
  expect((await playStep(fixture, step as Step)).wrong).toEqual([]);
});

test('a working tree with uncommitted files is not rehearsed [MUT-1145]', async () => {
  const fixture = await played([{ ...mergeMigration, unheard: true }], { host: 'machine' });
  const { codeHost } = fixture.house;
  const { archive } = codeHost;
  const uncommitted = [{ path: 'sql/1_a.sql', change: 'edited' }] as const;
  codeHost.archive = async (...given) => packCheckout({ ...openCheckout(await archive(...given)), uncommitted });
  const step = { command: 'apply --env production', expect: notRehearsed('uncommitted files') };
  expect((await playStep(fixture, step as Step)).wrong).toEqual([]);
});

test.each([{ credentials: [] }, { providers: { command: [{}] } }])(
  'the policy’s %j keeps the provider’s key from a rehearsal, and the release goes on [SEC-1146]',
  async (limit) => {
    await played([{ ...mergeMigration, expect: notRehearsed('policy does not allow') }], policyWith(limit));
  },
);

test('a line that also uses a database that cannot be copied is not rehearsed [MUT-1141]', async () => {
  const env = { ...migrate.env, REPORTS_URL: { secret: 'env://REPORTS' } };
  const secrets = { ...rehearsing.secrets, REPORTS: 'postgres://app:canary-of-reports@db.example/reports' };
  const rehearsed = { ran: ['~REPORTS_URL=withheld'] };
  await played(
    [
      { ...mergeMigration, expect: { status: 'awaiting', ran: [], writes: 0 } },
      { main: true, plan: [{ ...migrate, env, connects_to: 'DATABASE_URL' }], expect: rehearsed },
    ],
    { plan: [{ ...migrate, env }], secrets },
  );
});

test('a failed rehearsal asks nobody, even with an allow rule or `on_failure: continue` [MUT-1142]', async () => {
  // biome-ignore lint/suspicious/noThenProperty: `then` is the policy's key for a rule's verdict
  const rules = [{ name: 'all', match: { line: '*' }, then: 'allow', including: ['code', 'secret'] }];
  const changes = [migrate, { id: 'branch', adapter: 'neon', op: 'branch', name: 'reports' }];
  const plan = { version: 1, on_failure: 'continue', providers: { neon: { project: demo.neonProject } }, changes };
  const failed = { status: 'failed', problem: 'REHEARSAL_FAILED', questions: 0, writes: copyWrites };
  await played([{ jobs: ['apply-failed'] }, { ...mergeMigration, expect: failed }], { plan, ...policyWith({ rules }) });
});

test('a recheck keeps the rehearsal’s result, and needs no second approval or copy', async () => {
  const applied = { status: 'complete', questions: 1, requests: 0, ran: ['~ep-still-lake'] };
  await played([dropsColumn, mergeMigration, { ...approve, expect: applied }], policyWith({ recheck: true }));
});

test.each([
  [
    'shows the first one’s result while the line is pending',
    { migrate: ['cb'], env: [] },
    { evidence: [{ source: { is: 'rehearsal' } }] },
  ],
  ['has no forecast once the line has run', { migrate: [], env: ['migrate'] }, null],
])('a later round %s', async (_name, after, forecast) => {
  const url = 'https://one.acme.example/';
  const planOf = (mode: string) => [
    { id: 'env', adapter: 'vercel', op: 'env', target: 'production', values: { MODE: mode }, depends_on: after.env },
    { id: 'cb', adapter: 'clerk', op: 'redirect_allow', url, depends_on: ['env'] },
    { ...migrate, depends_on: after.migrate },
  ];
  const meanwhile = { at: 'PATCH /**/env/*', after: 0, do: [{ edit: [{ 'clerk.delete': { url } }] }] };
  const askedAgain = {
    status: 'awaiting',
    questions: 2,
    asked: ['clerk', 'vercel'],
    lines: { migrate: { report: { forecast } } },
  };
  await played(
    [
      mergeMigration,
      approve,
      dropsColumn,
      { main: true, plan: planOf('two'), files: { 'sql/2_b.sql': 'b' } },
      { ...approve, meanwhile, expect: askedAgain },
    ],
    { plan: planOf('one') },
  );
});

test('a failed removal of the copy only warns, and the copy expires', async () => {
  const chaos = [{ provider: 'neon', on: 'DELETE /**', fail: { status: 500 } }];
  const expected = { status: 'awaiting', card: 'users.legacy', warnings: [{ says: 'may not have been removed' }] };
  await played([dropsColumn, { ...mergeMigration, chaos, expect: expected }]);
  const copy = cloud.sim.stateOf('neon').projects[0]?.branches.find(({ name }) => name.includes('rehearsal'));
  expect(copy?.expiry).toBeDefined();
});

/** Delivers the release's messages until `isReached`. Its job works until it is stopped. */
async function interruptedAt(isReached: (fixture: ScenarioFixture) => boolean): Promise<[ScenarioFixture, Run]> {
  const fixture = createFixture(cloud, { ...rehearsing, steps: [] });
  const { house } = fixture;
  const { tool } = house.runner;
  house.runner.tool = (work, at) => (at.job === house.runner.began[0]?.job ? 'works' : tool(work, at));
  await playStep(fixture, { ...mergeMigration, undelivered: true });
  while (!isReached(fixture)) {
    const message = house.queues.take();
    if (message) await house.deliver(message);
    else house.clock.advance(1000);
  }
  return [fixture, house.runs()[0] as Run];
}

const copies = (): string[] =>
  cloud.sim
    .stateOf('neon')
    .projects.flatMap(({ branches }) => branches.flatMap(({ name }) => name.match(/rehearsal/) ?? []));

test.each([
  ['before its copy', ({ house }: ScenarioFixture) => house.runs()[0]?.phase === 'planning', 0, 0],
  ['while its copy is prepared', () => copies().length > 0, 1, 0],
  ['while its job runs', ({ house }: ScenarioFixture) => house.runner.began.length > 0, 1, 1],
])('a run that is cancelled %s leaves no copy [MUT-1143]', async (_when, isReached, made, jobs) => {
  const [{ house }, run] = await interruptedAt(isReached);
  await cancelRun(house.world(), run, { name: 'kim' });
  await house.quiet();
  expect(house.runs()[0]?.outcome).toBe('cancelled');
  expect(copies()).toEqual([]);
  expect(cloud.sim.writes({ provider: 'neon' }).filter(({ path }) => path.endsWith('/branches'))).toHaveLength(made);
  expect(house.runner.processes().map(({ at }) => at)).toEqual(Array(jobs).fill('ended'));
});

test('a newer run stops the rehearsal that it supersedes', async () => {
  const [fixture] = await interruptedAt(({ house }) => house.runner.began.length > 0);
  const except = { untouched: 'the first run removes its copy' };
  const expected = { runs: ['superseded', 'awaiting'], neon: [] };
  expect((await playStep(fixture, { main: true, except, expect: expected } as Step)).wrong).toEqual([]);
});

test('a duplicate delivery does not reset the password that the first is about to use [MUT-1144]', async () => {
  const fixture = createFixture(cloud, { ...rehearsing, steps: [] });
  const { house } = fixture;
  await playStep(fixture, { ...mergeMigration, undelivered: true });
  while (house.queues.nextAt() !== undefined) {
    const message = house.queues.take();
    if (!message) house.clock.advance(1000);
    else
      await Promise.all((message.queue === 'lines' ? [message, message] : [message]).map((one) => house.deliver(one)));
  }
  expect(house.runs()[0]?.phase).toBe('awaiting');
  expect(cloud.sim.writes({ provider: 'neon' }).map(({ method }) => method)).toEqual(['POST', 'POST', 'DELETE']);
  expect(house.runner.processes()).toHaveLength(1);
});

test('a copy that never becomes ready is removed, and the request says so', async () => {
  const expected = { status: 'awaiting', card: 'not ready within 10 minutes', ran: [] };
  const chaos = [{ provider: 'neon', on: 'POST /**/reset_password', fail: { status: 423 }, times: 10_000 }];
  await played([{ ...mergeMigration, chaos, expect: { ...expected, neon: [] } }]);
});

test('new packages are rehearsed for Django, and other commits are not', async () => {
  const line = { ...migrate, setup: 'pip install -r requirements.txt', migrations: '*/migrations' };
  const app = {
    'requirements.txt': 'logins==1',
    'blog/migrations/__init__.py': '',
    'blog/migrations/0001_a.py': 'from django.db import migrations\nclass Migration(migrations.Migration):\n    pass\n',
  };
  const { house } = await played(
    [
      { main: true, files: app },
      approve,
      { main: true, files: { 'blog/views.py': 'a' }, expect: untouched },
      dropsColumn,
      {
        main: true,
        files: { 'requirements.txt': 'logins==2' },
        expect: { status: 'awaiting', writes: copyWrites, card: 'drops `users.legacy`' },
      },
    ],
    { plan: [line] },
  );
  expect(house.commands.works().map((work) => work.do)).toEqual(['plan', 'run', 'plan']);
});

test('a command that rejects a placeholder before it connects is not rehearsed', async () => {
  const fixture = await played([{ jobs: ['apply-failed'] }]);
  const schema = { is: 'read', changes: [], durationMs: 1 } as const;
  fixture.house.commands.findings = [{ schema, unconnected: true }];
  const card = ['the job saw no connection to the copy', 'give the line a plain value'];
  expect((await playStep(fixture, { ...mergeMigration, expect: { status: 'awaiting', card } } as Step)).wrong).toEqual(
    [],
  );
});

test('a reader of the pull request can get the rehearsal that was not possible', async () => {
  const down = [{ provider: 'neon', on: 'GET /**', fail: { status: 503 }, times: 50 }];
  const fixture = await played([
    { open: 'feat', files: { 'sql/1_a.sql': 'a' } },
    { merge: true, chaos: down, expect: { status: 'awaiting', comment: ['/lockkeeper cancel', '/lockkeeper retry'] } },
    { comment: '/lockkeeper cancel $run', as: 'robin' },
    dropsColumn,
    { comment: '/lockkeeper retry $run', as: 'robin', expect: { status: 'awaiting', card: 'drops `users.legacy`' } },
  ]);
  expect(fixture.house.commands.works()).toHaveLength(1);
});

test('a recheck takes no copy if the request had none', async () => {
  const down = [{ provider: 'neon', on: 'GET /**', fail: { status: 503 }, times: 50 }];
  const applied = { status: 'complete', questions: 1, requests: 0, warnings: [], ran: ['~ep-still-lake'] };
  await played(
    [
      { ...mergeMigration, chaos: down, expect: { status: 'awaiting' } },
      { ...approve, expect: applied },
    ],
    policyWith({ recheck: true }),
  );
});
