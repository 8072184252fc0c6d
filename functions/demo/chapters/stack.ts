import { approveInSlack } from '../actions/approvals.ts';
import { dashboardOf, rescan, selectCheckbox } from '../actions/dashboard.ts';
import { stackPolicy, withStack } from '../actions/plans.ts';
import {
  digestOf,
  fileOnMain,
  productionVariables,
  pushToMain,
  untilApprovalRequested,
} from '../actions/production.ts';
import { checkNoWrites, mark, reportOf, runOf, short, statuses } from '../actions/pull-requests.ts';
import { applyByHand, installedTool, shopRoot } from '../actions/stack-tool.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';

export const stack: Chapter = {
  name: 'stack',
  title: 'Terraform changes use the same approval flow',
  after: ['production', 'drift'],
  async needs() {
    return (await installedTool()) ? undefined : 'neither `terraform` nor `tofu` is installed';
  },
  async run(context, page) {
    const tool = (await installedTool()) ?? 'terraform';
    const root = shopRoot(context);
    const before = mark(context);
    const first = await pushToMain(context, 'A queue for the shop', {
      'infra/main.tf': root,
      'lockkeeper.yaml': stackPolicy,
      'release.plan.yaml': withStack(fileOnMain(context, 'release.plan.yaml') ?? '', tool),
    });
    const asked = await untilApprovalRequested(context, first);
    checkNoWrites(context, before, 'nothing is written before approval');
    page.step(
      `kim adds a ${tool} root module and a line for it, and pushes ${short(first)}`,
      `A tool job saves the plan file, and Lockkeeper requests approval of ${digestOf(asked).slice(0, 12)}`,
    );
    await approveInSlack(context, 'alex');
    const run = await runOf(context, first, (one) => one.phase === 'done');
    page.run(run, 'approved');
    check(run.outcome === 'complete', 'the approved run is complete', statuses(await reportOf(context, run)));
    const queue = productionVariables(context)['ORDERS_QUEUE'];
    checkEqual(queue, 'shop-orders', 'the output of the stack is a variable of the site');
    page.step(
      'alex approves the plan in Slack',
      'Lockkeeper applies the saved plan and copies its output to the Vercel variable ORDERS_QUEUE',
    );

    await applyByHand(context, tool, root, 3);
    const { number } = await dashboardOf(context, '0 pending');
    page.run(await rescan(context, number, 'robin'));
    await dashboardOf(context, '1 drifted');
    page.step(
      'lou applies the module manually with a different size, and robin selects “Rescan all”',
      `#${number} shows the stack as changed by an apply outside Lockkeeper`,
    );
    const applied = await selectCheckbox(context, number, 'repair', 'robin', 'shop');
    page.run(applied, 'ticked');
    const lines = statuses(await reportOf(context, applied));
    check(applied.outcome === 'complete', 'the run requested from the dashboard is complete', lines);
    await dashboardOf(context, '2 in sync');
    page.step(
      'robin selects the stack’s checkbox',
      'Lockkeeper plans again, confirms that the changes match the dashboard, and applies them',
    );
    page.summary(
      `${tool === 'tofu' ? 'OpenTofu' : 'Terraform'} changes need the same approval. The output “${queue}” becomes a Vercel variable.`,
    );
  },
};
