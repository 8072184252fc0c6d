import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { isPausedOrDone } from '../../functions/demo/harness/harness.ts';
import { providerWrites, reportOf } from '../../functions/demo/harness/queries.ts';
import { advanceUntil } from '../../functions/demo/harness/until.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { ulids } from '../../shared/platform/ids.ts';
import { createRun } from '../../shared/store/runs/create-run.ts';
import {
  callback,
  chain,
  closeAndRun,
  db,
  deliverPull,
  env,
  isManaged,
  linesOf,
  openAndRun,
  openPull,
  planOf,
  pushAndRun,
  queuesOf,
  stateOf,
} from './harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { expectChain, expectCleanState, expectIdleInvariants, expectNoSecretAnywhere } from './harness/invariants.ts';

let harness: EmulatorHarness;
beforeAll(async () => {
  harness = await openEmulatorHarness();
});
afterEach(() => expectCleanState(harness));
afterAll(() => harness?.stop());

const writes = (since?: number) => providerWrites(harness, since);
const now = () => harness.sim.requests().at(-1)?.at ?? 0;
const statuses = async (run: Run) =>
  Object.fromEntries((await linesOf(harness, run)).map((line) => [line.spec.id, line.result?.status]));

describe('a resource changed outside Lockkeeper', () => {
  it('fails the line, is reported and is not overwritten [SEC-49]', async () => {
    const { pull } = await openAndRun(harness, 'edited', chain('edited'));
    harness.sim.control.edit('vercel.set', { key: 'APP_MODE', branch: 'edited', value: 'by-hand' });
    const since = now();

    const { pull: next, run } = await pushAndRun(harness, pull, chain('edited'), { 'notes.md': 'nothing' });

    expect(run.outcome).toBe('failed');
    expect(writes(since)).toEqual([]);
    expect((await reportOf(harness, run)).drift.filter(isManaged)).toMatchObject([
      { kind: 'changed', line: 'env', resource: { key: 'env:preview:edited:APP_MODE' } },
    ]);
    const after = await stateOf(harness, next);
    expect(after.comments).toHaveLength(1);
    expect(after.comments[0]?.body).toContain('**DRIFT_CHANGED**');
    expect(after.comments[0]?.body).toContain('APP_MODE (preview, branch edited)');
    expect(after.checks).toMatchObject([{ conclusion: 'failure', summary: expect.stringContaining('DRIFT_CHANGED') }]);
    expect(after.entries).toHaveLength(4);
    const value = harness.sim
      .state()
      .vercel.projects[0]?.variables.find((one) => one.gitBranch === 'edited' && one.key === 'APP_MODE')?.value;
    expect(value).toBe('by-hand');
    await expectChain(harness, next);
  });

  it('is not drift if the plan now has the same value', async () => {
    const { pull } = await openAndRun(harness, 'agreed', chain('agreed'));
    harness.sim.control.edit('vercel.set', { key: 'APP_MODE', branch: 'agreed', value: 'staging' });
    const since = now();

    const { run, pull: next } = await pushAndRun(
      harness,
      pull,
      planOf(db('agreed'), env('agreed', 'staging'), callback('agreed', '[env]')),
    );

    expect(run.outcome).toBe('complete');
    expect(writes(since)).toEqual([]);
    expect((await reportOf(harness, run)).drift.filter(isManaged)).toEqual([]);
    expect((await stateOf(harness, next)).comments[0]?.body).not.toContain('APP_MODE');
    const third = await pushAndRun(
      harness,
      next,
      planOf(db('agreed'), env('agreed', 'live'), callback('agreed', '[env]')),
    );
    expect(third.run.outcome).toBe('complete');
  });

  it('is recreated and reported if it was deleted', async () => {
    const { pull } = await openAndRun(harness, 'gone', chain('gone'));
    harness.sim.control.edit('clerk.delete', { url: 'https://gone.acme.example/cb' });
    const since = now();

    const { run, pull: next } = await pushAndRun(harness, pull, chain('gone'), { 'notes.md': 'again' });

    expect(run.outcome).toBe('complete');
    expect(writes(since).map((write) => `${write.method} ${write.path}`)).toEqual(['POST /redirect_urls']);
    expect((await reportOf(harness, run)).drift.filter(isManaged)).toMatchObject([
      { kind: 'missing', line: 'callback' },
    ]);
    const after = await stateOf(harness, next);
    expect(after.redirects).toHaveLength(1);
    expect(after.comments[0]?.body).toContain('was deleted or renamed outside Lockkeeper. Applying creates it again');
    expect(after.entries).toHaveLength(4);
  });

  it('survives a destroy if it was deleted and recreated [SEC-50]', async () => {
    const { pull } = await openAndRun(harness, 'remade', chain('remade'));
    harness.sim.control.edit('clerk.recreate', { url: 'https://remade.acme.example/cb' });

    const run = await closeAndRun(harness, pull);

    expect(run.outcome).toBe('complete');
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject({
      branches: [],
      variables: [],
      redirects: ['https://remade.acme.example/cb'],
      entries: [],
    });
  });
});

describe('a resource that the line does not own', () => {
  it('is ADOPT_REQUIRED when the line would change it; what the run had made is rolled back', async () => {
    harness.sim.control.edit('vercel.add', { key: 'APP_MODE', branch: 'unknown', value: 'theirs' });

    const { pull, run } = await openAndRun(harness, 'unknown', chain('unknown'));

    expect(run.outcome).toBe('failed');
    expect(await statuses(run)).toMatchObject({ db: 'rolled_back', callback: 'skipped' });
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject({ branches: [], variables: ['APP_MODE'], redirects: [], entries: [] });
    expect(after.comments[0]?.body).toContain('**ADOPT_REQUIRED**');
    expect(after.checks).toMatchObject([{ conclusion: 'failure' }]);
    await expectChain(harness, pull);
  });

  it('is adopted when it is what the line wants, and stays when the pull request closes', async () => {
    harness.sim.control.edit('clerk.add', { url: 'https://found.acme.example/cb' });
    const { pull, run } = await openAndRun(harness, 'found', planOf(callback('found')));
    expect(run.outcome).toBe('complete');
    expect((await stateOf(harness, pull)).entries).toMatchObject([{ createdBy: 'adopted' }]);

    await closeAndRun(harness, pull);

    const after = await stateOf(harness, pull);
    expect(after).toMatchObject({ redirects: ['https://found.acme.example/cb'], entries: [] });
    expect(after.comments[0]?.body).toContain('existed before Lockkeeper managed it');
  });

  it('is OWNED_BY_OTHER_SCOPE when another pull request manages it, which is named [SEC-23]', async () => {
    const first = await openAndRun(harness, 'owner', chain('owner'));
    const since = now();

    const second = await openAndRun(
      harness,
      'wanter',
      planOf(db('wanter'), env('owner', 'other').replace('db.', 'db.')),
    );

    expect(second.run.outcome).toBe('failed');
    const after = await stateOf(harness, second.pull);
    expect(after.comments[0]?.body).toContain('**OWNED_BY_OTHER_SCOPE**');
    expect(after.comments[0]?.body).toContain(`pr-${first.pull.number}`);
    expect(after).toMatchObject({ branches: [], entries: [] });
    expect(writes(since).filter((write) => write.provider === 'vercel')).toEqual([]);
    expect((await stateOf(harness, first.pull)).entries).toHaveLength(4);

    await closeAndRun(harness, first.pull);
    const again = await pushAndRun(harness, second.pull, planOf(db('wanter'), env('owner', 'other')), {
      'notes.md': 'free now',
    });
    expect(again.run.outcome).toBe('complete');
  });
});

describe('a line that fails', () => {
  it('rolls back everything its run created, and the comment says so', async () => {
    harness.sim.control.rule({
      provider: 'clerk',
      on: 'POST /redirect_urls',
      fail: { status: 500, message: 'the fake is tired' },
    });

    const { pull, run } = await openAndRun(harness, 'tired', chain('tired'));

    expect(run.outcome).toBe('failed');
    expect(await statuses(run)).toMatchObject({ db: 'rolled_back', env: 'rolled_back' });
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject({ branches: [], variables: [], redirects: [], entries: [] });
    expect(after.comments[0]?.body).toContain('rolled back');
    expect(after.comments[0]?.body).toContain('**PROVIDER_TRANSIENT**');
    expect(after.checks).toMatchObject([{ conclusion: 'failure' }]);
    expect((await expectChain(harness, pull)).at(-1)).toMatchObject({
      status: 'failed',
      ledger: [{ entries: [] }, { entries: [] }, { entries: [] }],
    });
  });

  it('keeps what an earlier run of the pull request made, and names the update that was not undone', async () => {
    const { pull } = await openAndRun(harness, 'kept', chain('kept'));
    harness.sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', fail: { status: 500 } });

    const { pull: next, run } = await pushAndRun(
      harness,
      pull,
      planOf(db('kept'), env('kept', 'moved'), callback('kept-too', '[env]')),
    );

    expect(run.outcome).toBe('failed');
    expect((await reportOf(harness, run)).notUndone).toEqual(['Vercel variable APP_MODE (preview, branch kept)']);
    const after = await stateOf(harness, next);
    expect(after).toMatchObject({
      branches: ['kept'],
      variables: ['APP_MODE', 'DATABASE_URL'],
      redirects: ['https://kept.acme.example/cb'],
    });
    expect(after.comments[0]?.body).toContain('**Not undone by this run**');
  });

  it.each(['html', 'truncated', 'empty', 'shape', 'null'] as const)(
    'rolls back with PROVIDER_RESPONSE after a malformed create response (%s) [SEC-55]',
    async (nonsense) => {
      harness.sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', nonsense });

      const { pull, run } = await openAndRun(harness, `nonsense-${nonsense}`, chain(`nonsense-${nonsense}`));

      expect(run.outcome).toBe('failed');
      const after = await stateOf(harness, pull);
      expect(after).toMatchObject({ branches: [], variables: [], redirects: [], entries: [] });
      expect(after.comments[0]?.body).toContain('**PROVIDER_RESPONSE**');
    },
  );

  it('names the variable, where to create it, and the line when a provider refuses the credential', async () => {
    harness.sim.control.rule({ provider: 'clerk', on: 'GET /redirect_urls', fail: { status: 401 }, times: 9 });

    const { pull, run } = await openAndRun(harness, 'refused', planOf(callback('refused')));

    expect(run.outcome).toBe('failed');
    const body = (await stateOf(harness, pull)).comments[0]?.body ?? '';
    expect(body).toMatch(/`callback` [^\n]*\*\*PROVIDER_AUTH\*\*[^\n]*Check CLERK_SECRET_KEY\. Create one at https/);
  });

  it('is SECRET_UNRESOLVED, naming secret and line, when a secret of the plan does not exist; nothing is left', async () => {
    const secret = `  - { id: pay, adapter: vercel, op: env, branch: unset, values: { STRIPE_KEY: { secret: 'env://NOWHERE_KEY' } }, depends_on: [db] }\n`;

    const { pull, run } = await openAndRun(harness, 'unset', planOf(db('unset'), secret));

    expect(run.outcome).toBe('failed');
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject({ branches: [], variables: [], entries: [] });
    expect(after.comments[0]?.body).toMatch(/`pay` [^\n]*\*\*SECRET_UNRESOLVED\*\*[^\n]*NOWHERE\\?_KEY/);
  });
});

describe('a rate-limited request', () => {
  it('is retried in place after a short delay', async () => {
    harness.sim.control.rule({
      provider: 'neon',
      on: 'POST /projects/*/branches',
      fail: { status: 429, retryAfter: 1 },
    });

    const { pull, run } = await openAndRun(harness, 'second', planOf(db('second')));

    expect(run.outcome).toBe('complete');
    expect(await stateOf(harness, pull)).toMatchObject({
      branches: ['second'],
      entries: [{ createdBy: 'lockkeeper' }],
    });
    expect((await linesOf(harness, run))[0]?.attempt).toBe(1);
  });

  it('is requeued after a long delay', async () => {
    harness.sim.control.rule({
      provider: 'neon',
      on: 'POST /projects/*/branches',
      fail: { status: 429, retryAfter: 4 },
    });

    const { pull, run } = await openAndRun(harness, 'longer', chain('longer'));

    expect(run.outcome).toBe('complete');
    expect((await linesOf(harness, run)).find((line) => line.spec.id === 'db')?.attempt).toBe(2);
    expect(await stateOf(harness, pull)).toMatchObject({
      branches: ['longer'],
      variables: ['APP_MODE', 'DATABASE_URL'],
    });
  });
});

describe('a run that may not start', () => {
  it('requires approval if a line writes to production', async () => {
    const since = now();
    const live = `  - { id: live, adapter: vercel, op: env, target: production, values: { APP_MODE: live } }\n`;
    const pull = openPull(harness, 'live', planOf(db('live'), live));
    await deliverPull(harness, pull, 'opened');

    const run = await harness.runOf(pull.sha, (one) => one.phase === 'awaiting');

    expect(writes(since)).toEqual([]);
    const after = await advanceUntil(harness.emulator, 'the approval request on the check', async () => {
      const seen = await stateOf(harness, pull);
      return seen.checks[0]?.conclusion === 'action_required' ? seen : undefined;
    });
    expect(after.comments[0]?.body).toContain(run.approval.request?.digest.slice(0, 12));
    expect(after).toMatchObject({ lease: undefined, entries: [] });

    harness.sim.control.edit('github.close', { number: pull.number });
    await deliverPull(harness, pull, 'closed');
    await advanceUntil(harness.emulator, 'the end of the run that asked', async () =>
      (await harness.runs()).find((one) => one.id === run.id && one.outcome === 'superseded'),
    );
  });

  it('reports every plan file error with line and column', async () => {
    const since = now();
    const bad =
      'version: 1\nchanges:\n  - { id: db, adapter: neom, op: branch }\n  - { id: Wrong, adapter: clerk, op: redirect_allow, url: x }\n  - { id: env, adapter: vercel, op: env, values: { A: { from: nobody.url } } }\n';

    const { pull, run } = await openAndRun(harness, 'bad', bad);

    expect(run.outcome).toBe('failed');
    expect(writes(since)).toEqual([]);
    const after = await stateOf(harness, pull);
    for (const code of ['ADAPTER_UNKNOWN', 'PLAN_INVALID', 'REF_UNKNOWN'])
      expect(after.comments[0]?.body).toContain(`**${code}**`);
    expect(after.comments[0]?.body).toMatch(/release\.plan\.yaml:3:\d+/);
    expect(after.comments[0]?.body).toMatch(/release\.plan\.yaml:5:\d+/);
    expect(after.checks).toMatchObject([{ conclusion: 'failure' }]);
    expect(after).toMatchObject({ lease: undefined, entries: [] });
  });
});

describe('a plan file with more errors than fit in a table item', () => {
  it('still ends its run and reports how many were omitted', async () => {
    const wrong = Array.from(
      { length: 3000 },
      (_, at) => `  - { id: line-${at}, adapter: nowhere, op: branch, name: x${at} }\n`,
    );

    const { pull, run } = await openAndRun(harness, 'crowd', planOf(...wrong));

    expect(run.outcome).toBe('failed');
    const after = await stateOf(harness, pull);
    expect(after.comments[0]?.body).toContain('Omitted for length:');
    expect(after.checks).toMatchObject([{ conclusion: 'failure' }]);
  });
});

describe('a plan', () => {
  it('writes nothing to providers or the ledger, and leaves no encrypted values (I4)', async () => {
    const { pull, run } = await openAndRun(harness, 'asked', chain('asked'));
    const before = await stateOf(harness, pull);
    const since = now();
    const { repository, plan, environment, scope, commit, branch, request } = run;
    const asked = {
      purpose: { name: 'plan' } as const,
      repository,
      plan: { name: plan.name, path: plan.path },
      environment,
      scope,
      commit,
      branch,
      options: request.options,
    };

    const id = await createRun(
      { table: harness.table, ids: ulids(), clock: systemClock, queues: queuesOf(harness) },
      'a person asks',
      asked,
    );
    const planned = await advanceUntil(harness.emulator, 'the plan', async () =>
      (await harness.runs()).find((one) => one.id === id && isPausedOrDone(one)),
    );

    expect(planned.outcome).toBe('complete');
    expect((await linesOf(harness, planned)).map((line) => line.result?.status)).toEqual([
      'unchanged',
      'unchanged',
      'unchanged',
    ]);
    expect(writes(since)).toEqual([]);
    const after = await stateOf(harness, pull);
    expect(after.entries).toEqual(before.entries);
    expect(after.lease).toEqual(before.lease);
  });
});

describe('a GitHub outage', () => {
  it('loses the final comment and check, but not the run or receipt', async () => {
    const pull = openPull(harness, 'unseen', chain('unseen'));
    for (const on of [
      'POST /repos/*/*/issues/*/comments',
      'POST /repos/*/*/check-runs',
      'PATCH /repos/*/*/check-runs/*',
    ])
      harness.sim.control.rule({ provider: 'github', on, fail: { status: 500 }, times: 50 });
    const from = harness.logs.lines.length;

    await deliverPull(harness, pull, 'opened');
    const run = await harness.runOf(pull.sha);

    expect(run.outcome).toBe('complete');
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject({ branches: ['unseen'], comments: [], checks: [] });
    expect((await expectChain(harness, pull)).at(-1)).toMatchObject({ run: run.id, status: 'complete' });
    expect(harness.logs.lines.slice(from).join('\n')).toContain('could not publish to GitHub or Slack');

    harness.sim.control.clear();
    const next = await pushAndRun(harness, pull, chain('unseen'), { 'notes.md': 'seen' });
    // If a retry of the refused comment holds the outbox item, the run leaves its comment to a delayed message (P12).
    const comments = await advanceUntil(harness.emulator, 'the comment of the next run', async () => {
      const state = await stateOf(harness, next.pull);
      return state.comments.some(({ body }) => body.includes(next.pull.sha.slice(0, 7))) ? state.comments : undefined;
    });
    expect(comments).toHaveLength(1);
  });
});

describe('an installation without provider credentials', () => {
  let bare: EmulatorHarness;
  beforeAll(async () => {
    bare = await openEmulatorHarness({ environment: { SECRETS_PREFIX: 'lockkeeper/empty' } });
  });
  afterAll(() => bare?.stop());

  it('fails the line with PROVIDER_AUTH, naming the variable and where to create one, and sends the provider nothing', async () => {
    const { pull, run } = await openAndRun(bare, 'bare', planOf(db('bare')));

    expect(run.outcome).toBe('failed');
    expect(bare.sim.requests({ provider: 'neon' })).toEqual([]);
    const after = await stateOf(bare, pull);
    expect(after.comments[0]?.body).toMatch(
      /`db` [^\n]*\*\*PROVIDER_AUTH\*\*[^\n]*NEON_API_KEY[^\n]*console\.neon\.tech/,
    );
    expect(after).toMatchObject({ entries: [], branches: [] });
    await expectIdleInvariants(bare);
    await expectNoSecretAnywhere(bare);
  });
});
