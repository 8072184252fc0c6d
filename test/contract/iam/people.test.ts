import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findGateTrail } from '../../../functions/cli/audit/gate-trail.ts';
import { findTrail } from '../../../functions/cli/audit/trail.ts';
import { explainAwsError } from '../../../functions/cli/backends/remote/aws-problem.ts';
import { awaitRetirement, sendRetirement } from '../../../functions/cli/backends/remote/backend.ts';
import { sendCommand, waitForCommand, waitForRunId } from '../../../functions/cli/backends/remote/command.ts';
import { decideThroughApi, sendWithdrawal } from '../../../functions/cli/backends/remote/decisions.ts';
import {
  type Installation,
  installationFromOutputs,
  remoteSession,
} from '../../../functions/cli/backends/remote/installation.ts';
import { log } from '../../../functions/cli/commands/inspection/log.ts';
import { latestReceipt, receiptOfRun } from '../../../functions/cli/commands/inspection/receipt.ts';
import { runs } from '../../../functions/cli/commands/inspection/runs.ts';
import { show } from '../../../functions/cli/commands/inspection/show.ts';
import { status } from '../../../functions/cli/commands/inspection/status.ts';
import { pollRun } from '../../../functions/cli/runs/poll-run.ts';
import { roleOf } from '../../../functions/demo/actions/plans.ts';
import { until } from '../../../functions/demo/harness/until.ts';
import { diffPlans, showPlan } from '../../../functions/queries/plans.ts';
import type { View } from '../../../functions/queries/reader.ts';
import { loadRunReport } from '../../../functions/queries/run-report.ts';
import { createRoutes } from '../../../functions/web-app/routes.ts';
import { type AwsCall, apiId, callsOf } from '../../../infra/local/iam/call.ts';
import { judge, missingStatement } from '../../../infra/local/iam/evaluate.ts';
import type { Grant } from '../../../infra/local/iam/grant.ts';
import { arn } from '../../../infra/local/template/endpoints.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../../shared/model/run/run-approval.ts';
import { policyOf } from '../../../shared/policy/policy.ts';
import { createOneTimeKey } from '../../../shared/secrets/one-time-key.ts';
import { openRequestOf } from '../../../shared/store/approvals/find-request.ts';
import { knownRepository } from '../../../shared/store/repositories/known-repository.ts';
import {
  type ExecLogEntry,
  type ExecValues,
  readExecLog,
  readValues,
} from '../../../shared/store/runs/exec-outputs.ts';
import { readLog } from '../../../shared/store/runs/run-log.ts';
import { scopeKey, scopePath } from '../../../shared/table/keys.ts';
import { chain, deliverPull, openAndRun, openPull, planOf } from '../../e2e/harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from '../../e2e/harness/harness.ts';
import { signedIn } from '../signed-in.ts';
import { grantsUnder } from './guide-policy.ts';
import { openRecorder, type Recorder } from './recorder.ts';

/**
 * Evaluates `--installation` commands against the user policies in docs/reference/installation.md. The CloudFormation call is added manually because it is not
 * emulated. GetCallerIdentity needs no permission.
 */
const people = ['reader', 'operator', 'approver', 'developer', 'administrator'] as const;
const installationName = 'Lockkeeper';

let harness: EmulatorHarness;
let recorder: Recorder;
let grants: Grant[];
let calls: AwsCall[];
let decidedRun: Run;
let received: { values: ExecValues; log: ExecLogEntry[] };
/** `show` with a digest that no plan has. */
let showMissing: () => Promise<unknown>;

beforeAll(async () => {
  recorder = await openRecorder(people, (request) => callsOf(request).every((call) => judge(grants, call).allowed));
  harness = await openEmulatorHarness();
  recorder.sendTo({ ...harness.emulator.environment, AWS_ENDPOINT_URL_EXECUTE_API: harness.emulator.httpUrl });
  grants = people.flatMap(grantsFor);
  await looks();
  await asks();
  await decides();
  await execs();
  await freezes();
  await retires();
  const described = {
    action: 'cloudformation:DescribeStacks',
    resource: arn('cloudformation', `stack/${installationName}/0a1b2c`),
    keys: {},
  };
  calls = [
    ...recorder.requests().flatMap((request) => callsOf(request)),
    ...people.map((caller) => ({ caller, ...described })),
  ];
});
afterAll(async () => {
  await harness?.stop();
  await recorder?.stop();
});

describe('user access to AWS through --installation', () => {
  it('is recorded and forwarded for every user', () => {
    expect(recorder.failures()).toEqual([]);
    expect([...new Set(recorder.requests().map(({ caller }) => caller))].sort()).toEqual([...people].sort());
  });

  it('is allowed by the policies that docs/reference/installation.md gives them', () => {
    const denied = calls.filter((call) => !judge(grants, call).allowed);
    expect([
      ...new Set(
        denied.map(
          (call) =>
            `${call.caller} ${call.action} ${call.resource} ${JSON.stringify(call.keys)}: ${missingStatement(call)}`,
        ),
      ),
    ]).toEqual([]);
  });

  it('uses every granted permission', () => {
    const used = new Set(calls.flatMap((call) => judge(grants, call).by));
    const read = (grant: Grant) =>
      grants
        .filter((one) => one.entry !== grant.entry && one.action === grant.action && one.resource === grant.resource)
        .some((one) => used.has(one));
    expect(
      grants
        .filter((grant) => !used.has(grant) && !read(grant))
        .map(({ entry, action, resource }) => `${entry} ${action} ${resource}`),
    ).toEqual([]);
  });

  it('needs no table, queue or bucket write, and a separate right to run, decide, exec and retire [SEC-90]', () => {
    const writes = grants.filter(({ action }) => !/:(Get|List|Query|Describe)\w*$/.test(action));
    expect(writes.map(({ entry, action, resource }) => `${entry} ${action} ${resource.split(apiId)[1]}`)).toEqual([
      'operator execute-api:Invoke /*/POST/cli/run',
      'approver execute-api:Invoke /*/POST/cli/decide',
      'developer execute-api:Invoke /*/POST/cli/exec',
      'administrator execute-api:Invoke /*/POST/cli/retire',
    ]);
  });

  it('is logged under the signer, regardless of the identity the CLI claims', async () => {
    const events = (await readLog(harness, decidedRun.id)).map(({ event, detail }) => `${event} ${detail}`);
    expect(events).toEqual(expect.arrayContaining(['decided approve by robin', 'withdrawn by robin']));
  });

  it('gives a developer an output through exec, and logs it under the signer', () => {
    expect(URL.parse(received.values['URL'] ?? '')?.password).toMatch(/.{8}/);
    expect(received.log).toMatchObject([{ user: 'robin', principal: expect.stringContaining('developer') }]);
  });

  it.each(['run', 'decide', 'retire', 'exec'])('is refused on /cli/%s without a signature', async (route) => {
    const response = await fetch(`${harness.emulator.outputs['CliApiUrl']}/${route}`, { method: 'POST', body: '{}' });
    expect([response.status, await response.json()]).toEqual([403, { message: 'Forbidden' }]);
  });

  it('reports a missing plan as missing, which needs s3:ListBucket', async () => {
    expect(await showMissing()).toMatchObject({ code: 'NOT_FOUND' });
    const documented = grants;
    grants = documented.filter(({ action }) => action !== 's3:ListBucket');
    const refused = await showMissing();
    grants = documented;
    expect(explainAwsError(refused)).toMatchObject({ code: 'AWS_ACCESS' });
  });
});

/** Opens the installation as the CLI does, recording requests per caller. */
async function installationFor(caller: (typeof people)[number]): Promise<Installation> {
  const endpoints = recorder.variablesOf(caller);
  const outputs = { ...harness.emulator.outputs, CliApiUrl: `${endpoints['AWS_ENDPOINT_URL_EXECUTE_API']}/cli` };
  return installationFromOutputs(installationName, outputs, { ...(await signedIn(harness, caller)), ...endpoints });
}

const patience = { progress: { show: () => undefined, clear: () => undefined }, signal: new AbortController().signal };

/** Runs queries of the web console. */
async function browse(view: View, names: readonly string[], params: Record<string, string>): Promise<void> {
  const routes = createRoutes({
    read: (use) => use(view),
    decide: () => expect.fail('a query decides nothing'),
    press: () => expect.fail('a query presses nothing'),
    flags: view.flags,
  });
  for (const name of names)
    expect(await routes.get(`GET /api/${name}`)?.(new URLSearchParams(params), Buffer.alloc(0))).toBeDefined();
}

async function looks(): Promise<void> {
  const { pull, run } = await openAndRun(harness, 'looked-at', chain('looked-at'));
  const { store } = await installationFor('reader');
  const repository = await knownRepository(store.table, demo.owner, demo.repository);
  if (!repository) throw new Error('the installation does not know the repository by its name');
  const address = { repository: repository.id, plan: 'main', environment: 'preview', scope: `pr-${pull.number}` };
  const at = (scope: string) => ({ key: scopeKey({ ...address, scope }), path: scopePath({ ...address, scope }) });
  const place = {
    repository,
    folder: '/',
    plan: 'main',
    environment: 'preview',
    scope: address.scope,
    ...at(address.scope),
  };
  const flags = { sim: false, local: false, stateDir: '.lockkeeper', installation: installationName };
  const view = { store, repository, run: run.id.slice(0, 12), flags };
  await show(store, place, flags);
  await latestReceipt(store, place, flags);
  await latestReceipt(store, { ...place, ...at('nothing-here') }, flags).catch(() => undefined);
  const period = { since: 0, until: Number.POSITIVE_INFINITY };
  const trail = await findTrail(store, {
    repository: repository.id,
    period,
    hasScope: () => true,
    hasReport: () => true,
  });
  expect(trail).toMatchObject({ entries: [{ chain: 'verified' }], faults: [] });
  for (const look of [runs, log, receiptOfRun]) await look(view);
  await status(view, policyOf());
  await browse(view, ['overview', 'history', 'run', 'scopes', 'receipts'], { ...address, run: run.id });
  showMissing = () => showPlan({ ...view, digest: 'f'.repeat(64) }).catch((error: unknown) => error);
  await showMissing();
}

async function asks(): Promise<void> {
  const installation = await installationFor('operator');
  const { store } = installation;
  const branch = 'asked-for';
  const { sha } = harness.sim.control.edit('github.push', { branch, files: { 'release.plan.yaml': planOf('') } });
  const asked = {
    owner: demo.owner,
    name: demo.repository,
    path: 'release.plan.yaml',
    environment: 'preview',
    branch,
    commit: sha,
    reconcile: false,
  };
  const command = await sendCommand(installation, { ...asked, intent: 'plan' });
  const id = await waitForRunId(store, command, patience);
  await loadRunReport(store, await pollRun(remoteSession(installation), id, patience));
  const main = harness.sim.control.edit('github.push', { branch: 'main', files: { 'release.plan.yaml': planOf('') } });
  const scanId = await waitForRunId(
    store,
    await sendCommand(installation, {
      ...asked,
      branch: 'main',
      commit: main.sha,
      environment: 'production',
      intent: 'drift',
    }),
    patience,
  );
  const { repository } = await pollRun(remoteSession(installation), scanId, patience);
  const flags = { sim: false, local: false, stateDir: '.lockkeeper', installation: installationName };
  await browse({ store: (await installationFor('reader')).store, repository, flags }, ['scans', 'drift'], {
    run: scanId,
  });
}

async function decides(): Promise<void> {
  const production = { required: 2, approvers: [{ github: 'robin', aws: roleOf('approver') }, { github: 'alex' }] };
  harness.sim.control.edit('github.push', {
    branch: 'main',
    files: { 'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production } }) },
  });
  const pull = openPull(
    harness,
    'decided',
    planOf('  - { id: live, adapter: vercel, op: env, target: production, values: { LIVE_MODE: first } }\n'),
  );
  await deliverPull(harness, pull, 'opened');
  const run = await harness.runOf(pull.sha, ({ phase }: Run) => phase === 'awaiting');
  const installation = await installationFor('approver');
  const { store } = installation;
  const question = { ...(run.approval.request as RequestedApproval), run: run.id };
  await until('the approval request', () => openRequestOf(store, run));
  const seen = {
    store,
    repository: run.repository,
    digest: question.digest.slice(0, 12),
    other: question.digest,
    flags: { sim: false, local: false, stateDir: '.lockkeeper', installation: installationName },
  };
  for (const look of [showPlan, diffPlans]) await look(seen);
  await browse(seen, ['overview', 'approval'], { digest: question.digest });
  await decideThroughApi(installation)(store, run, question, {
    verdict: 'approve',
    person: { name: 'alex', through: 'aws' },
  });
  await installation.api.decide({ action: 'wake', run: run.id, q: question.q, digest: question.digest });
  decidedRun = await sendWithdrawal(installation, run.repository.id, question.digest, 'robin');
}

async function execs(): Promise<void> {
  const preview = { approvers: [{ github: 'robin', aws: roleOf('developer') }] };
  harness.sim.control.edit('github.push', {
    branch: 'main',
    files: { 'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview } }) },
  });
  const { pull, run } = await openAndRun(harness, 'used', planOf('  - { id: db, adapter: neon, op: branch }\n'));
  const installation = await installationFor('developer');
  const { store } = installation;
  const key = createOneTimeKey();
  const command = await sendCommand(installation, {
    ...{ owner: demo.owner, name: demo.repository, path: run.plan.path, environment: 'preview' },
    ...{ branch: run.branch, commit: run.commit, pullRequest: pull.number, intent: 'plan', reconcile: false },
    exec: { variables: [{ name: 'URL', from: 'db.connection_string' }], program: 'psql', publicKey: key.publicKey },
  });
  const { id } = await pollRun(remoteSession(installation), await waitForRunId(store, command, patience), patience);
  received = { values: await readValues(store.table, id, key), log: await readExecLog(store.table, run.repository.id) };
}

async function freezes(): Promise<void> {
  const production = { approvers: [{ github: 'robin', aws: roleOf('operator') }] };
  const files = { 'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production } }) };
  const { sha: commit } = harness.sim.control.edit('github.push', { branch: 'main', files });
  const installation = await installationFor('operator');
  const where = { owner: demo.owner, name: demo.repository, path: 'release.plan.yaml', branch: 'main', commit };
  for (const change of [
    { intent: 'freeze', freeze: { until: '1h', reason: 'audit' } },
    { intent: 'unfreeze' },
  ] as const) {
    const command = await sendCommand(installation, {
      ...where,
      environment: 'production',
      reconcile: false,
      ...change,
    });
    await waitForCommand(installation.store, command, patience);
  }
  const period = { since: 0, until: Number.POSITIVE_INFINITY };
  const query = { repository: String(demo.repositoryId), period, environment: undefined, hasEvent: () => true };
  const { entries } = await findGateTrail((await installationFor('reader')).store, query, []);
  expect(entries.map(({ event }) => event?.kind)).toEqual(['freeze', 'unfreeze']);
}

async function retires(): Promise<void> {
  const installation = await installationFor('administrator');
  harness.sim.control.edit('github.install', { installed: false });
  harness.sim.control.rule({ provider: 'github', on: 'GET /repos/*/*', fail: { status: 404 }, times: 1000 });
  const { runs: started } = await awaitRetirement(
    installation,
    await sendRetirement(installation, `${demo.owner}/${demo.repository}`, 'destroy'),
    patience,
  );
  expect(started.map(({ outcome }) => outcome)).toEqual(['complete', 'complete']);
}

const headings = {
  reader: ['Look'],
  operator: ['Look', 'Run'],
  approver: ['Look', 'Decide'],
  developer: ['Look', 'Exec'],
  administrator: ['Look', 'Retire'],
} as const;

function grantsFor(entry: (typeof people)[number]): Grant[] {
  return headings[entry].flatMap((heading) => grantsUnder('installation.md', heading, entry, harness.emulator.outputs));
}
