/** Known drift and the approval of a Pulumi stack, whose plan reads no live resources. */

import { expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { commitOf, planOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import { commitToChain } from '../../../test/support/harness/promotion.ts';
import { createPulumiHarness, pulumiLine } from '../../../test/support/harness/pulumi.ts';
import { policyFor } from '../../../test/support/harness/rollbacks.ts';
import { renderCheck } from '../../render/github/check.ts';
import { renderComment } from '../../render/github/comment.ts';
import { runNotice } from '../../render/notice.ts';
import { openCard } from '../../render/slack/card.ts';
import { readIn } from '../../render/text/shown-report.ts';
import { startScan } from '../../store/scans/start-scan.ts';

const bucket = (properties: object) => ({ type: 'aws:s3/bucket:Bucket', properties });

async function released(names = ['assets']) {
  const { harness, program, backend, environment, edit } = createPulumiHarness();
  const policy = policyFor('production', { stacks: { env: environment } });
  let [tip, scans] = ['', 0];
  async function request(commit: string, properties: object) {
    tip = commit;
    program(commit, 'net', { resources: Object.fromEntries(names.map((name) => [name, bucket(properties)])) });
    commitToChain(harness, commit, policy, planOf([pulumiLine('net')], { environments: ['production'] }));
    const id = await harness.command({ commit, environment: 'production', scope: 'main', branch: 'main' });
    await harness.quiet();
    return id;
  }
  async function approve(id: string) {
    await answer(harness, await harness.run(id));
    return harness.report(id);
  }
  async function scan() {
    harness.clock.advance(60_000);
    const place = { repository, plan: { name: 'main', path: planPath }, environment: 'production' };
    await startScan(harness.world(), { ...place, commit: commitOf(tip), scan: { by: 'person', slot: `${++scans}` } });
    await harness.quiet();
  }
  await approve(await request('one', { size: 1, tier: 'cold' }));
  return { harness, request, approve, scan, edit, live: () => backend().world()['assets'] };
}

test('a request names the edit that an earlier scan found, and a later scan of it does not ask again', async () => {
  const { harness, request, approve, scan, edit, live } = await released();
  edit('assets', { size: 'CANARY-by-hand', tier: 'cold' });
  await scan();
  const id = await request('two', { size: 2, tier: 'cold' });
  const report = await harness.report(id);
  expect(report.overwrites).toMatchObject([{ kind: 'changed', paths: ['size'], scannedAt: expect.any(String) }]);
  expect(JSON.stringify(report)).not.toContain('CANARY');

  await scan();
  expect(await approve(id)).toMatchObject({ status: 'complete', round: 1 });
  expect(live()).toMatchObject({ size: 2 });
});

test('an edit that a scan finds after the request asks again once, though the new plan is the same', async () => {
  const { harness, request, approve, scan, edit, live } = await released();
  const id = await request('two', { size: 2, tier: 'cold' });
  expect((await harness.report(id)).overwrites).toBeUndefined();
  edit('assets', { size: 7, tier: 'cold' });
  await scan();

  expect(await approve(id)).toMatchObject({
    status: 'awaiting',
    stops: [{ edited: [expect.stringMatching(/::assets$/)], differs: false }],
    overwrites: [{ paths: ['size'] }],
  });
  expect(live()).toMatchObject({ size: 7 });
  await scan();
  expect((await approve(id)).status).toBe('complete');
});

test('an edit of another attribute is not named and stops nothing', async () => {
  const { harness, request, approve, scan, edit } = await released();
  edit('assets', { size: 1, tier: 'warm' });
  await scan();
  const id = await request('two', { size: 2, tier: 'cold' });
  expect((await harness.report(id)).overwrites).toBeUndefined();
  edit('assets', { size: 1, tier: 'hot' });
  await scan();

  expect(await approve(id)).toMatchObject({ status: 'complete', round: 1 });
});

test('one edit among many equal changes is named in every shortened list', async () => {
  const { harness, request, scan, edit } = await released([...Array.from({ length: 60 }, (_, at) => `a${at}`), 'zoo']);
  edit('zoo', { size: 7, tier: 'cold' });
  await scan();
  const report = await harness.report(await request('two', { size: 2, tier: 'cold' }));
  const asked = { repository: repository.id, run: report.run, q: 1, digest: '' };

  for (const shown of [
    renderCheck(report).summary,
    renderComment(report, { longest: 3000 }).body,
    renderComment(readIn('job', report)).body,
    JSON.stringify(openCard(report, { id: 'card', asked })),
    runNotice(report, undefined).rows.join('\n'),
  ])
    expect(shown).toMatch(/Overwrites 1 change made outside Lockkeeper.*zoo` \(line `net`\) was edited/s);
});
