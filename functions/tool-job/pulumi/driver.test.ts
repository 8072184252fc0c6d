import { describe, expect, it } from 'vitest';
import { afterApply } from '../../../shared/model/iac/known-edit.ts';
import { demo, openPulumiFixture, recording } from './driver.fixture.ts';

const bucket = (properties: object, options: object = {}) => ({ type: 'aws:s3/bucket:Bucket', properties, options });
const three = {
  resources: { a: bucket({ key: 'a', size: 1 }), 'b.v2': bucket({ key: 'b', of: '${a.id}' }), c: bucket({ key: 'c' }) },
  outputs: { url: '${a.id}', said: 'hello' },
};
const resized = { ...three, resources: { ...three.resources, a: bucket({ key: 'a', size: 2 }) } };

describe('the Pulumi driver', () => {
  it('plans, applies the saved plan, and then finds no changes', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    const plan = await fixture.plan();
    expect(plan.changes.map(({ address, actions }) => `${actions.join('+')} ${address}`)).toEqual([
      'create output.said',
      'create output.url',
      `create ${demo('a')}`,
      `create ${demo('b.v2')}`,
      `create ${demo('c')}`,
    ]);
    expect(plan).toMatchObject({
      version: '3.259.0',
      drift: [],
      outputs: { said: { value: 'hello', sensitive: false } },
      saved: { sha256: expect.stringMatching(/^[0-9a-f]{64}$/) },
    });
    expect(plan.outputs).not.toHaveProperty('url');
    const applied = await fixture.apply(plan);
    expect(applied).toMatchObject({
      differs: [],
      resources: [demo('a'), demo('b.v2'), demo('c')],
      outputs: { url: { value: 'a-1', sensitive: false } },
    });
    expect(applied.changes).toEqual(plan.changes);
    expect(fixture.calls.at(-4)).toBe('up --yes --json --non-interactive --color never --stack dev --plan');
    const again = await fixture.plan();
    expect(again.changes).toEqual([]);
    expect(again.outputs).toEqual({
      said: { value: 'hello', sensitive: false },
      url: { value: 'a-1', sensitive: false },
    });
  });

  it('refuses an output that the program does not export, and accepts one that is not known yet', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    expect(await fixture.failure(fixture.planAndApply({ outputs: { named: ['uri'], used: [] } }))).toMatchObject({
      cause: 'output-missing',
    });
    expect(fixture.backend().world()).toEqual({});
    expect((await fixture.planAndApply({ outputs: { named: ['url'], used: ['url'] } })).outputs).toHaveProperty('url');
  });

  it('does not update if a fresh preview differs, and returns that preview', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    await fixture.planAndApply();
    fixture.program({ ...three, resources: { ...three.resources, a: bucket({ key: 'a', size: 2 }) } });
    const plan = await fixture.plan();
    fixture.program({ ...three, resources: { ...three.resources, a: bucket({ key: 'a', size: 3 }) } });
    const failed = await fixture.failure(fixture.apply(plan));
    expect(failed).toMatchObject({
      cause: 'state-moved',
      planned: { changes: [{ address: demo('a'), actions: ['update'], paths: ['size'] }] },
    });
    expect(fixture.calls.filter((call) => call.startsWith('up'))).toHaveLength(1);
    expect(fixture.backend().world()).toMatchObject({ a: { size: 1 } });
  });

  it('detects a changed state value even if the actions are the same', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    await fixture.planAndApply();
    fixture.program({ ...three, resources: { ...three.resources, a: bucket({ key: 'a', size: 2 }) } });
    const plan = await fixture.plan();
    const state = fixture.backend().read('dev');
    if (state === undefined) throw new Error('there is no stack');
    const resources = state.resources.map((one) =>
      one.urn === demo('a') ? { ...one, outputs: { ...one.outputs, extra: 'moved' } } : one,
    );
    fixture.backend().write('dev', { ...state, resources });
    expect(await fixture.failure(fixture.apply(plan))).toMatchObject({ cause: 'state-moved' });
  });

  it('fails before writing if a secret was rotated, and reveals neither value (I1)', async () => {
    const fixture = openPulumiFixture();
    const resources = {
      first: bucket({ key: 'first', size: 1 }),
      secretive: bucket({ key: 's', password: '${config.password}' }),
    };
    fixture.program({ resources });
    const secrets = (password: string) => ({ variables: { password }, secretVariables: ['password'] });
    const plan = await fixture.plan(secrets('CANARY-rotated-1'));
    const failed = await fixture.failure(fixture.apply(plan, secrets('CANARY-rotated-2')));
    expect(failed).toEqual({
      did: 'failed',
      cause: 'state-moved',
      message: 'Pulumi rejected the saved plan as out of date. Nothing was applied.',
      diagnostics: [{ severity: 'error', kind: 'violates-plan', address: demo('secretive'), path: 'password' }],
    });
    expect(fixture.backend().world()).toEqual({});
    expect(JSON.stringify([plan.changes, failed])).not.toContain('CANARY');
    expect(fixture.log()).toContain('violates plan');
    expect(fixture.log()).not.toContain('CANARY-rotated-2');
  });

  it('reports drift without values for a recheck, and does not revert it', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    await fixture.planAndApply();
    fixture.program(resized);
    fixture.edit('a', { size: 7 });
    fixture.edit('c', undefined);
    fixture.calls.length = 0;
    const plan = await fixture.plan({ drift: true });
    expect(plan.changes).toMatchObject([{ address: demo('a'), actions: ['update'] }]);
    expect(plan.drift.map(({ status, address }) => `${status} ${address}`).sort()).toEqual([
      `drifted ${demo('a')}`,
      `in-sync ${demo('b.v2')}`,
      `missing ${demo('c')}`,
    ]);
    expect(plan.drift[0]).toMatchObject({
      engine: 'pulumi',
      read: 'refresh',
      member: 'infra#dev',
      observedAt: expect.any(String),
    });
    expect(JSON.stringify(plan.drift)).not.toContain('7,');
    expect(fixture.calls.slice(2, 4)).toEqual([
      'preview --json --non-interactive --color never --stack dev --save-plan --event-log --show-sames --show-replacement-steps',
      'refresh --preview-only --json --non-interactive --color never --stack dev',
    ]);
  });

  it('reads nothing for a recheck if the plan changes no existing resource', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    expect((await fixture.plan({ drift: true })).changes).not.toEqual([]);
    expect(fixture.calls.filter((call) => call.startsWith('refresh'))).toEqual([]);
  });

  it('retries only the changed resources for a recheck, and warns if one stays unread', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    await fixture.planAndApply();
    fixture.program(resized);
    fixture.mischief({ unreadable: ['c'], unreached: ['a', 'b.v2'] });
    await fixture.plan({ drift: true });
    expect(fixture.calls.flatMap((call) => call.split('--target ').slice(1))).toEqual([demo('a')]);
    expect(fixture.warnings).toEqual([]);
    fixture.mischief({ unreadable: ['a'] });
    await fixture.plan({ drift: true });
    expect(fixture.warnings).toEqual([expect.stringContaining('may have missed an outside edit')]);
  });

  it('refreshes for a repair only if the check finds drift', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    await fixture.planAndApply();
    const clean = await fixture.plan({ drift: true, refresh: true });
    expect(clean.changes).toEqual([]);
    expect(fixture.calls.some((call) => call.includes('--refresh'))).toBe(false);
    fixture.edit('a', { size: 7 });
    fixture.edit('c', undefined);
    const plan = await fixture.plan({ drift: true, refresh: true });
    expect(
      plan.changes.map(({ address, actions, paths }) => `${actions.join('+')} ${address} ${paths.join()}`),
    ).toEqual([`update ${demo('a')} size`, `create ${demo('c')} `]);
    fixture.calls.length = 0;
    expect(await fixture.apply(plan, { drift: true, refresh: true })).toMatchObject({ differs: [] });
    expect(fixture.calls.find((call) => call.startsWith('up'))).toContain('--plan --refresh');
    expect(fixture.backend().world()).toMatchObject({ a: { size: 1 }, c: { key: 'c' } });
    const gone = await fixture.failure(fixture.apply(plan, { drift: true, refresh: true }));
    expect(gone).toMatchObject({ cause: 'state-moved', planned: { changes: [] } });
  });

  it('keeps reporting an edit that a repair has copied into the state, until it is undone', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    await fixture.planAndApply();
    fixture.edit('a', { size: 7 });
    fixture.edit('c', { acl: 'public' });
    const repair = { drift: true, refresh: true } as const;
    const plan = await fixture.plan(repair);
    await fixture.apply(plan, repair);
    const knownEdits = afterApply(plan.edits ?? [], plan.changes);
    const drifted = async (more: object) =>
      (await fixture.plan({ ...repair, ...more })).drift
        .filter(({ status }) => status !== 'in-sync')
        .map(({ address, attributes }) => [address, attributes?.map(({ path }) => path)]);

    expect(fixture.backend().world()).toMatchObject({ a: { size: 1 }, c: { acl: 'public' } });
    expect(await drifted({})).toEqual([]);
    expect(await drifted({ knownEdits })).toEqual([[demo('c'), ['acl']]]);
    fixture.edit('c', { acl: '' });
    expect(await drifted({ knownEdits })).toEqual([]);
  });

  it('reports drift even if the repair preview fails', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    await fixture.planAndApply();
    fixture.edit('c', undefined);
    fixture.mischief({ fails: { 'refresh:c': 'CANARY-in-an-error' } });
    expect(await fixture.failure(fixture.plan({ drift: true, refresh: true }))).toMatchObject({
      cause: 'plan-failed',
      drift: [{ status: 'in-sync' }, { status: 'in-sync' }, { status: 'missing', address: demo('c') }],
    });
  });

  it('checks the other resources when one cannot be read', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    await fixture.planAndApply();
    fixture.edit('c', { key: 'other' });
    fixture.mischief({ unreadable: ['a'], unreached: ['b.v2', 'c'] });
    const { drift } = await fixture.plan({ drift: true, refresh: true });
    expect(
      Object.fromEntries(drift.map(({ address, status, unobserved }) => [address, unobserved?.reason ?? status])),
    ).toEqual({
      [demo('a')]: 'read-failed',
      [demo('b.v2')]: 'in-sync',
      [demo('c')]: 'drifted',
    });
    expect(fixture.calls.filter((call) => call.includes('--target'))).toHaveLength(2);
  });

  it.each([
    [
      'a stream with missing events',
      { stdout: recording('refresh-drift.ndjson').replace(/^.*"op":"update".*\n/m, ''), exit: 0 },
    ],
    [
      'a stream without a summary',
      { stdout: recording('refresh-clean.ndjson').replace(/^.*summaryEvent.*\n/m, ''), exit: 0 },
    ],
    ['a stream of something else', { stdout: recording('preview-replace.ndjson'), exit: 0 }],
    ['a document', { stdout: recording('refresh-drift.json'), exit: 0 }],
  ])('fails the drift check on %s and reports the recorded state', async (_, refresh) => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    await fixture.planAndApply();
    fixture.mischief({ plays: { refresh } });
    for (const lock of [true, false]) {
      const failed = await fixture.failure(fixture.plan({ drift: true, refresh: true, lock }));
      expect(failed).toMatchObject({
        cause: 'plan-failed',
        message: 'Cannot check for drift: Pulumi could not read the live resources.',
        planned: { changes: [] },
      });
      expect(failed.drift?.map(({ status, read, fellBackFrom }) => [status, read, fellBackFrom])).toEqual(
        Array(3).fill(['recorded', 'state', 'refresh']),
      );
    }
    // A recheck goes on, with a warning.
    fixture.program(resized);
    expect(await fixture.plan({ drift: true })).toMatchObject({ changes: [{ address: demo('a') }], drift: [] });
    expect(fixture.warnings).toEqual([expect.stringContaining('may have missed an outside edit')]);
  });

  it('skips the drift check after a failed preview and reports the recorded state', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    await fixture.planAndApply();
    fixture.mischief({ fails: { 'preview:b.v2': 'CANARY-in-an-error' } });
    fixture.calls.length = 0;
    const failed = await fixture.failure(fixture.plan({ drift: true }));
    expect(failed).toMatchObject({
      cause: 'plan-failed',
      message: 'pulumi preview failed.',
      diagnostics: [{ severity: 'error', kind: 'failed', address: demo('b.v2') }],
    });
    expect(failed.drift?.map(({ status }) => status)).toEqual(['recorded', 'recorded', 'recorded']);
    expect(fixture.calls.some((call) => call.startsWith('refresh'))).toBe(false);
    expect(JSON.stringify(failed)).not.toContain('CANARY');
  });

  it('preserves the order of a replacement', async () => {
    const fixture = openPulumiFixture();
    const program = (key: string) => ({
      resources: { a: bucket({ key }), b: bucket({ key }, { deleteBeforeReplace: true }) },
    });
    fixture.program(program('1'));
    await fixture.planAndApply();
    fixture.program(program('2'));
    const plan = await fixture.plan();
    expect(plan.changes).toMatchObject([
      { address: demo('a'), actions: ['create', 'delete'], paths: ['key'], replacePaths: ['key'] },
      { address: demo('b'), actions: ['delete', 'create'] },
    ]);
    expect(await fixture.apply(plan)).toMatchObject({ differs: [], changes: plan.changes });
    expect(fixture.backend().world()).toEqual({ a: { key: '2' }, b: { key: '2' } });
  });

  it('reports where an update deviated from the approved plan (I7)', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    const plan = await fixture.plan();
    const up = recording('up.ndjson').replaceAll('drift-demo', 'shop');
    fixture.mischief({ plays: { up: { stdout: up, exit: 0 } } });
    const applied = await fixture.apply(plan);
    expect(applied.differs).toEqual([demo('secretive', 'pulumi-nodejs:dynamic:Obj')]);
    expect(applied.changes.filter(({ type }) => type !== 'output')).toEqual([]);
  });

  it('compares a destroy with a fresh preview, because Pulumi saves no destroy plan', async () => {
    const fixture = openPulumiFixture();
    fixture.program({
      ...three,
      resources: { ...three.resources, kept: bucket({ key: 'k' }, { retainOnDelete: true }) },
    });
    await fixture.planAndApply();
    const plan = await fixture.plan({ destroys: true });
    expect(plan.saved).toBeUndefined();
    expect(plan.changes.map(({ address, actions }) => `${actions.join('+')} ${address}`)).toEqual([
      'delete output.said',
      'delete output.url',
      `delete ${demo('a')}`,
      `delete ${demo('b.v2')}`,
      `delete ${demo('c')}`,
      `forget ${demo('kept')}`,
    ]);
    const moved = { ...plan, changes: plan.changes.filter(({ address }) => address !== demo('c')) };
    expect(await fixture.failure(fixture.apply(moved, { destroys: true }))).toMatchObject({ cause: 'state-moved' });
    expect(await fixture.apply(plan, { destroys: true })).toMatchObject({ differs: [], resources: [], outputs: {} });
    expect(fixture.backend().world()).toEqual({ kept: { key: 'k' } });
  });

  it('reads the progress of a failed update from the state', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    fixture.mischief({ fails: { 'create:b.v2': 'CANARY-in-an-error' } });
    const failed = await fixture.failure(fixture.planAndApply());
    expect(failed).toEqual({
      did: 'failed',
      cause: 'apply-failed',
      message: 'pulumi up failed.',
      diagnostics: [{ severity: 'error', kind: 'failed', address: demo('b.v2') }],
      done: [demo('a')],
      notDone: [demo('b.v2'), demo('c')],
    });
  });

  it('reports the progress of an update that timed out', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    fixture.mischief({ hangs: 'create:c' });
    expect(await fixture.failure(fixture.planAndApply())).toMatchObject({
      cause: 'timed-out',
      done: [demo('a'), demo('b.v2')],
      notDone: [demo('c')],
    });
  });

  it('reports a plan violation after a write as a partial apply', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    const plan = await fixture.plan();
    const begun = {
      resourcePreEvent: { metadata: { op: 'create', urn: demo('a'), old: null, new: { urn: demo('a') } } },
    };
    const refusal = {
      diagnosticEvent: {
        urn: demo('b.v2'),
        message: `resource ${demo('b.v2')} violates plan: properties changed: ~~of[{1}!={2}]`,
        severity: 'error',
      },
    };
    fixture.mischief({
      plays: { up: { stdout: [begun, refusal].map((one) => `${JSON.stringify(one)}\n`).join(''), exit: 255 } },
    });
    expect(await fixture.failure(fixture.apply(plan))).toMatchObject({
      cause: 'apply-failed',
      diagnostics: [{ kind: 'violates-plan' }],
      done: [],
      notDone: [demo('a'), demo('b.v2'), demo('c')],
    });
  });

  it('counts a step interrupted by a crash as not done', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    fixture.mischief({ dies: 'create:b.v2' });
    expect(await fixture.failure(fixture.planAndApply())).toMatchObject({
      cause: 'apply-failed',
      message: 'pulumi up was killed.',
      done: [demo('a')],
      notDone: [demo('b.v2'), demo('c')],
    });
  });

  it('relies on the state if the summary counts more than the events', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    fixture.mischief({ omits: 'b.v2' });
    expect(await fixture.failure(fixture.planAndApply())).toMatchObject({
      cause: 'not-understood',
      done: [demo('a'), demo('b.v2'), demo('c')],
      notDone: [],
    });
  });

  it('reports a locked stack as busy, with the holder and time', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    const plan = await fixture.plan();
    fixture.mischief({
      locked:
        'file:///x/.pulumi/locks/organization/shop/dev/1f0a.json: created by ada@laptop (pid 7) at 2026-11-30T20:00:00Z',
    });
    expect(await fixture.failure(fixture.apply(plan))).toMatchObject({
      cause: 'busy',
      lock: { who: 'ada@laptop', since: '2026-11-30T20:00:00.000Z', id: '1f0a' },
    });
    fixture.mischief({
      plays: { up: { stderr: 'error: [409] Conflict: Another update is currently in progress.\n', exit: 255 } },
    });
    expect(await fixture.failure(fixture.apply(plan))).toMatchObject({ cause: 'busy', lock: {} });
  });

  it('previews again as events if the document crashes Pulumi, and warns of the options that it cannot show', async () => {
    const fixture = openPulumiFixture();
    fixture.program({ resources: { a: bucket({ size: 1 }) } });
    await fixture.planAndApply();
    fixture.program({ resources: { a: bucket({ size: 1 }, { protect: true }) } });
    const usual = await fixture.plan();
    expect(fixture.warnings).toEqual([]);
    fixture.mischief({ documentCrashes: true });

    const plan = await fixture.plan();
    expect(plan.changes).toMatchObject([{ address: demo('a'), paths: ['resourceOptions.protect'] }]);
    expect(plan.changes).toEqual(usual.changes);
    expect(fixture.warnings).toEqual([expect.stringContaining('Pulumi crashed while it listed the resource options')]);
    expect(await fixture.apply(plan)).toMatchObject({ changes: plan.changes, differs: [] });
    expect(fixture.backend().read('dev')?.resources).toMatchObject([{ protect: true }]);
  });

  it('reports the error of a preview that fails again after its document crashed', async () => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    fixture.mischief({ documentCrashes: true, fails: { 'preview:c': 'it fails' } });
    expect(await fixture.failure(fixture.plan())).toMatchObject({
      cause: 'plan-failed',
      diagnostics: [{ kind: 'failed', address: demo('c') }],
    });
    expect(fixture.warnings).toEqual([]);
  });

  it.each([
    ['up-violates-plan.ndjson', 'violates-plan'],
    ['up-plan-already-applied.ndjson', 'expected-change-not-seen'],
    ['up-secret-moved.ndjson', 'violates-plan'],
  ])('treats the rejection recorded in %s as a stale plan', async (name, kind) => {
    const fixture = openPulumiFixture();
    fixture.program(three);
    const plan = await fixture.plan();
    fixture.mischief({ plays: { up: { stdout: recording(name), exit: 1 } } });
    const failed = await fixture.failure(fixture.apply(plan));
    expect(failed).toMatchObject({ cause: 'state-moved', diagnostics: [{ kind }] });
    expect(JSON.stringify(failed)).not.toContain('CANARY');
  });

  it.each([
    ['no project', {}, {}, { cause: 'source-unusable' }],
    [
      'a missing stack',
      { root: { path: 'infra', stack: 'nope', varFiles: [] } },
      {},
      { cause: 'plan-failed', diagnostics: [{ kind: 'no-stack' }] },
    ],
    ['a stack that no line names', { root: { path: 'infra', varFiles: [] } }, {}, { cause: 'source-unusable' }],
    [
      'another passphrase',
      {},
      { passphrase: 'x' },
      { cause: 'plan-failed', diagnostics: [{ kind: 'wrong-passphrase' }] },
    ],
    ['no backend', { environment: {} }, {}, { cause: 'init-failed', diagnostics: [{ kind: 'not-logged-in' }] }],
    [
      'a version that is too old',
      {},
      { version: '3.228.9' },
      { cause: 'tool-too-old', message: 'pulumi 3.229.0 or newer is required, but 3.228.9 is installed.' },
    ],
    ['another version than the line pins', { version: '3.259.1' }, {}, { cause: 'wrong-version' }],
    [
      'a preview that is not JSON',
      {},
      { plays: { preview: { stdout: 'Previewing update (dev)\n', exit: 0 } } },
      { cause: 'not-understood' },
    ],
    [
      'a truncated preview',
      {},
      { plays: { preview: { stdout: recording('preview-replace.ndjson').slice(0, 20_000), exit: 0 } } },
      { cause: 'not-understood' },
    ],
    [
      'an operation that is not known',
      {},
      {
        plays: {
          preview: {
            stdout: recording('preview-replace.ndjson').replaceAll('"op":"update"', '"op":"transmute"'),
            exit: 0,
          },
        },
      },
      { cause: 'not-understood' },
    ],
    [
      'packages that cannot be installed',
      {},
      { plays: { install: { stderr: 'error: no such package', exit: 255 } } },
      { cause: 'init-failed' },
    ],
  ] as const)('reports the cause for %s', async (what, more, mischief, expected) => {
    const fixture = openPulumiFixture();
    if (what !== 'no project') fixture.program(three);
    fixture.mischief(mischief);
    expect(await fixture.failure(fixture.plan(more))).toMatchObject(expected);
  });

  it('masks an old secret that a plan violation prints (I1) [SEC-46]', async () => {
    const fixture = openPulumiFixture();
    const program = (size: number) =>
      fixture.program({ resources: { s: bucket({ size, password: '${config.password}' }) } });
    const secrets = (password: string) => ({ variables: { password }, secretVariables: ['password'] });
    program(1);
    await fixture.planAndApply(secrets('CANARY-rotated-1'));
    program(2);
    const plan = await fixture.plan(secrets('CANARY-rotated-1'));
    const failed = await fixture.failure(fixture.apply(plan, secrets('CANARY-rotated-2')));
    expect(failed).toMatchObject({ cause: 'state-moved', diagnostics: [{ kind: 'violates-plan', path: 'password' }] });
    expect(fixture.log()).toContain('violates plan: properties changed');
    expect(fixture.log()).not.toContain('CANARY');
  });

  it('keeps an unmarked copy of a state secret out of the diff and shown values (I1)', async () => {
    const fixture = openPulumiFixture();
    const password = { 'fn::secret': 'CANARY-state' };
    fixture.program({ resources: { a: bucket({ password, size: 1 }) } });
    await fixture.planAndApply();
    fixture.program({ resources: { a: bucket({ password, size: 2, note: 'is CANARY-state' }) } });
    const { diff, changes } = await fixture.plan({ diff: true, show: ['*'] });
    expect(diff).toContain('~ size = 1 -> 2');
    expect(JSON.stringify([diff, changes])).not.toContain('CANARY');
  });

  it('masks environment, configuration and state secrets in a failure (I1)', async () => {
    const fixture = openPulumiFixture();
    fixture.program({
      resources: { a: bucket({ password: { 'fn::secret': 'CANARY-state' }, token: '${config.token}' }) },
    });
    const given = { variables: { token: 'CANARY-config' }, secretVariables: ['token'], mask: ['CANARY-environment'] };
    await fixture.planAndApply(given);
    fixture.program({
      resources: { a: bucket({ password: { 'fn::secret': 'CANARY-state' }, token: '${config.token}', size: 1 }) },
    });
    fixture.mischief({
      fails: { 'update:a': 'PUT with CANARY-state, CANARY-config and CANARY-environment was refused' },
    });
    const failed = await fixture.failure(fixture.planAndApply(given));
    expect(fixture.log()).toContain('was refused');
    expect(`${fixture.log()} ${JSON.stringify(failed)}`).not.toContain('CANARY');
  });

  it('passes configuration values unchanged, including newlines', async () => {
    const fixture = openPulumiFixture();
    fixture.program({ resources: {}, outputs: { text: '${config.text}' } });
    expect((await fixture.plan({ variables: { text: 'two\nlines\n' } })).outputs).toEqual({
      text: { value: 'two\nlines\n', sensitive: false },
    });
  });

  it('passes configuration on stdin and marks sensitive outputs (I1)', async () => {
    const fixture = openPulumiFixture();
    fixture.program({
      resources: { a: bucket({ key: 'a', password: '${config.aws:password}', size: '${config.size}' }) },
      outputs: { password: '${config.aws:password}', list: [1, 2], size: '${config.size}' },
    });
    const given = { variables: { 'aws:password': 'CANARY-config', size: 5 }, secretVariables: ['aws:password'] };
    const plan = await fixture.plan(given);
    expect(fixture.calls.slice(2, 4)).toEqual([
      'config set --non-interactive --color never --stack dev --secret -- aws:password',
      'config set --non-interactive --color never --stack dev --plaintext -- size',
    ]);
    expect(plan.outputs).toEqual({
      list: { value: '[1,2]', structured: true, sensitive: false },
      size: { value: '5', sensitive: false },
    });
    const applied = await fixture.apply(plan, given);
    expect(applied.outputs).toEqual({
      password: { value: 'CANARY-config', sensitive: true },
      list: { value: '[1,2]', structured: true, sensitive: false },
      size: { value: '5', sensitive: false },
    });
    expect(JSON.stringify([fixture.calls, plan.changes, applied.changes])).not.toContain('CANARY');
  });
});
