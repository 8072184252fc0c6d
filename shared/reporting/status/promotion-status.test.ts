import { expect, test } from 'vitest';
import { maintainer, repository } from '../../../test/support/harness/harness.ts';
import { type Chain, createChain, decide, linesOf } from '../../../test/support/harness/promotion.ts';
import { startHotfixRun } from '../../lifecycle/control/hotfix-run.ts';
import type { Run } from '../../model/run/run.ts';
import { policyFrom } from '../../policy/read/read.ts';
import { renderComment } from '../../render/github/comment.ts';
import { promotionStatusTexts } from '../../render/text/run/promotion.ts';
import { readIn } from '../../render/text/shown-report.ts';
import { readCurrentReport } from '../../store/runs/reports.ts';
import { withPromotionStatus } from './promotion-status.ts';
import { readStatus } from './read-status.ts';

const names = ['staging', 'canary', 'production'];

async function soakingInFirstOfThree(): Promise<Chain> {
  const chain = createChain({
    events: { push: names },
    environments: {
      staging: {},
      canary: { after: { environment: 'staging', soak: '30m' } },
      production: { after: { environment: 'canary', soak: '30m' }, windows: [{ deny: 'Mon-Sat', zone: 'UTC' }] },
    },
  });
  await chain.merge('one', linesOf('one', names), { environments: names });
  return chain;
}

async function shownReport(chain: Chain, environment: string) {
  const [ports, run] = [chain.harness.world(), chain.runs(environment).at(-1) as Run];
  return withPromotionStatus(ports, run, await readCurrentReport(ports, run));
}

async function hotfixProduction(chain: Chain, skips: ('order' | 'window')[]): Promise<void> {
  const hotfix = { person: maintainer, reason: 'outage', skips, at: '', start: 'fix' };
  await startHotfixRun(chain.harness.world(), chain.runs('production').at(-1) as Run, hotfix);
  await chain.settle();
  await decide(chain);
}

test('the last environment is told where the commit really is, two environments up', async () => {
  const chain = await soakingInFirstOfThree();
  const all = await readStatus(
    chain.harness.world(),
    repository.id,
    policyFrom(JSON.stringify({ version: 1, ...chain.policy })),
  );
  expect(all.at(-1)?.next).toMatchObject([
    { waits: [{ reason: 'soak', text: expect.stringContaining('in staging') }] },
  ]);
});

test('the first environment names the last one only once a hotfix has reached it', async () => {
  const chain = await soakingInFirstOfThree();
  const soaking = expect.stringMatching(/^Soaking until .*, before it goes on to canary\.$/);
  expect(promotionStatusTexts(readIn('comment', await shownReport(chain, 'staging')), String, String)).toEqual([
    soaking,
  ]);
  await hotfixProduction(chain, ['order', 'window']);
  expect(promotionStatusTexts(readIn('comment', await shownReport(chain, 'staging')), String, String)).toEqual([
    soaking,
    'This commit is already in production.',
  ]);
});

test('a job’s summary says that nothing resumes a run when the window opens', async () => {
  const chain = await soakingInFirstOfThree();
  await hotfixProduction(chain, ['order']);
  const report = await shownReport(chain, 'production');
  expect(
    renderComment({
      ...report,
      reader: { ...readIn('terminal', report).reader, mode: 'postgres', installation: undefined },
    }).body,
  ).toContain(
    `Nothing resumes the run by itself. Once the window is open, run \`lockkeeper run retry ${report.run.slice(0, 12)}\``,
  );
  expect(renderComment(report).body).not.toContain('Nothing resumes');
});
