import { approveByCli, approveByComment } from '../actions/approvals.ts';
import { walletCallback, walletPlan } from '../actions/plans.ts';
import {
  approvalsIn,
  digestOf,
  merge,
  productionVariables,
  pushToMain,
  untilApprovalRequested,
} from '../actions/production.ts';
import { checkNoWrites, checksOf, mark, push, redirects, reportOf, runOf, short } from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';
import { untilIdle } from '../context/context.ts';

export const moved: Chapter = {
  name: 'moved',
  title: 'An approved plan becomes stale',
  after: ['production'],
  async run(context, page) {
    const { control } = context.harness.sim;
    const pull = await push(context, 'wallet', 'Wallet', { 'release.plan.yaml': walletPlan('classic') });
    page.run(await runOf(context, pull.sha));
    await untilIdle(context);
    const first = await merge(context, pull);
    const running = await untilApprovalRequested(context, first);
    control.rule({ provider: 'clerk', on: 'POST /redirect_urls', times: 50, fail: { status: 429, retryAfter: 240 } });
    await approveByComment(context, 'alex', pull, running);
    await untilIdle(context);
    const isLimited = context.harness.sim.requests({ provider: 'clerk' }).some(({ status }) => status === 429);
    check(isLimited, 'Clerk returns 429');
    const second = await pushToMain(context, 'Express checkout', { 'release.plan.yaml': walletPlan('express') });
    await runOf(context, second, (run) => run.phase !== 'preparing');
    await untilIdle(context);
    control.clear();
    page.step(
      `alex approves ${short(first)} with a comment on #${pull.number}, Clerk rate-limits it for 4 minutes, and kim pushes ${short(second)}`,
      'The first run keeps its lease while it waits; the second plans against the half-applied ledger',
    );
    const applied = await runOf(context, first, (run) => run.phase === 'done');
    page.run(applied, 'approved');
    const hasRedirect = redirects(context).includes(walletCallback);
    check(applied.outcome === 'complete' && hasRedirect, 'the first run is complete', applied.outcome);
    check(approvalsIn(await reportOf(context, applied)) === 'alex through github', 'the receipt records the comment');

    const asked = await untilApprovalRequested(context, second);
    const before = mark(context);
    await approveByCli(context, 'robin', asked);
    const again = await untilApprovalRequested(context, second, 2);
    checkNoWrites(context, before, 'the approved plan is not applied');
    check(digestOf(again) !== digestOf(asked), 'the new approval request has a new digest');
    page.step(
      `The first run finishes, and robin runs \`lockkeeper approve ${digestOf(asked).slice(0, 12)}\`, signed with an AWS role`,
      `The plan is stale, so Lockkeeper applies nothing and requests approval of a new plan, ${digestOf(again).slice(0, 12)}`,
    );

    await approveByCli(context, 'robin', again);
    const run = await runOf(context, second, (one) => one.phase === 'done');
    page.run(run, 'approved twice');
    const report = await reportOf(context, run);
    check(run.outcome === 'complete', 'the run is complete', run.outcome);
    check(approvalsIn(report).endsWith('robin through aws'), 'the receipt records the signed request');
    const stops = report.stops?.map(({ step, cause }) => `${step}: ${cause}`);
    checkEqual(stops, ['guard: state'], 'the receipt records the stale plan');
    check(productionVariables(context)['CHECKOUT_MODE'] === 'express', 'production has the value approved last');
    check(checksOf(context, second).length === 1, 'the commit has one check run', checksOf(context, second).length);
    page.step(
      'robin reviews and approves the new plan',
      'Lockkeeper applies it; the receipt records both digests and why the first plan was stale',
    );
    page.summary(
      `Production changes while a plan awaits approval. Lockkeeper plans again and asks ${report.decisions?.at(-1)?.person} again.`,
    );
  },
};
