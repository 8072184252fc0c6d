/** What a plan of a release shows, when drift blocks it, and what a failed run restores. */

import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { putClusterPolicy, releaseLine } from '../../../test/support/harness/clusters.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { stackLine } from '../../../test/support/harness/stacks.ts';
import { neverReady } from '../../../test/support/ports/fake-clusters.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import { hintOf } from '../../advice/sentences.ts';
import type { Problem } from '../../errors/error.ts';
import { appOf, openScope, preview, production } from './cluster.fixture.ts';
import { offering } from './steps.fixture.ts';

const app = releaseLine({ a: '1' });
const restore = { rollback: 'restore' } as const;
const later = stackLine('later', { x: '1' }, { depends_on: ['app'] });

/** Makes the line `later` fail, after `meanwhile`. */
function failLater({ harness: { runner } }: ReturnType<typeof openScope>, meanwhile = (): void => undefined): void {
  const { tool } = runner;
  runner.tool = (work, at) => {
    if (work.cluster || work.do === 'plan') return tool(work, at);
    meanwhile();
    return { format: 1, toolOutput: '', ...toolFailed('init-failed') };
  };
}

describe.each([
  ['one job', preview],
  ['an approved plan', production],
])('with %s', (_, where) => {
  test('an edit to a field that the line sets blocks it until it is reconciled', async () => {
    const { apply, command, shop } = openScope(where);
    await apply([app]);
    shop().live['a'] = 'edited';
    expect(appOf(await apply([releaseLine({ a: '1', b: '1' })]))).toMatchObject({
      status: 'blocked',
      problem: {
        code: 'DRIFT_CHANGED',
        message: expect.stringContaining('ConfigMap/web/a (data.value)'),
        next: offering({ verb: 'reconcile', line: 'app' }),
      },
    });
    expect(shop().live).toEqual({ a: 'edited' });
    expect(await command({ options: { busy: 'fail', reconcile: ['app'] } })).toMatchObject({ status: 'complete' });
    expect(shop().live).toEqual({ a: '1', b: '1' });
  });

  test('a job learns which revision the ledger knows, so that it notices a lost history', async () => {
    const { harness, apply, command, releases } = openScope(where);
    const recorded = () => harness.runner.began.at(-1)?.work.cluster?.recorded;
    await apply([app]);
    expect(recorded()).toBeUndefined();
    await apply([releaseLine({ a: '2' })]);
    expect(recorded()).toMatchObject({ serial: 1 });
    releases.clear();
    expect(await command({ intent: 'destroy' })).toMatchObject({ status: 'complete' });
    expect(recorded()).toMatchObject({ serial: 2 });
  });

  test('a deleted object, and an edit that the policy ignores, do not block the line', async () => {
    const { harness, apply, shop } = openScope(where);
    const ignore = [{ line: 'app', resource: 'ConfigMap/web/a', path: 'data', reason: 'tuned by hand' }];
    putClusterPolicy(harness, { drift: { ignore } });
    const line = releaseLine({ a: '1', b: '1' });
    await apply([line]);
    shop().live = { a: 'edited' };
    expect(await apply([line])).toMatchObject({ status: 'complete' });
    expect(shop().live).toEqual({ a: '1', b: '1' });
  });

  test('rollback: restore returns a release that does not become ready to its previous revision', async () => {
    const { apply, commit, command, shop } = openScope(where);
    await apply([app]);
    commit([releaseLine({ a: neverReady })], restore);
    const report = await command();
    expect(report).toMatchObject({ status: 'failed', notUndone: [] });
    expect(appOf(report)).toMatchObject({
      notes: { restored: 'helm web/shop (revision 1)' },
      problem: { code: 'WAIT_TIMEOUT' },
    });
    expect(shop()).toMatchObject({ live: { a: '1' }, revisions: { length: 3 } });
    expect(appOf(await apply([app]))?.status).toBe('unchanged');
  });

  test.each([
    ['after', 3, { restored: 'helm web/shop (revision 1)' }],
    ['before', 1, { unrestored: expect.stringContaining('not from the interrupted job') }],
  ])('rollback: restore follows a job that was killed %s it wrote', async (when, length, notes) => {
    const { harness, apply, commit, command, shop } = openScope(where);
    await apply([app]);
    const { tool } = harness.runner;
    harness.runner.tool = async (work, at) => {
      if (work.do === 'plan' || work.restores) return tool(work, at);
      if (when === 'after') await tool(work, at);
      return 'dies';
    };
    commit([releaseLine({ a: '2' })], restore);
    expect(appOf(await command())).toMatchObject({ notes, problem: { code: 'TOOL_FAILED' } });
    expect(shop()).toMatchObject({ live: { a: '1' }, revisions: { length } });
    harness.runner.tool = tool;
    expect(await command()).toMatchObject({ status: 'complete' });
  });

  test('rollback: restore returns it after the failure of a later line too', async () => {
    const self = openScope(where);
    await self.apply([app]);
    failLater(self);
    self.commit([releaseLine({ a: '2' }), later], restore);
    expect(appOf(await self.command())).toMatchObject({
      status: 'rolled_back',
      notes: { restored: expect.any(String) },
    });
    expect(self.shop().revisions).toEqual([{ a: '1' }, { a: '2' }, { a: '1' }]);
  });
});

test('[MUT-473] a job that plans and applies does not overwrite an edit', async () => {
  const { apply, shop } = openScope();
  await apply([app]);
  shop().live['a'] = 'edited';
  expect((await apply([app])).drift).toMatchObject([{ kind: 'changed', resource: { label: 'ConfigMap/web/a' } }]);
  expect(shop().live).toEqual({ a: 'edited' });
});

test('[MUT-474] a restore leaves a release that somebody has upgraded since', async () => {
  const self = openScope();
  await self.apply([app]);
  failLater(self, () => {
    self.shop().revisions.push({ a: 'theirs' });
    self.shop().live = { a: 'theirs' };
  });
  self.commit([releaseLine({ a: '2' }), later], restore);
  expect(appOf(await self.command())?.notes?.['unrestored']).toContain('changed since the run wrote it');
  expect(self.shop().live).toEqual({ a: 'theirs' });
});

test('a restore that fails advises a revert, because undo would not bring the revision back', async () => {
  const { harness, apply, commit, command } = openScope();
  await apply([app]);
  const { tool } = harness.runner;
  harness.runner.tool = async (work, at) => (work.restores ? 'dies' : tool(work, at));
  commit([releaseLine({ a: neverReady })], restore);
  expect(appOf(await command())?.problem).toMatchObject({
    code: 'ROLLBACK_FAILED',
    hint: expect.stringContaining('revert the commit and apply'),
  });
});

test('without rollback: restore, a failed revision stays for the next run', async () => {
  const { apply, shop } = openScope();
  await apply([app]);
  await apply([releaseLine({ a: neverReady })]);
  expect(shop().live).toEqual({ a: neverReady });
  expect(await apply([releaseLine({ a: '2' })])).toMatchObject({ status: 'complete' });
});

test('a first revision that fails stays ours: it can be repaired and removed', async () => {
  const { apply, commit, command, releases } = openScope();
  commit([releaseLine({ a: neverReady })], restore);
  expect(JSON.stringify(await command())).toContain('a first revision is not uninstalled');
  expect(await apply([releaseLine({ b: '1' })])).toMatchObject({ status: 'complete' });
  await command({ intent: 'destroy' });
  expect(releases.size).toBe(0);
});

test('a release whose job was killed after it had installed is ours', async () => {
  const { harness, apply, command, releases } = openScope();
  const { tool } = harness.runner;
  harness.runner.tool = async (work, at) => {
    const outcome = await tool(work, at);
    return releases.size > 0 ? 'dies' : outcome;
  };
  expect(await apply([app])).toMatchObject({ status: 'failed' });
  harness.runner.tool = tool;
  expect(await apply([app])).toMatchObject({ status: 'complete' });
  await command({ intent: 'destroy' });
  expect(releases.size).toBe(0);
});

test("another release's object has a next step of its own, because equal values do not share it", async () => {
  const { harness, apply } = openScope();
  harness.runner.tool = () => ({ format: 1, toolOutput: '', ...toolFailed('owned-by-other') });
  expect(hintOf(appOf(await apply([app]))?.problem as Problem)).toContain('one owner');
});

test('a plan marks what the server did not check, and lists the hooks', async () => {
  const { apply, releases } = openScope();
  expect(appOf(await apply([app], { intent: 'plan' }))).toMatchObject({
    status: 'create',
    notes: {
      unvalidated: 'ConfigMap/web/a (the namespace does not exist yet)',
      hooks: 'Job.batch/web/migrate (pre-install, pre-upgrade)',
    },
  });
  expect(releases.size).toBe(0);
});

test('a release waits for a database that does not exist yet, and passes on its outputs', async () => {
  const { harness, apply, shop } = openScope(production);
  const lines = [
    stackLine('db', { url: 'db.internal' }, { outputs: ['url'] }),
    releaseLine({ database: { urls: [{ from: 'db.url' }] } }, { outputs: ['service.web'] }),
    { id: 'dns', things: { host: { from: 'app.service.web' }, revision: { from: 'app.revision' } } },
  ];
  expect(appOf(await apply(lines, { intent: 'plan' }))).toMatchObject({ status: 'pending', waitingOn: 'db' });
  expect(await apply(lines)).toMatchObject({ status: 'complete' });
  expect(shop().live).toEqual({ database: '{"urls":["db.internal"]}' });
  expect(harness.provider.names()).toEqual(['host=web.web.svc', 'revision=1']);
});

test('when_changed skips the release until its chart or a value changes', async () => {
  const { harness, commit, command } = openScope();
  async function jobsFor(tag: string, files: Record<string, string>): Promise<number> {
    const name = commit([releaseLine({ image: { tag } }, { when_changed: true })]);
    for (const [path, text] of Object.entries(files)) harness.code.commit(commitOf(name), path, text);
    const before = harness.runner.began.length;
    await command();
    return harness.runner.began.length - before;
  }
  await jobsFor('a', { 'deploy/chart/values.yaml': '1' });
  expect(await jobsFor('a', { 'deploy/chart/values.yaml': '1', 'README.md': 'new' })).toBe(0);
  expect(await jobsFor('b', { 'deploy/chart/values.yaml': '1' })).toBe(1);
  expect(await jobsFor('b', { 'deploy/chart/values.yaml': '2' })).toBe(1);
});

test('a rule matches on the kind of an object', async () => {
  const { harness, apply, shop } = openScope(production);
  const rules = parse('[{ name: keep settings, match: { type: ConfigMap, action: delete }, then: deny }]');
  putClusterPolicy(harness, {}, { rules });
  await apply([releaseLine({ a: '1', b: '1' })]);
  expect(await apply([app])).toMatchObject({ problem: { code: 'RULE_DENIED' } });
  expect(shop().live).toEqual({ a: '1', b: '1' });
});

test('a simulation runs no job against a real cluster', async () => {
  const { harness, apply } = openScope(preview, { simulated: true });
  expect(appOf(await apply([app]))?.problem?.code).toBe('STACK_NOT_SIMULATED');
  expect(harness.runner.began).toEqual([]);
});

describe('a saved plan that an earlier run has applied', () => {
  async function released() {
    const scope = openScope(production);
    scope.clusters.at('one').plansByContent = true;
    await scope.apply([app]);
    return scope;
  }

  test('is applied again to revert a failed release', async () => {
    const { apply, shop } = await released();
    expect((await apply([releaseLine({ a: neverReady })])).status).toBe('failed');
    expect(shop().live).toEqual({ a: neverReady });
    expect(appOf(await apply([app]))?.status).toBe('applied');
    expect(shop().live).toEqual({ a: '1' });
  });

  test('is applied again for each repair', async () => {
    const { command, shop } = await released();
    for (const edit of ['first', 'second']) {
      shop().live['a'] = edit;
      await command({ options: { busy: 'fail', reconcile: ['app'] } });
      expect(shop().live).toEqual({ a: '1' });
    }
  });
});

test('a plan during a first install does not take the release for somebody else’s', async () => {
  const { harness, commit, releases } = openScope();
  const { runner } = harness;
  const { tool } = runner;
  let installed: Awaited<ReturnType<typeof tool>> | undefined;
  let plan: string | undefined;
  const sha = commit([app]);
  runner.tool = async (work, at) => {
    if (work.do === 'plan') return tool(work, at);
    const outcome = installed ?? (await tool(work, at));
    if (releases.size === 0) return outcome;
    installed = outcome;
    plan ??= await harness.command({ commit: sha, ...preview, intent: 'plan' });
    return (await harness.run(plan)).outcome === undefined ? 'works' : outcome;
  };
  await harness.command({ commit: sha, ...preview });
  await harness.quiet();
  expect(appOf(await harness.report(plan ?? ''))).toMatchObject({ status: 'unchanged' });
});

test('a destroy names damaged variables at once, and an apply stores them again', async () => {
  const { harness, apply, command, releases } = openScope();
  await apply([app]);
  const [item] = harness.memory.items(({ sk }) => sk === 'LEDGER#app');
  const entries = JSON.parse(JSON.stringify(item?.['entries']).replace(/("lk1[^"]*)[^"]{4}([^"]{8}")/g, '$1AAAA$2'));
  await harness.memory.table.write({ pk: item?.pk ?? '', sk: 'LEDGER#app' }, { set: { entries } }, { is: 'always' });
  const destroy = () => command({ intent: 'destroy' });
  expect(appOf(await destroy())?.problem).toMatchObject({ message: expect.stringContaining('are damaged') });
  await apply([app]);
  expect([(await destroy()).status, releases.size]).toEqual(['complete', 0]);
});

test('a restore that the tool refuses reports its reason, and leaves the failed revision', async () => {
  const { harness, apply, commit, command, shop } = openScope();
  await apply([app]);
  const { tool } = harness.runner;
  harness.runner.tool = async (work, at) =>
    work.restores ? { format: 1, toolOutput: '', ...toolFailed('apply-failed') } : tool(work, at);
  commit([releaseLine({ a: neverReady })], restore);
  expect(appOf(await command())?.problem).toMatchObject({
    code: 'ROLLBACK_FAILED',
    message: expect.stringContaining('The tool says apply-failed.'),
    hint: expect.stringContaining('revert the commit and apply'),
  });
  expect(shop().live).toEqual({ a: neverReady });
});

test('a plan names the objects that it takes over, by their manager, with the fields that they lose', async () => {
  const { harness, apply } = openScope();
  const taken = [
    { address: 'ConfigMap/web/a', from: 'kubectl', removed: [] },
    { address: 'ConfigMap/web/b', from: 'argocd', removed: [...'abcdef'].map((name) => `data.${name}`) },
    { address: 'ConfigMap/web/c', from: 'kubectl', removed: ['data.x', 'data.y'] },
  ];
  const { tool } = harness.runner;
  harness.runner.tool = async (work, at) => {
    const outcome = await tool(work, at);
    return typeof outcome === 'object' && outcome.did === 'planned'
      ? { ...outcome, plan: { ...outcome.plan, taken } }
      : outcome;
  };
  expect(appOf(await apply([releaseLine({ a: '1', b: '1', c: '1' })], { intent: 'plan' }))?.notes).toMatchObject({
    'takes over':
      'ConfigMap/web/a, ConfigMap/web/c (removes data.x, data.y) from kubectl; ConfigMap/web/b (removes 6 of the listed fields) from argocd',
  });
});
