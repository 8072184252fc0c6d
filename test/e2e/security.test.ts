import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { advanceUntil } from '../../functions/demo/harness/until.ts';
import type { Webhook } from '../../infra/simulator/github/webhook.ts';
import type { Person } from '../../shared/model/approval/decision.ts';
import type { Run } from '../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../shared/model/run/run-approval.ts';
import { ulids } from '../../shared/platform/ids.ts';
import { readDecisions, recordDecision } from '../../shared/store/approvals/decision.ts';
import {
  chain,
  deliverPull,
  openAndRun,
  openPull,
  type Pull,
  planOf,
  queuesOf,
  stateOf,
  untilRunsIdle,
} from './harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { expectNoSecretAnywhere } from './harness/invariants.ts';

/** Tests the guarantees in docs/contributing/guarantees.md. */
let harness: EmulatorHarness;
beforeAll(async () => {
  harness = await openEmulatorHarness();
});
afterEach(() => expectNoSecretAnywhere(harness));
afterAll(() => harness?.stop());

const writes = (since: number) => harness.sim.writes({ since }).filter((write) => write.provider !== 'github');
const now = () => harness.sim.requests().at(-1)?.at ?? 0;
/** Delivers a forged webhook with a valid signature. */
const forge = (hook: Webhook) => harness.sim.control.deliver(harness.webhookUrl, hook, harness.webhookSecret);
const onMain = (files: Record<string, string | null>) =>
  harness.sim.control.edit('github.push', { branch: 'main', files });
const live = (name: string) =>
  planOf(`  - { id: live, adapter: vercel, op: env, target: production, values: { ${name}: live } }\n`);

function forkPull(branch: string): Pull {
  const fork = { owner: 'stranger', name: 'storefront' };
  const { sha } = harness.sim.control.edit('github.forkPush', {
    fork,
    branch,
    files: { 'release.plan.yaml': chain(branch) },
  });
  const { number } = harness.sim.control.edit('github.open', { branch, fork, sha });
  return { number, branch, sha };
}

describe('a pull request author', () => {
  it('cannot write to production without approval [SEC-6]', async () => {
    const pull = openPull(harness, 'to-live', live('LIVE_MODE'));
    const since = now();
    await deliverPull(harness, pull, 'opened');
    const run = await harness.runOf(pull.sha, (one) => one.phase === 'awaiting');
    expect(run.approval.request?.digest).toMatch(/^[0-9a-f]{64}$/);
    expect(writes(since)).toEqual([]);
  });

  it('cannot override the default branch’s policy [SEC-19]', async () => {
    onMain({ 'lockkeeper.yaml': 'version: 1\nenvironments:\n  preview: { providers: { clerk: [{}] } }\n' });
    const since = now();
    const { sha } = harness.sim.control.edit('github.push', {
      branch: 'own-policy',
      files: {
        'release.plan.yaml': chain('own-policy'),
        'lockkeeper.yaml': 'version: 1\nenvironments:\n  preview: { protected: false }\n',
      },
    });
    const { number } = harness.sim.control.edit('github.open', { branch: 'own-policy' });
    const pull = { number, branch: 'own-policy', sha };
    await deliverPull(harness, pull, 'opened');
    const run = await harness.runOf(sha);
    onMain({ 'lockkeeper.yaml': null });
    expect(run.outcome).toBe('failed');
    expect(run.progress.problem?.code).toMatch(/^POLICY_/);
    expect(writes(since)).toEqual([]);
  });

  it('cannot reference another environment’s secret [SEC-20]', async () => {
    const since = now();
    const reaching = `  - { id: env, adapter: vercel, op: env, values: { KEY: { secret: 'env://../production/STRIPE_KEY' } } }\n`;
    const { run } = await openAndRun(harness, 'reaching', planOf(reaching));
    expect(run).toMatchObject({ outcome: 'failed', progress: { problem: { code: 'PLAN_INVALID' } } });
    expect(writes(since)).toEqual([]);
  });
});

describe('a holder of the webhook secret', () => {
  it('cannot pass a fork’s pull request off as a member’s [SEC-74]', async () => {
    const pull = forkPull('passed-off');
    const hook = harness.sim.control.webhook('pull_request.opened', { number: pull.number });
    const shown = hook.payload['pull_request'] as { head: object; base: { repo: object } };
    const since = now();
    expect(
      (
        await forge({
          ...hook,
          payload: { ...hook.payload, pull_request: { ...shown, head: { ...shown.head, repo: shown.base.repo } } },
        })
      ).status,
    ).toBe(202);
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(writes(since)).toEqual([]);
    expect(await stateOf(harness, pull)).toMatchObject({
      runs: [],
      branches: [],
      variables: [],
      comments: [],
      entries: [],
    });
  });

  it('cannot have a commit applied that is not the head of an open pull request [SEC-73]', async () => {
    const { pull } = await openAndRun(harness, 'head', chain('head'));
    const { sha } = harness.sim.control.edit('github.push', {
      branch: 'aside',
      files: { 'release.plan.yaml': chain('aside') },
    });
    const hook = harness.sim.control.webhook('pull_request.opened', { number: pull.number });
    const shown = hook.payload['pull_request'] as { head: object };
    const since = now();
    await forge({ ...hook, payload: { ...hook.payload, pull_request: { ...shown, head: { ...shown.head, sha } } } });
    const runs = await untilRunsIdle(harness, pull, 2);
    expect(runs.find((run) => run.commit === sha)?.outcome).toBe('superseded');
    expect(writes(since)).toEqual([]);
  });

  it('cannot destroy what an open pull request has by saying that it was closed [SEC-75]', async () => {
    const { pull } = await openAndRun(harness, 'kept', chain('kept'));
    const hook = harness.sim.control.webhook('pull_request.closed', { number: pull.number });
    const since = now();
    await forge(hook);
    await untilRunsIdle(harness, pull, 2);
    expect(writes(since)).toEqual([]);
    expect(await stateOf(harness, pull)).toMatchObject({
      branches: ['kept'],
      variables: ['APP_MODE', 'DATABASE_URL'],
    });
  });

  it('cannot name another default branch, and with it another policy [SEC-76]', async () => {
    onMain({ 'lockkeeper.yaml': 'version: 1\nenvironments:\n  preview: { providers: { clerk: [{}] } }\n' });
    harness.sim.control.edit('github.push', { branch: 'mine', files: { 'lockkeeper.yaml': 'version: 1\n' } });
    const pull = openPull(harness, 'other-default', chain('other-default'));
    const hook = harness.sim.control.webhook('pull_request.opened', { number: pull.number });
    const since = now();
    await forge({
      ...hook,
      payload: { ...hook.payload, repository: { ...(hook.payload['repository'] as object), default_branch: 'mine' } },
    });
    const run = await harness.runOf(pull.sha);
    onMain({ 'lockkeeper.yaml': null });
    expect(run.repository.defaultBranch).toBe('main');
    expect(run.progress.problem?.code).toMatch(/^POLICY_/);
    expect(writes(since)).toEqual([]);
  });

  it('cannot open a second ledger for a repository by giving it another id [SEC-77]', async () => {
    const pull = openPull(harness, 'other-id', chain('other-id'));
    const hook = harness.sim.control.webhook('pull_request.opened', { number: pull.number });
    const since = now();
    await forge({
      ...hook,
      payload: { ...hook.payload, repository: { ...(hook.payload['repository'] as object), id: 4711 } },
    });
    await harness.emulator.idle({ ignoreDelayed: true });
    expect((await stateOf(harness, pull)).runs).toEqual([]);
    expect(writes(since)).toEqual([]);
  });

  it('cannot make the author of a commit an approver of it by naming another sender [SEC-89]', async () => {
    knowPeople();
    const { sha } = harness.sim.control.edit('github.push', {
      branch: 'by-robin',
      files: { 'release.plan.yaml': live('BY_ROBIN') },
      author: 'robin',
    });
    const { number } = harness.sim.control.edit('github.open', { branch: 'by-robin' });
    await forge(harness.sim.control.webhook('pull_request.opened', { number, sender: 'alex' }));
    const run = await harness.runOf(sha, (one) => one.phase === 'awaiting');
    const since = now();
    expect(await refusalOf(harness, run, throughAws('robin'))).toMatch(/robin wrote the commit or started the run/);
    expect(writes(since)).toEqual([]);
    expect((await harness.runOf(sha, () => true)).phase).toBe('awaiting');
  });
});

describe('a caller who can record decisions', () => {
  it('cannot approve with only write access, an unmapped principal or another user’s principal', async () => {
    knowPeople();
    const pull = openPull(harness, 'asked', live('ASKED'));
    await deliverPull(harness, pull, 'opened');
    const run = await harness.runOf(pull.sha, (one) => one.phase === 'awaiting');
    const since = now();
    harness.sim.control.edit('github.role', { login: 'alex', role: 'write' });
    expect(await refusalOf(harness, run, throughAws('alex'))).toMatch(/alex needs the maintain or admin role/);
    expect(
      await refusalOf(harness, run, { ...throughAws('robin'), principal: 'arn:aws:iam::123456789012:user/stranger' }),
    ).toMatch(/does not map \S+stranger to a GitHub user/);
    expect(
      await refusalOf(harness, run, { ...throughAws('Robin'), principal: throughAws('alex').principal as string }),
    ).toMatch(/to alex, not to Robin/);
    expect(writes(since)).toEqual([]);
    expect((await harness.runOf(pull.sha, () => true)).phase).toBe('awaiting');
  });

  it('cannot pose as a local user whatever the functions’ variables say', async () => {
    const deployed = await openEmulatorHarness({ environment: { LOCAL_EMULATOR: 'yes' } });
    try {
      const pull = openPull(deployed, 'asked', live('ASKED'));
      await deliverPull(deployed, pull, 'opened');
      const run = await deployed.runOf(pull.sha, (one) => one.phase === 'awaiting');
      expect(await refusalOf(deployed, run, { name: 'alex', through: 'machine' })).toMatch(/unverified local user/);
      expect((await deployed.runOf(pull.sha, () => true)).phase).toBe('awaiting');
    } finally {
      await deployed.stop();
    }
  });
});

const throughAws = (name: string): Person => ({
  name,
  through: 'aws',
  principal: `arn:aws:iam::123456789012:user/${name}`,
});

/** Maps robin and alex to principals. Production lists no approvers, so maintainers may approve. */
function knowPeople(): void {
  const people = ['robin', 'alex'].map((name) => ({ github: name, aws: throughAws(name).principal }));
  onMain({ 'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { staging: { approvers: people } } }) });
}

/** Records an approval directly and resumes the run. Returns the reason why it was refused. */
async function refusalOf(at: EmulatorHarness, run: Run, person: Person): Promise<string> {
  const question = { ...(run.approval.request as RequestedApproval), run: run.id };
  await recordDecision({ table: at.table, ids: ulids() }, question, {
    verdict: 'approve',
    person,
    at: new Date().toISOString(),
  });
  await queuesOf(at).control({ format: 1, run: run.id, group: run.repository.id });
  return advanceUntil(at.emulator, `the decision of ${person.name} is evaluated`, async () => {
    const [mine] = (await readDecisions(at.table, question)).filter(
      (one) => JSON.stringify(one.person) === JSON.stringify(person),
    );
    return mine?.ignored;
  });
}
