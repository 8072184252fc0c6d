import type { Chapter } from '../chapter.ts';
import { check } from '../expect.ts';
import { approve, askedAbout, digestOf, productionVariables, pushToMain } from '../gate.ts';
import { checksOf, mark, redirects, reportOf, runOf, short, writesSince } from '../moves.ts';
import { walletCallback, walletPlan } from '../plans.ts';
import { quiet } from '../world.ts';

export const moved: Chapter = {
  name: 'moved',
  title: 'An approved plan becomes stale',
  after: ['production'],
  async tell(world, page) {
    const { control } = world.house.sim;
    const first = await pushToMain(world, 'Wallet', { 'release.plan.yaml': walletPlan('classic') });
    const running = await askedAbout(world, first);
    control.rule({ provider: 'clerk', on: 'POST /redirect_urls', times: 50, fail: { status: 429, retryAfter: 240 } });
    await approve(world, running);
    await quiet(world);
    check(
      world.house.sim.requests({ provider: 'clerk' }).some(({ status }) => status === 429),
      'Clerk returns 429',
    );
    const second = await pushToMain(world, 'Express checkout', { 'release.plan.yaml': walletPlan('express') });
    await runOf(world, second, (run) => run.phase !== 'preparing');
    await quiet(world);
    control.clear();
    page.step(
      `kim approves ${short(first)}, Clerk rate-limits it for 4 minutes, and lou pushes ${short(second)}`,
      'The first run keeps its lease while it waits; the second plans against the half-applied ledger',
    );
    const applied = await runOf(world, first, (run) => run.phase === 'done');
    page.run(applied, 'approved');
    check(applied.outcome === 'complete' && redirects(world).includes(walletCallback), 'the first run is complete', applied.outcome);

    const asked = await askedAbout(world, second);
    const before = mark(world);
    await approve(world, asked);
    const again = await askedAbout(world, second, 2);
    check(writesSince(world, before).length === 0, 'the approved plan is not applied', writesSince(world, before));
    check(digestOf(again) !== digestOf(asked), 'the new approval request has a new digest');
    page.step(
      `The first run finishes, and kim approves the second plan, ${digestOf(asked).slice(0, 12)}`,
      `The plan is stale, so Lockkeeper applies nothing and requests approval of a new plan, ${digestOf(again).slice(0, 12)}`,
    );

    await approve(world, again);
    const run = await runOf(world, second, (one) => one.phase === 'done');
    page.run(run, 'approved twice');
    const { stops = [] } = await reportOf(world, run);
    check(run.outcome === 'complete', 'the run is complete', run.outcome);
    check(stops.map(({ step, cause }) => `${step}: ${cause}`).join() === 'guard: state', 'the receipt records the stale plan', stops);
    check(productionVariables(world)['CHECKOUT_MODE'] === 'express', 'production has the value approved last');
    check(checksOf(world, second).length === 1, 'the commit has one check run', checksOf(world, second).length);
    page.step('kim reviews and approves the new plan', 'Lockkeeper applies it; the receipt records both digests and why the first plan was stale');
  },
};
