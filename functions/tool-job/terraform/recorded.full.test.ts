import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ToolFailure, ToolOutcome, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { type Called, mixed, type Play, recordedTool, version } from '../../../test/support/tools/terraform/play.ts';
import { type JobFixture, openJobFixture, workOn } from '../job.fixture.ts';

const recording = (name: string) => readFileSync(join(import.meta.dirname, '../../../test/recordings', name), 'utf8');

/** A stack with a scripted tool. */
async function played(
  play: Play,
  more: Partial<ToolWork> = {},
  files: Readonly<Record<string, string>> = {},
  times: object = {},
) {
  const fixture = openJobFixture({ times });
  const tool = recordedTool(fixture.folder, play);
  const source = await fixture.source({ 'stack/main.tf': '# played', ...files });
  const work = workOn(source, more);
  const job = (also: Partial<ToolWork> = {}, meanwhile?: Parameters<JobFixture['job']>[1]) =>
    fixture.job({ ...work, environment: { ...work.environment }, ...also }, meanwhile, { programs: [tool.bin] });
  return { fixture, job, calls: tool.calls };
}

const failed = (outcome: ToolOutcome): ToolFailure & { readonly toolOutput: string } => {
  expect(outcome, outcome.toolOutput).toMatchObject({ did: 'failed' });
  return outcome as ToolFailure & { readonly toolOutput: string };
};

const argumentsOf = (calls: readonly Called[]): string[] =>
  calls.map(({ call, args }) => (call === 'plan' ? 'plan' : args.join(' ')));

/** Returns an approved plan and the work that applies it. */
async function approved(play: Play, more: Partial<ToolWork> = {}) {
  const set = await played(play, more);
  const planned = await set.job();
  if (planned.did !== 'planned') return expect.fail(JSON.stringify(planned));
  const { changes, state } = planned.plan;
  const plan = await set.fixture.saved(planned.plan);
  const apply = (also: Partial<ToolWork> = {}, meanwhile?: Parameters<JobFixture['job']>[1]) =>
    set.job(
      { do: 'apply', approved: { plan, changes, ...(state === undefined ? {} : { state }) }, ...also },
      meanwhile,
    );
  return { ...set, planned: planned.plan, plan, apply };
}

const until = (is: () => boolean): Promise<void> => expect.poll(is).toBe(true);

const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

describe('a plan', () => {
  it('runs in a private checkout, is saved and parsed, and gets variables only from a file', async () => {
    const { job, calls, fixture } = await played(mixed, {
      variables: { rev: 2, db_password: 'CANARY-variable' },
      secretVariables: ['db_password'],
      environment: { GIVEN: 'yes' },
    });
    const outcome = await job();
    expect(outcome, outcome.toolOutput).toMatchObject({
      did: 'planned',
      plan: { state: { serial: 14 }, version: '1.11.4', saved: { bytes: expect.any(String) } },
    });
    expect(argumentsOf(calls())).toEqual([
      'version -json',
      'init -input=false -no-color',
      'state pull',
      'plan',
      expect.stringMatching(/^show -json -no-color .*saved\.tfplan$/),
    ]);
    expect(JSON.stringify(calls().map(({ args }) => args))).not.toContain('CANARY');
    expect(
      calls()
        .find(({ call }) => call === 'plan')
        ?.varFiles.map((text) => JSON.parse(text)),
    ).toEqual([{ rev: 2, db_password: 'CANARY-variable' }]);
    expect(new Set(calls().map(({ cwd }) => cwd))).toEqual(
      new Set([expect.stringMatching(/\/jobs\/lockkeeper-tool_\w+\/source\/stack$/)]),
    );
    expect(calls()[0]?.environment).toMatchObject({ GIVEN: 'yes', TF_IN_AUTOMATION: '1' });
    expect(fixture.leftBehind()).toEqual([]);
  });

  it('lets init add this platform’s hashes to the lock file, but not upgrade providers', async () => {
    const { job, calls } = await played(mixed, {}, { 'stack/.terraform.lock.hcl': '' });
    await job();
    expect(calls()[1]?.args).toEqual(['init', '-input=false', '-no-color']);
  });

  it('can run without a lock, and can be a destroy plan', async () => {
    const { job, calls } = await played(mixed, { lock: false, destroys: true });
    await job();
    expect(calls().find(({ call }) => call === 'plan')?.args).toEqual(
      expect.arrayContaining(['-lock=false', '-destroy']),
    );
  });

  it('reports drift with the changes that would revert it', async () => {
    const { job } = await played(
      { ...mixed, 'show plan': { recording: 'opentofu-drift/plan-drift.json' } },
      { tool: 'tofu' },
    );
    const outcome = await job();
    if (outcome.did !== 'planned') return expect.fail(outcome.toolOutput);
    const drift = outcome.plan.drift
      .filter(({ status }) => status === 'drifted' || status === 'missing')
      .map(({ engine, address, status }) => `${engine} ${status} ${address}`);
    expect(drift).toContain('tofu drifted restapi_object.secretive');
    expect(outcome.plan.changes.map(({ address }) => address)).toContain('restapi_object.secretive');
  });
});

describe('a tool', () => {
  it('is reported if missing', async () => {
    const fixture = openJobFixture();
    const outcome = await fixture.job(
      workOn(await fixture.source({ 'stack/main.tf': '' }), { tool: 'tofu' }),
      undefined,
      { path: fixture.folder },
    );
    expect(failed(outcome)).toMatchObject({ cause: 'tool-missing' });
  });

  it.each([
    ['terraform', '1.4.7', undefined, 'tool-too-old'],
    ['tofu', '1.5.9', undefined, 'tool-too-old'],
    ['terraform', 'a version', undefined, 'tool-too-old'],
    ['terraform', '1.12.0', '1.11.4', 'wrong-version'],
  ] as const)('%s %s is rejected when %s is pinned: %s', async (tool, found, pinned, cause) => {
    const { job, calls } = await played(
      { ...mixed, version: version(found) },
      { tool, ...(pinned === undefined ? {} : { version: pinned }) },
    );
    expect(failed(await job())).toMatchObject({ cause });
    expect(calls()).toHaveLength(1);
  });

  it('ends the job if init fails', async () => {
    const { job, calls } = await played({ ...mixed, init: { exit: 1, stderr: 'Error: no such backend\n' } });
    const outcome = failed(await job());
    expect(outcome).toMatchObject({ cause: 'init-failed' });
    expect(outcome.toolOutput).toContain('no such backend');
    expect(calls()).toHaveLength(2);
  });

  it('may print 50 MB of events, which are truncated in the tool output', async () => {
    const { job } = await played({ ...mixed, plan: { floods: 50, plan: 'the saved plan' } });
    const outcome = await job();
    expect(outcome.did, JSON.stringify(outcome).slice(0, 500)).toBe('planned');
    expect(outcome.toolOutput.length).toBeLessThan(400 * 1024);
  });

  it('is stopped if it prints a 130 MB document', async () => {
    const { job } = await played({ ...mixed, 'show plan': { floods: 130 } });
    expect(failed(await job())).toMatchObject({ cause: 'output-too-large' });
  });

  it.each([
    ['half a plan', recording('terraform/plan-create.json').slice(0, 4000)],
    ['a state', recording('terraform/state.json')],
  ])('fails without being quoted if it prints %s instead of a plan', async (_, stdout) => {
    const { job } = await played({ ...mixed, 'show plan': { stdout } });
    const outcome = failed(await job());
    expect(outcome.cause).toBe('not-understood');
    expect(JSON.stringify(outcome)).not.toContain('CANARY');
  });

  it('fails with the address if it plans an unknown action', async () => {
    const odd = recording('terraform/plan-mixed.json').replace(/"forget"/, '"teleport"');
    const { job } = await played({ ...mixed, 'show plan': { stdout: odd } });
    expect(failed(await job())).toMatchObject({
      cause: 'not-understood',
      diagnostics: [{ kind: 'not-understood', address: 'terraform_data.abandoned' }],
    });
  });
});

describe('a plan that fails', () => {
  it('reports the kind and position of the error, and the recorded state', async () => {
    const { job } = await played({
      ...mixed,
      plan: { recording: 'terraform-drift/plan-provider-down.ndjson', exit: 1 },
    });
    const outcome = failed(await job());
    expect(outcome).toMatchObject({ cause: 'plan-failed' });
    expect(outcome.diagnostics[0]).toMatchObject({ severity: 'error', kind: expect.any(String) });
    expect(new Set(outcome.drift?.map(({ status, fellBackFrom }) => `${status} ${fellBackFrom}`))).toEqual(
      new Set(['recorded plan']),
    );
  });

  it('is busy if the lock is held, but not if the lock request failed', async () => {
    const diagnostic = (detail: string) =>
      `${JSON.stringify({ type: 'diagnostic', diagnostic: { severity: 'error', summary: 'Error acquiring the state lock', detail } })}\n`;
    const held = diagnostic(
      'Error message: conflict\nLock Info:\n  ID:        4c1e\n  Path:      b/terraform.tfstate\n  Operation: OperationTypeApply\n  Who:       grace@build\n  Version:   1.11.4\n  Created:   2026-11-30 02:14:46.722338 +0000 UTC\n  Info:      \n',
    );
    const busy = await played({ ...mixed, plan: { stdout: held, exit: 1 } });
    expect(failed(await busy.job())).toMatchObject({
      cause: 'busy',
      lock: { who: 'grace@build', since: '2026-11-30T02:14:46.722Z', id: '4c1e', operation: 'apply' },
    });
    const refused = await played({ ...mixed, plan: { stdout: diagnostic('Error message: AccessDenied'), exit: 1 } });
    expect(failed(await refused.job())).toMatchObject({ cause: 'plan-failed', diagnostics: [{ kind: 'locked' }] });
  });
});

describe('an apply', () => {
  it('uses exactly the approved plan file', async () => {
    const { apply, calls } = await approved(mixed);
    await apply();
    const applied = calls().filter(({ call }) => call === 'apply');
    expect(applied).toMatchObject([
      {
        plan: 'the saved plan',
        args: ['apply', '-input=false', '-no-color', '-json', expect.stringContaining('approved.plan')],
      },
    ]);
    expect(calls().filter(({ call }) => call === 'plan')).toHaveLength(1);
  });

  it('is refused if the plan file has changes that the plan job did not report', async () => {
    const { apply, calls, planned, plan } = await approved(mixed);
    const unseen = planned.changes.find(({ actions }) => actions.includes('delete'))?.address ?? '';
    const shown = planned.changes.filter(({ address }) => address !== unseen);
    expect(shown.length).toBe(planned.changes.length - 1);
    const state = planned.state as NonNullable<typeof planned.state>;
    const outcome = failed(await apply({ approved: { plan, state, changes: shown } }));
    expect(outcome).toMatchObject({ cause: 'plan-altered', diagnostics: [{ kind: 'not-approved', address: unseen }] });
    expect(calls().some(({ call }) => call === 'apply')).toBe(false);
  });

  it('is refused if a destroy exceeds its allowed addresses', async () => {
    const { job, calls } = await played(mixed, {
      do: 'plan-and-apply',
      destroys: true,
      only: ['terraform_data.made_here'],
    });
    const outcome = failed(await job());
    expect(outcome.cause).toBe('not-approved');
    expect(outcome.planned?.changes.length).toBeGreaterThan(0);
    expect(calls().some(({ call }) => call === 'apply')).toBe(false);
  });

  it('is refused if the state has changed', async () => {
    const moved = { stdout: JSON.stringify({ serial: 15, lineage: '8911af03-bd83-b3f7-c16f-bc6ba0a7316d' }) };
    const { apply, calls } = await approved({
      ...mixed,
      'state pull': [{ recording: 'terraform/state-pull.json' }, moved],
    });
    expect(failed(await apply())).toMatchObject({ cause: 'state-moved', state: { serial: 15 } });
    expect(calls().some(({ call }) => call === 'apply')).toBe(false);
  });

  it.each(['terraform/stale.ndjson', 'opentofu-drift/apply-stale.ndjson'])(
    'writes nothing if the tool rejects the plan as stale: %s',
    async (name) => {
      const { apply } = await approved({ ...mixed, apply: { recording: name, exit: 1 } });
      expect(failed(await apply())).toMatchObject({ cause: 'state-moved', diagnostics: [{ kind: 'stale-plan' }] });
    },
  );

  it('reports changes missing from the state even if the tool succeeded', async () => {
    const outcome = await (await approved(mixed)).apply();
    expect(outcome).toMatchObject({
      did: 'applied',
      differs: expect.arrayContaining(['terraform_data.legacy', 'terraform_data.pool[0]', 'terraform_data.after_read']),
    });
  });

  it('lists finished changes missing from the state after the tool is killed', async () => {
    const { apply } = await approved({
      ...mixed,
      apply: {
        stdout: recording('terraform/apply-create.ndjson').replaceAll(
          'terraform_data.legacy',
          'terraform_data.after_read',
        ),
        dies: true,
      },
    });
    const outcome = failed(await apply());
    expect(outcome).toMatchObject({ cause: 'apply-failed', message: expect.stringContaining('was killed') });
    expect(outcome.diagnostics).toContainEqual({
      severity: 'error',
      kind: 'not-recorded',
      address: 'terraform_data.after_read',
    });
    expect(outcome.notDone).toContain('terraform_data.after_read');
    expect(outcome.done).toEqual([]);
  });

  it('relies on the tool’s events if the state is unreadable', async () => {
    const reported = recording('terraform/apply-create.ndjson').replaceAll(
      'terraform_data.legacy',
      'terraform_data.after_read',
    );
    const { apply } = await approved({
      ...mixed,
      apply: { stdout: reported, exit: 1 },
      'show state': { exit: 1 },
      'state pull': [
        { recording: 'terraform/state-pull.json' },
        { recording: 'terraform/state-pull.json' },
        { exit: 1 },
      ],
    });
    const outcome = failed(await apply());
    expect(outcome.done).toContain('terraform_data.after_read');
    expect(outcome.notDone).toContain('terraform_data.pool[0]');
    expect(outcome.state).toBeUndefined();
  });
});

it('an approved apply reports the values that policy lists', async () => {
  const { apply, plan, planned } = await approved(
    { ...mixed, 'state pull': {}, 'show plan': { recording: 'terraform/plan-create.json' } },
    { show: ['*'] },
  );
  const changes = planned.changes.map(({ shown: _shown, withheld: _withheld, ...change }) => change);
  const outcome = await apply({ approved: { plan, changes } });
  expect(outcome.did === 'applied' && outcome.changes.flatMap(({ shown = [] }) => shown)).toContainEqual({
    path: 'input',
    after: 'ip-1-1',
  });
});

describe('a state that the tool could not save', () => {
  const left = { writes: { 'errored.tfstate': '{}' }, exit: 1 };
  const reported = recording('terraform/apply-create.ndjson').replaceAll(
    'terraform_data.legacy',
    'terraform_data.after_read',
  );

  it('is pushed before the job folder is removed', async () => {
    const { apply, calls } = await approved({ ...mixed, apply: left, 'state push': [{ exit: 1 }, {}] });
    expect(failed(await apply())).toMatchObject({ cause: 'apply-failed', state: { serial: 14 } });
    expect(
      calls()
        .map(({ call }) => call)
        .slice(-5),
    ).toEqual(['apply', 'state push', 'state push', 'state pull', 'show state']);
  });

  it('falls back to the tool’s events if the push fails too', async () => {
    const { apply, calls } = await approved({
      ...mixed,
      apply: { ...left, stdout: reported },
      'state push': { exit: 1 },
    });
    const outcome = failed(await apply());
    expect(calls().filter(({ call }) => call === 'state push')).toHaveLength(3);
    expect(gunzipSync(Buffer.from(outcome.unsavedState ?? '', 'base64')).toString()).toBe('{}');
    expect(outcome.diagnostics).toContainEqual({
      severity: 'error',
      kind: 'not-recorded',
      address: 'terraform_data.after_read',
    });
  });
});

describe('an unavailable backend', () => {
  it('fails the job before the apply, without calling the plan stale', async () => {
    const { apply, calls } = await approved({
      ...mixed,
      'state pull': [{ recording: 'terraform/state-pull.json' }, { exit: 1 }],
    });
    expect(failed(await apply())).toMatchObject({
      cause: 'apply-failed',
      message: expect.stringContaining('state pull'),
    });
    expect(calls().some(({ call }) => call === 'apply')).toBe(false);
  });
});

describe('a state that cannot be read after an apply', () => {
  it('fails the job and keeps the reported progress', async () => {
    const reported = recording('terraform/apply-create.ndjson').replaceAll(
      'terraform_data.legacy',
      'terraform_data.after_read',
    );
    const { apply } = await approved({ ...mixed, apply: { stdout: reported }, 'show state': { stdout: '{' } });
    const outcome = failed(await apply());
    expect(outcome).toMatchObject({
      cause: 'apply-failed',
      message: expect.stringContaining('the resulting state cannot be read'),
    });
    expect(outcome.done).toContain('terraform_data.after_read');
  });

  it('does not replace the cause of a failed plan', async () => {
    const { job } = await played({
      ...mixed,
      plan: { recording: 'terraform-drift/plan-provider-down.ndjson', exit: 1 },
      'show state': { stdout: '{' },
    });
    expect(failed(await job())).toMatchObject({ cause: 'plan-failed' });
  });
});

describe('a cancelled tool', () => {
  const hour = 3_600_000;
  afterEach(() => void vi.useRealTimers());

  it('is interrupted, and its progress is read from the state', async () => {
    const { apply, calls } = await approved({ ...mixed, apply: { hangs: true } });
    const outcome = await apply({}, async ({ cancel }) => {
      await until(() => calls().some(({ call }) => call === 'apply'));
      await cancel();
    });
    expect(failed(outcome)).toMatchObject({
      cause: 'stopped',
      done: [],
      notDone: expect.arrayContaining(['terraform_data.legacy']),
    });
    expect(
      calls()
        .slice(-2)
        .map(({ call }) => call),
    ).toEqual(['state pull', 'show state']);
  });

  it('gets a second interrupt before it is killed, so that it releases its lock', async () => {
    const { job, calls } = await played({ ...mixed, plan: { hangs: true, hears: 2 } }, {}, {}, { graceMs: 3 * hour });
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const outcome = await job({}, async ({ cancel }) => {
      await until(() => calls().some(({ call }) => call === 'plan'));
      await cancel();
      await until(() => calls().some(({ call }) => call === 'interrupt ignored'));
      vi.advanceTimersByTime(2 * hour);
    });
    expect(failed(outcome)).toMatchObject({ cause: 'stopped' });
    expect(calls().at(-1)).toMatchObject({ call: 'interrupted' });
  });

  it('is killed with its children if it ignores interrupts', async () => {
    const { job, calls, fixture } = await played(
      { ...mixed, plan: { hangs: true, deaf: true } },
      { timeoutMs: hour },
      {},
      { graceMs: hour },
    );
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const memory = vi.spyOn(process, 'availableMemory').mockReturnValue(8 * 1024 ** 3);
    onTestFinished(() => memory.mockRestore());
    const outcome = await job({}, async () => {
      await until(() => calls().some(({ call }) => call === 'plan'));
      vi.advanceTimersByTime(hour);
      await until(() => calls().some(({ call }) => call === 'interrupt ignored'));
      vi.advanceTimersByTime(hour);
    });
    expect(failed(outcome)).toMatchObject({
      cause: 'timed-out',
      warnings: expect.arrayContaining([
        { code: 'TOOL_WARNING', message: expect.stringMatching(/GOMEMLIMIT=2GiB.*GOGC: "100"/) },
      ]),
    });
    for (const { pid } of calls()) expect(isAlive(pid)).toBe(false);
    expect(fixture.leftBehind()).toEqual([]);
  });
});

describe('a planted secret (I1)', () => {
  it('in a resource address blocks a plan-and-apply job', async () => {
    const { job, calls } = await played(mixed, { mask: ['terraform_data.pool'] });
    const outcome = failed(await job({ do: 'plan-and-apply' }));
    expect(outcome).toMatchObject({
      cause: 'plan-failed',
      diagnostics: [0, 1].map((at) => ({ kind: 'secret-in-address', address: `[REDACTED][${at}]` })),
    });
    expect(argumentsOf(calls()).filter((args) => args.startsWith('apply'))).toEqual([]);
  });

  it('never leaks from variables, state, plan, environment, errors or lock details [SEC-45]', async () => {
    const secrets = { db_password: 'CANARY-variable-2f8c', masked: 'CANARY-masked-77aa' };
    const said = `CANARY-variable-2f8c and CANARY-masked-77aa and CANARY-db-password-9f31\n`;
    const error = `${JSON.stringify({ type: 'diagnostic', diagnostic: { severity: 'error', summary: said, detail: said, address: 'terraform_data.pool[0]' } })}\n`;
    const lock = `${JSON.stringify({ type: 'diagnostic', diagnostic: { severity: 'error', summary: 'Error acquiring the state lock', detail: 'Lock Info:\n  ID: CANARY-masked-77aa\n  Who: CANARY-variable-2f8c\n' } })}\n`;
    const work = {
      variables: { db_password: secrets.db_password },
      secretVariables: ['db_password'],
      mask: [secrets.masked],
      environment: { TOKEN: secrets.masked },
      show: ['terraform_data#input', 'terraform_data#output'],
    };
    const outcomes: ToolOutcome[] = [];
    for (const plan of [
      { recording: 'terraform/plan-mixed.ndjson', stderr: said },
      { stdout: error, stderr: said, exit: 1 },
      { stdout: lock, exit: 1 },
    ]) {
      const set = await played({ ...mixed, init: { stdout: said, stderr: said }, plan }, work);
      outcomes.push(await set.job());
      expect(JSON.stringify(set.calls().map(({ args }) => args))).not.toContain('CANARY');
    }
    const set = await approved({ ...mixed, apply: { stdout: error, stderr: said, exit: 1 } }, work);
    outcomes.push(await set.apply());
    for (const outcome of outcomes) {
      expect(outcome.toolOutput.length).toBeGreaterThan(0);
      // Sensitive outputs are meant to be returned, encrypted and marked, for later lines.
      const published = outcome.did === 'planned' ? { ...outcome, plan: { ...outcome.plan, outputs: {} } } : outcome;
      expect(JSON.stringify(published)).not.toContain('CANARY');
    }
  });
});
