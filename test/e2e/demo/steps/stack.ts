import type { Chapter } from '../chapter.ts';
import { dashboardOf, rescan, tickBox } from '../dashboard.ts';
import { check } from '../expect.ts';
import { approve, askedAbout, digestOf, productionVariables, pushToMain } from '../gate.ts';
import { mark, reportOf, runOf, short, statuses, writesSince } from '../moves.ts';
import { stackPlan, stackPolicy } from '../plans.ts';
import { applyByHand, shopRoot, toolHere } from '../stack-tool.ts';

export const stack: Chapter = {
  name: 'stack',
  title: 'Terraform changes use the same approval flow',
  after: ['production', 'drift'],
  async needs() {
    return (await toolHere()) ? undefined : 'neither `terraform` nor `tofu` is installed';
  },
  async tell(world, page) {
    const tool = (await toolHere()) ?? 'terraform';
    const root = shopRoot(world);
    const before = mark(world);
    const first = await pushToMain(world, 'A queue for the shop', {
      'infra/main.tf': root,
      'lockkeeper.yaml': stackPolicy,
      'release.plan.yaml': stackPlan(tool, 2),
    });
    const asked = await askedAbout(world, first);
    check(writesSince(world, before).length === 0, 'nothing is written before approval');
    page.step(
      `kim adds a ${tool} root module and a line for it, and pushes ${short(first)}`,
      `A tool job saves the plan file, and Lockkeeper requests approval of ${digestOf(asked).slice(0, 12)}`,
    );
    await approve(world, asked);
    const run = await runOf(world, first, (one) => one.phase === 'done');
    page.run(run, 'approved');
    check(run.outcome === 'complete', 'the approved run is complete', statuses(await reportOf(world, run)));
    check(productionVariables(world)['ORDERS_QUEUE'] === 'shop-orders', 'the output of the stack is a variable of the site', productionVariables(world));
    page.step('kim approves the plan', 'Lockkeeper applies the saved plan and copies its output to the Vercel variable ORDERS_QUEUE');

    await applyByHand(world, tool, root, 3);
    const { number } = await dashboardOf(world, '0 pending');
    page.run(await rescan(world, number, 'robin'));
    await dashboardOf(world, '1 pending');
    page.step('lou applies the module manually with a different size, and robin selects “Rescan all”', `#${number} shows the stack with pending changes`);
    const tick = await tickBox(world, number, 'apply', 'robin', 'shop');
    page.run(tick, 'ticked');
    check(tick.outcome === 'complete', 'the run requested from the dashboard is complete', statuses(await reportOf(world, tick)));
    await dashboardOf(world, '0 pending');
    page.step('robin selects the stack’s checkbox', 'Lockkeeper plans again, confirms that the changes match the dashboard, and applies them');
  },
};
