import { approveInSlack } from '../actions/approvals.ts';
import { productionPlan, shopCallback, slackIds } from '../actions/plans.ts';
import {
  approvalsIn,
  digestOf,
  ensurePolicy,
  merge,
  productionVariables,
  untilApprovalRequested,
} from '../actions/production.ts';
import {
  checkNoWrites,
  checksOf,
  commentsOf,
  mark,
  push,
  redirects,
  reportOf,
  runOf,
  short,
} from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';
import { untilIdle } from '../context/context.ts';
import { newestCard } from '../harness/slack.ts';
import { cardExcerpt, cardLines, commentLines } from '../output/excerpts.ts';

export const production: Chapter = {
  name: 'production',
  title: 'A production release requires approval',
  section: 'Releases to production',
  after: [],
  async run(context, page) {
    ensurePolicy(context);
    const files = { 'release.plan.yaml': productionPlan('classic') };
    const pull = await push(context, 'release', 'Take the checkout live', files);
    page.run(await runOf(context, pull.sha));
    const before = mark(context);
    const sha = await merge(context, pull);
    const asked = await untilApprovalRequested(context, sha);
    page.step(
      `kim merges #${pull.number} into main as ${short(sha)}`,
      'Lockkeeper plans the production changes without applying them',
    );
    checkNoWrites(context, before, 'nothing is written before approval');
    checkEqual(checksOf(context, sha)[0]?.conclusion, 'action_required', 'the check requests approval');
    const digest = digestOf(asked);
    const stored = await context.harness.objects.get(`plans/${digest}.json`);
    check(stored !== undefined, 'the plan is stored under its digest');
    const requests = commentsOf(context, pull).filter(({ body }) => body.includes(digest.slice(0, 12)));
    check(requests.length === 1, 'the approval request is posted on the merged pull request', requests.length);
    page.step('The run waits for approval without a lease', `Lockkeeper asks on #${pull.number} and in Slack`);
    page.show(`GitHub, comment on #${pull.number}`, commentLines(requests[0]?.body ?? ''));
    const card = await newestCard(context.harness, 1);
    page.show('Slack, #releases', cardLines(card));
    const excerpt = cardExcerpt(card);
    check(excerpt.join().includes('CHECKOUT_MODE'), 'the Slack card shows the planned change', cardLines(card));
    page.summary(`kim merges #${pull.number}. Lockkeeper changes nothing yet, and shows the plan in Slack:`, excerpt);

    await approveInSlack(context, 'kim');
    await untilIdle(context);
    const refusal = context.harness.sim.state().slack.whispers.find(({ user }) => user === slackIds.kim)?.text ?? '';
    check(refusal.includes('may not approve'), 'kim is told that an author may not approve', refusal);
    check((await runOf(context, sha, () => true)).phase === 'awaiting', 'the run still waits');
    checkNoWrites(context, before, 'the author’s approval writes nothing');
    page.step(
      'kim, who wrote the change, presses Approve in Slack',
      `Lockkeeper refuses: “${refusal.replaceAll('\n', ' ')}”`,
    );

    await approveInSlack(context, 'robin');
    const run = await runOf(context, sha, (one) => one.phase === 'done');
    page.run(run, 'approved');
    const report = await reportOf(context, run);
    check(run.outcome === 'complete', 'the approved run is complete', report.lines);
    check(approvalsIn(report) === 'robin through slack', 'the receipt says who approved', report.decisions);
    checkEqual(productionVariables(context)['CHECKOUT_MODE'], 'classic', 'production has the approved value');
    check(redirects(context).includes(shopCallback), 'the redirect exists', redirects(context));
    checkEqual(checksOf(context, sha)[0]?.conclusion, 'success', 'the check turns green');
    page.step(
      'robin presses Approve in Slack',
      'Lockkeeper verifies that the plan is still current and applies it; the receipt records robin’s approval',
    );
    page.summary(
      `kim wrote it, so kim’s approval is refused. ${report.decisions?.[0]?.person} approves, and Lockkeeper applies the plan.`,
    );
  },
};
