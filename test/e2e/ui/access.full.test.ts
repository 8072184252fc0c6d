/** Who gets what from an installation's console, on the emulator with its roles enforced. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { perMinute } from '../../../functions/console/request.ts';
import { canaries, consoleCanaries } from '../../../functions/demo/harness/harness.ts';
import { everyItem } from '../../../functions/demo/harness/stored.ts';
import { judge } from '../../../infra/local/iam/evaluate.ts';
import { advanceClock } from '../../../infra/local/process/clock.ts';
import type { Repository } from '../../../infra/simulator/github/state.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { always } from '../../../shared/ports/table.ts';
import { runKey } from '../../../shared/table/keys.ts';
import { recordedTool } from '../../support/tools/terraform/play.ts';
import { type Visitor, visitor } from '../../support/ui/visitor.ts';
import { db, deliverPull, openPull, planOf } from '../harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from '../harness/harness.ts';
import { hastyJob } from '../harness/hasty-job.ts';
import { created, roleOf } from '../harness/stack-lines.ts';

const [id, otherId] = [demo.repositoryId, demo.repositoryId + 1];
const stacks = { plan_role: roleOf('plan'), apply_role: roleOf('apply') };
// biome-ignore lint/suspicious/noThenProperty: the policy file's key
const reviewRule = { name: 'network', match: { line: 'net' }, then: 'review', approvers: [{ github: 'rita' }] };
const production = {
  approvers: [{ github: 'robin' }, { team: 'acme/releases' }],
  approval_channels: ['console', 'comment'],
  stacks,
  plan_on_pull_request: true,
  approve_on_pull_request: true,
};
const plan = planOf(
  db('shop').replace(' }', ', environments: [preview] }'),
  `  - { id: seed, adapter: command, op: run, environments: [preview], outputs: [table], env: { KEY: { secret: 'env://STRIPE_KEY' } }, run: 'echo "seeded with $KEY"; echo table=t-$((70+1)) > "$LOCKKEEPER_OUTPUT"' }\n`,
  '  - { id: net, adapter: terraform, op: root, path: net, environments: [production] }\n',
);

let folder: string;
let harness: EmulatorHarness;
let preview: Run;
let mergePreview: Run;
const visitors: Visitor[] = [];

const edit: EmulatorHarness['sim']['control']['edit'] = (...given) => harness.sim.control.edit(...given);

function setPolicy(more: object = {}): void {
  const environments = { preview: { commands: {} }, production: { ...production, ...more } };
  edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': JSON.stringify({ version: 1, environments }) } });
}

function setRepositories(repositories: Repository[]): void {
  const state = harness.sim.state();
  harness.sim.control.reset({ ...state, github: { ...state.github, repositories } });
}

function anonymous(): Visitor {
  visitors.push(visitor(String(harness.consoleUrl), id));
  return visitors.at(-1) as Visitor;
}

async function as(login: string): Promise<Visitor> {
  const one = anonymous();
  await one.signIn(login);
  return one;
}

const requestOf = ({ id: run, approval: { request } }: Run) => ({
  run,
  digest: request?.digest ?? '',
  q: String(request?.q),
});

const yours = async (login: string) =>
  (await (await as(login)).get('repositories', {}, null)).body.flatMap(({ approvals }) =>
    approvals.map(({ isYours }) => isYours),
  );

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-console-'));
  const tool = recordedTool(folder, created);
  harness = await openEmulatorHarness({
    console: true,
    allows: 'acme/storefront,acme/billing',
    toolProgram: await hastyJob(),
    toolPath: `${tool.bin}:${process.env['PATH']}`,
  });
  for (const login of ['rae', 'rita', 'tam']) edit('github.role', { login, role: 'read' });
  edit('github.team', { team: 'releases', login: 'tam', state: 'active' });
  edit('github.visibility', { private: false });
  setPolicy({ rules: [reviewRule] });
  edit('github.push', { branch: 'feat', files: { 'net/main.tf': '# played' } });
  const pull = openPull(harness, 'feat', plan);
  await deliverPull(harness, pull, 'opened');
  await harness.emulator.idle();
  const runs = await harness.runs();
  [preview, mergePreview] = ['preview', 'production'].map((name) => runs.find((run) => run.environment === name)) as [
    Run,
    Run,
  ];
  expect([preview.outcome, mergePreview.approval.review?.pullRequest]).toEqual(['complete', pull.number]);
});
afterAll(async () => {
  await harness?.stop();
  rmSync(folder, { recursive: true, force: true });
});

describe('signing in', () => {
  test('uses state and PKCE, and sets a secure cookie that lasts an hour [SEC-981]', async () => {
    const kim = anonymous();
    const atGitHub = new URL((await kim.send('auth/sign-in')).headers.get('location') ?? '');
    expect(Object.fromEntries(atGitHub.searchParams)).toMatchObject({
      state: expect.stringMatching(/^[\w-]{43}$/),
      code_challenge_method: 'S256',
    });
    const to = `r/${id}/#/runs/${preview.id}?line=seed`;
    const back = await kim.send(await kim.authorize('kim', to));
    expect(back.headers.get('location')).toBe(`${harness.consoleUrl}${to}`);
    expect(back.headers.getSetCookie()[0]).toMatch(
      /^__Host-lockkeeper-session=[\w.-]+; Max-Age=3600; Path=\/; HttpOnly; Secure; SameSite=Strict$/,
    );
    advanceClock(3_590_000);
    expect((await kim.get('overview')).status).toBe(200);
    advanceClock(10_000);
    expect(await kim.get('overview')).toMatchObject({ status: 401, body: { signIn: true } });
  });

  test('refuses a code from another browser, a used one and an altered cookie [SEC-1081]', async () => {
    const [kim, other] = [anonymous(), anonymous()];
    const callback = await kim.authorize('kim');
    await other.authorize('rae');
    expect((await other.send(callback)).headers.get('location')).toContain('why=expired');
    const attempt = new Map(kim.cookies);
    await kim.send(callback);
    for (const pair of attempt) other.cookies.set(...pair);
    expect((await other.send(callback)).headers.get('location')).toContain('why=failed');
    const [[name, session] = ['', '']] = kim.cookies;
    for (const forged of [`${session.slice(0, -4)}AAAA`, [...attempt.values()][0] ?? '', 'x']) {
      other.cookies.set(name, forged);
      expect((await other.get('overview')).status).toBe(401);
    }
  });

  test.each(['//other.example/', 'https://other.example/', '@other.example', '#/\r\nset-cookie: a=b', '../x'])(
    'never continues to %j [SEC-1082]',
    async (to) => expect(await anonymous().signIn('kim', to)).toBe(harness.consoleUrl),
  );

  test('gives an outsider no session, although the repository is public [SEC-982]', async () => {
    const outsider = anonymous();
    expect(await outsider.signIn('octo')).toContain('why=no-access');
    expect([outsider.cookies.size, (await outsider.get('run', { run: preview.id })).status]).toEqual([0, 401]);
  });

  test('ends a copy of the session too when the user signs out [SEC-1083]', async () => {
    const [kim, copy] = [await as('kim'), anonymous()];
    for (const pair of kim.cookies) copy.cookies.set(...pair);
    expect((await copy.get('overview')).status).toBe(200);
    await kim.post('sign-out');
    expect([kim.cookies.size, (await copy.get('overview')).status]).toEqual([0, 401]);
  });
});

describe('reading', () => {
  test('another repository answers as if it did not exist, and so do its ids [SEC-983]', async () => {
    const own = harness.sim.state().github.repositories;
    const others = ['billing', 'unlisted'].flatMap((name, at) =>
      own.map((one) => ({ ...one, id: otherId + at, name, people: { bo: 'admin' } })),
    );
    setRepositories([...own, ...others]);
    onTestFinished(() => setRepositories(own));
    const bo = await as('bo');
    expect((await bo.get('repositories', {}, null)).body.map(({ name }) => name)).toEqual(['acme/billing']);
    const unknown = await bo.get('overview', {}, 5);
    expect([unknown.status, await bo.get('overview'), await bo.get('overview', {}, otherId + 1)]).toEqual([
      404,
      unknown,
      unknown,
    ]);
    const damaged = 'd'.repeat(64);
    await harness.table.write(runKey(damaged), { put: { item: 'run', repository: { id: String(id) } } }, always);
    const { digest } = requestOf(mergePreview);
    const none = 'e'.repeat(64);
    for (const [name, key, value] of [
      ['run', 'run', preview.id],
      ['run', 'run', damaged],
      ['drift', 'run', preview.id],
      ['tool-output', 'run', preview.id],
      ['approval', 'digest', digest],
      ['tool-diff', 'digest', digest],
    ] as const) {
      const ask = async (wanted: string) =>
        JSON.stringify(await bo.get(name, { [key]: wanted, line: 'seed' }, otherId)).replaceAll(wanted, 'ID');
      expect(await ask(value), name).toBe(await ask(none));
      expect(await ask(value)).toContain('"status":404');
    }
    await harness.table.write(runKey(damaged), { delete: true }, always);
  });

  test('a reader sees what the comment shows, and no outputs, receipts or drift [SEC-984]', async () => {
    const [rae, kim] = [await as('rae'), await as('kim')];
    const place = { plan: 'main', environment: 'preview', scope: preview.scope };
    for (const name of ['overview', 'history', 'scans', 'scopes', 'holds'] as const)
      expect((await rae.get(name)).status, name).toBe(200);
    expect((await rae.get('approval', requestOf(mergePreview))).body.changes).not.toEqual([]);
    expect(JSON.stringify(await kim.get('run', { run: preview.id }))).toContain('t-71');
    expect(JSON.stringify(await rae.get('run', { run: preview.id }))).toMatch(/^(?!.*t-71).*"line":"seed"/);
    expect((await kim.get('receipts', place)).body.links).toBe(1);
    expect([(await rae.get('receipts', place)).status, (await rae.get('drift', { run: preview.id })).status]).toEqual([
      403, 403,
    ]);
  });

  test.each([
    ['a reader', 'rae', 403, 403],
    ['an author', 'kim', 200, 403],
    ['an administrator who is no approver', 'alex', 200, 403],
    ['an approver', 'robin', 200, 200],
    ['a reader in the approvers’ team', 'tam', 403, 200],
    ['the reviewer of a rule that the plan matches', 'rita', 403, 200],
  ])(
    '%s (%s) gets a preview’s output with %i, and a merge preview’s with %i [SEC-985]',
    async (_, login, ofPreview, ofMerge) => {
      const user = await as(login);
      const answers = [
        await user.get('tool-output', { run: preview.id, line: 'seed' }),
        await user.get('tool-output', { run: mergePreview.id, line: 'net' }),
        await user.get('tool-diff', requestOf(mergePreview)),
      ];
      expect(answers.map(({ status }) => status)).toEqual([ofPreview, ofMerge, ofMerge]);
      expect(JSON.stringify(answers[0]).includes('seeded with')).toBe(ofPreview === 200);
    },
  );

  test('a route without a rule is refused [SEC-986]', async () => {
    const alex = await as('alex');
    for (const name of ['drift-file', 'constructor', 'approve', 'nothing'])
      expect((await alex.get(name as 'overview')).status, name).toBe(404);
    for (const name of ['open-drift', 'constructor', 'overview'])
      expect((await alex.post(name as 'hold')).status, name).toBe(404);
    expect((await alex.get('overview', {}, null)).status).toBe(404);
    expect((await alex.get('run', { run: 'x'.repeat(3000) })).status).toBe(400);
  });

  test('the first page says whose approval is missing', async () => {
    expect([await yours('robin'), await yours('rita'), await yours('kim'), await yours('rae')]).toEqual([
      [true],
      [true],
      [false],
      [false],
    ]);
  });

  test('every response forbids foreign scripts, framing and caching [SEC-987]', async () => {
    for (const path of ['', `r/${id}/`, 'app.js', 'api/session', 'auth/sign-in', 'nothing'])
      expect(Object.fromEntries((await anonymous().send(path)).headers), path).toMatchObject({
        'content-security-policy': expect.stringMatching(
          /^default-src 'none'; script-src 'self';.*frame-ancestors 'none'/,
        ),
        'strict-transport-security': expect.stringContaining('max-age'),
        'cache-control': 'no-store',
      });
  });
});

describe('acting', () => {
  const requests = async () => (await everyItem(harness)).filter((item) => item['kind'] === 'console');

  test('needs the page’s origin and the session’s token [SEC-1084]', async () => {
    const [robin, other] = [await as('robin'), await as('robin')];
    const foreign = (await other.get('session')).body.user?.csrf ?? '';
    for (const headers of [
      { origin: 'https://other.example' },
      { origin: '' },
      { 'x-csrf-token': '' },
      { 'x-csrf-token': foreign },
    ])
      expect((await robin.post('approve', requestOf(mergePreview), '', headers)).status).toBe(403);
    expect(await requests()).toEqual([]);
  });

  test('stops at once for someone who has lost access, and reading stops within five minutes [SEC-988]', async () => {
    const [acting, reading] = [await as('robin'), await as('robin')];
    edit('github.role', { login: 'robin', role: null });
    expect((await acting.post('approve', requestOf(mergePreview))).status).toBe(404);
    expect([await requests(), (await acting.get('overview')).status]).toEqual([[], 404]);
    expect((await reading.get('overview')).status).toBe(200);
    advanceClock(300_000);
    expect((await reading.get('overview')).status).toBe(404);
    edit('github.role', { login: 'robin', role: 'maintain' });
  });

  test('is throttled for each user [SEC-989]', async () => {
    const rae = await as('rae');
    const statuses = [];
    for (let sent = 0; sent <= perMinute.action; sent++)
      statuses.push((await rae.post('approve', { digest: 'x' })).status);
    expect(statuses.slice(-2)).toEqual([400, 429]);
    expect((await (await as('kim')).post('approve', { digest: 'x' })).status).toBe(400);
    advanceClock(60_000);
    expect((await rae.post('approve', { digest: 'x' })).status).toBe(400);
  });

  test('approves a merge preview, whose release then needs nobody, and holds the environment', async () => {
    const [rae, robin, rita] = [await as('rae'), await as('robin'), await as('rita')];
    expect(await rae.post('approve', requestOf(mergePreview))).toMatchObject({
      status: 422,
      body: { code: 'NOT_AN_APPROVER' },
    });
    expect((await robin.post('approve', requestOf(mergePreview))).body.tone).toBe('good');
    await harness.emulator.idle({ ignoreDelayed: true });
    // The environment has its approval, and only the rule still lacks one.
    expect([await yours('tam'), await yours('rita')]).toEqual([[false], [true]]);
    expect((await rita.post('approve', requestOf(mergePreview))).body.tone).toBe('good');
    expect((await robin.get('approval', requestOf(mergePreview))).body.refusals).toEqual({
      approve: 'You have approved this plan.',
    });
    const { control } = harness.sim;
    const { sha, before = '' } = edit('github.merge', { number: preview.pullRequest ?? 0 });
    await control.deliver(harness.webhookUrl, control.webhook('push', { before }), harness.webhookSecret);
    const release = await harness.runOf(sha, (run) => run.phase === 'done');
    expect(release.outcome).toBe('complete');
    const statuses = async (name: 'tool-output' | 'run') =>
      Promise.all([robin, await as('kim')].map((one) => one.get(name, { run: release.id, line: 'net' })));
    expect((await statuses('tool-output')).map(({ status }) => status)).toEqual([200, 403]);
    // The first release has none to return to.
    expect((await statuses('run')).map(({ body }) => 'rollback' in body)).toEqual([false, false]);
    const twice = { environment: 'production', click: 'one click' };
    expect(await robin.post('hold', twice, 'errors are up')).toEqual(await robin.post('hold', twice, 'errors are up'));
    expect((await rae.get('holds')).body).toMatchObject([
      { holds: [{ text: expect.stringContaining('errors are up') }] },
    ]);
    expect((await rae.get('history')).body.environments[0]?.releases).toHaveLength(1);
    await deliverPull(harness, { number: preview.pullRequest ?? 0, branch: 'feat', sha }, 'closed');
    await harness.emulator.idle();
    const { body } = await robin.get('receipts', { plan: 'main', environment: 'preview', scope: preview.scope });
    expect([body.links, body.broken]).toEqual([2, undefined]);
  });
});

describe('afterwards', () => {
  test('no response, item or log line holds a secret or a user’s token [SEC-993]', async () => {
    const seen = JSON.stringify([
      visitors.map(({ received }) => received),
      await everyItem(harness),
      harness.logs.lines,
    ]);
    expect(seen).toContain('seeded with');
    const passwords = harness.sim
      .state()
      .neon.projects.flatMap(({ branches }) => branches.flatMap(({ roles }) => roles));
    for (const secret of [
      ...Object.values({ ...canaries, ...consoleCanaries }),
      ...passwords.map(({ password }) => password),
      'ghu_',
      'ghr_',
    ])
      expect(seen.includes(secret), secret).toBe(false);
  });

  test('the role reads no secret or key but its own, and writes only its requests [SEC-994]', () => {
    const grants = harness.emulator.grants().filter(({ entry }) => entry === 'console');
    const used = new Set(harness.emulator.judged().flatMap((call) => judge(grants, call).by));
    expect(grants.filter((grant) => !used.has(grant) && !grant.action.startsWith('logs:'))).toEqual([]);
    const others = harness.emulator.judged().filter(({ caller }) => caller !== 'console');
    const shared = others.filter((call) => judge(grants, { ...call, caller: 'console' }).allowed);
    expect(others.map(({ action }) => action)).toEqual(
      expect.arrayContaining(['secretsmanager:GetSecretValue', 'dynamodb:UpdateItem', 's3:PutObject']),
    );
    expect([...new Set(shared.map(({ action }) => action))].sort()).toEqual([
      'dynamodb:GetItem',
      'dynamodb:Query',
      's3:GetObject',
      's3:ListBucket',
      'sqs:SendMessage',
    ]);
    const objects = shared.filter(({ action }) => action === 's3:GetObject').map(({ resource }) => resource);
    expect(
      objects.filter((key) => /\/(tools|sources|teardown|unsaved-state|plans\/saved|plans\/values)\//.test(key)),
    ).toEqual([]);
  });
});
