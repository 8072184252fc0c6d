/** `drift accept` for a line in a cluster. */

import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { mergeCommits } from '../../../test/support/harness/approvals.ts';
import { putClusterPolicy, releaseLine } from '../../../test/support/harness/clusters.ts';
import { commitOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import { stackLine } from '../../../test/support/harness/stacks.ts';
import type { RunReport } from '../../model/run/report.ts';
import { renderComment } from '../../render/github/comment.ts';
import { outcomeOf } from '../../render/text/run/outcome.ts';
import { bodyNow, enableDashboard, pushed, rowsNow } from '../../reporting/dashboard/dashboard.fixture.ts';
import { rowState } from '../../store/dashboard/row.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import { appOf, openScope, preview, production } from './cluster.fixture.ts';
import { offering } from './steps.fixture.ts';

const released = { a: '1', b: '1' };
const app = releaseLine(released);
const user = (x: string): object => stackLine('user', { x, host: { from: 'app.namespace' } });
const statuses = ({ lines }: RunReport): object => Object.fromEntries(lines.map(({ id, status }) => [id, status]));
const blocked = (text: string): object => ({
  status: 'blocked',
  problem: { code: 'DRIFT_CHANGED', message: expect.stringContaining(text) },
});

describe.each([
  ['one job', preview],
  ['approvals', production],
])('with %s', (_, where) => {
  async function accepted(live: Record<string, string>): Promise<ReturnType<typeof openScope>> {
    const self = openScope(where);
    await self.apply([app, user('1')]);
    self.shop().live = { ...live };
    expect(statuses(await self.accept('app'))).toEqual({ app: 'unchanged', user: 'unchanged' });
    return self;
  }

  describe.each([
    ['an edit', { a: 'edited', b: '1' }],
    ['a deletion', { b: '1' }],
  ])('%s that is accepted', (_, live) => {
    test('stays while a dependent line is released, and holds its own line’s changes back [MUT-7192]', async () => {
      const { apply, shop } = await accepted(live);

      const report = await apply([releaseLine({ a: '2', b: '2' }), user('2')]);

      expect(statuses(report)).toEqual({ app: 'unchanged', user: 'applied' });
      expect(report.warnings).toMatchObject([
        { message: expect.stringContaining('ConfigMap/web/b'), next: offering({ verb: 'reconcile', line: 'app' }) },
      ]);
      expect(shop()).toMatchObject({ revisions: { length: 1 } });
      expect(shop().live).toEqual(live);
    });

    test('is named in the headline if it holds back the only changes', async () => {
      const { apply, command } = await accepted(live);
      expect(outcomeOf(await command()).title).toBe('Nothing to change in 2 lines');
      const report = await apply([releaseLine({ a: '1', b: '2' }), user('1')]);
      expect(outcomeOf(report).title).toBe('Accepted drift holds back the changes of 1 line');
    });

    test('blocks the line once the acceptance has expired', async () => {
      const { harness, command, shop } = await accepted(live);
      harness.clock.advance(2 * 86_400_000);
      expect(appOf(await command())).toMatchObject(blocked('ended at'));
      expect(shop().live).toEqual(live);
    });

    test('is overwritten by a reconcile, after which a new edit can be accepted at once', async () => {
      const { accept, command, shop } = await accepted(live);
      await command({ options: { busy: 'fail', reconcile: ['app'] } });
      expect(shop().live).toEqual(released);
      shop().live['b'] = 'edited';
      expect(await accept('app')).toMatchObject({ status: 'complete' });
      expect(shop().live).toEqual({ a: '1', b: 'edited' });
    });
  });

  test.each([
    ['another value', { a: 'again', b: '1' }],
    ['another object', { a: 'edited', b: 'edited' }],
    ['a deletion', { a: 'edited' }],
  ])('a further edit blocks the line until it is accepted too: %s', async (_, live) => {
    const { accept, command, shop } = await accepted({ a: 'edited', b: '1' });
    shop().live = { ...live };
    expect(appOf(await command())).toMatchObject(blocked('differs from the drift that'));
    expect(await accept('app')).toMatchObject({ status: 'complete' });
    expect(shop().live).toEqual(live);
  });

  test('an acceptance covers only the edit that was reported', async () => {
    const { accept, apply, command, shop } = openScope(where);
    await apply([app]);
    shop().live['a'] = 'reported';
    expect(renderComment(await command()).body).toMatch(/accept app (--)?until/);
    shop().live['a'] = 'unseen';
    expect(appOf(await accept('app'))).toMatchObject(blocked('differs'));
  });

  test('the line is released once the repository has every edit, which ends the acceptance', async () => {
    const { apply, command, shop } = await accepted({ a: 'x', b: 'y' });
    expect(appOf(await apply([releaseLine({ a: 'x', b: '1', c: '1' })]))?.status).toBe('unchanged');
    expect(appOf(await apply([releaseLine({ a: 'x', b: 'y', c: '1' })]))?.status).toBe('applied');
    shop().live = { a: 'x', b: 'y' };
    await command();
    expect(shop().live).toEqual({ a: 'x', b: 'y', c: '1' });
  });

  test('a release that removes the edited object leaves it', async () => {
    const { apply, shop } = await accepted({ a: 'edited', b: '1' });
    expect(await apply([releaseLine({ b: '1' }), user('1')])).toMatchObject({ status: 'complete' });
    expect(shop().live).toEqual({ a: 'edited', b: '1' });
  });

  test('a line without drift has nothing to accept', async () => {
    const { accept, apply, command, shop } = openScope(where);
    await apply([app]);
    expect(appOf(await accept('app'))?.problem?.code).toBe('NOTHING_TO_ACCEPT');
    shop().live['a'] = 'edited';
    expect(appOf(await command())).toMatchObject(blocked('data.value'));
  });

  test('an ignored edit is overwritten with a warning, unless it is accepted', async () => {
    const { harness, accept, apply, command, shop } = openScope(where);
    putClusterPolicy(harness, { drift: { ignore: [{ line: 'app', path: 'data', reason: 'tuned by hand' }] } });
    await apply([app]);
    shop().live['a'] = 'edited';
    const id = await harness.command({ commit: 'c1', ...where });
    await harness.quiet();
    const { warnings, overwrites } = await harness.report(id);
    expect(JSON.stringify(where === preview ? warnings : overwrites)).toContain('ConfigMap/web/a');
    shop().live['a'] = 'edited';
    await accept('app');
    await command();
    expect(shop().live['a']).toBe('edited');
  });
});

test('a rule that allows every update neither overwrites an accepted edit nor an ignored one', async () => {
  const { harness, accept, command, commit, shop } = openScope(production);
  const rules = parse('[{ name: updates, match: { line: app, action: update }, then: allow, including: [code] }]');
  putClusterPolicy(harness, { drift: { ignore: [{ line: 'app', path: 'data', reason: 'tuned by hand' }] } }, { rules });
  await mergeCommits(harness, commit([app]));
  await command();
  async function release(b: string): Promise<string> {
    const name = commit([releaseLine({ a: '1', b })]);
    await mergeCommits(harness, name);
    const id = await harness.command({ commit: name, ...production });
    await harness.quiet();
    return (await harness.report(id)).status;
  }
  expect(await release('2')).toBe('complete');
  shop().live['a'] = 'edited';
  expect(await release('3')).toBe('awaiting');
  await accept('app');
  expect(await release('4')).toBe('complete');
  expect(shop().live).toEqual({ a: 'edited', b: '2' });
});

test('a scan and the dashboard list an accepted edit without a checkbox, and a further edit as drift', async () => {
  const where = { environment: 'staging', scope: 'main', branch: 'main' };
  const { harness, accept, shop } = openScope(where);
  enableDashboard(harness, '{drift: {enabled: true}, stacks: {}, secrets: ["env://*"]}');
  await pushed(harness, 'c0', [app]);
  async function scanned(slot: string): Promise<string[]> {
    harness.clock.advance(60_000);
    const target = {
      repository,
      plan: { name: 'main', path: planPath },
      environment: 'staging',
      commit: commitOf('c0'),
    };
    await startScan(harness.world(), { ...target, scan: { by: 'schedule', slot } });
    await harness.quiet();
    return rowsNow(harness)
      .filter(({ line }) => line === 'app')
      .map(rowState);
  }
  shop().live['a'] = 'edited';
  expect(await scanned('first')).toEqual(['drift']);

  await accept('app');

  expect(await scanned('second')).toEqual(['in-sync']);
  expect(bodyNow(harness)).toMatch(/accepted.*ConfigMap\/web\/a/i);
  expect(bodyNow(harness)).not.toContain('**Repair**');
  shop().live['b'] = 'edited';
  expect(await scanned('third')).toEqual(['drift']);
});
