import { dashboardOf, scheduledScan, selectCheckbox } from '../actions/dashboard.ts';
import { driftPolicy } from '../actions/plans.ts';
import { approvalsIn, productionVariables, pushToMain } from '../actions/production.ts';
import { checkNoWrites, mark, reportOf, runOf, short, writesSince } from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';

export const drift: Chapter = {
  name: 'drift',
  title: 'Production drifts and is repaired from the dashboard',
  after: ['production'],
  async run(context, page) {
    const { control } = context.harness.sim;
    control.edit('github.role', { login: 'robin', role: 'maintain' });
    const sha = await pushToMain(context, 'Scan production every 15 minutes', { 'lockkeeper.yaml': driftPolicy });
    page.run(await runOf(context, sha, (run) => run.phase === 'done'), 'nothing to change');
    const made = await dashboardOf(context, '1 in sync');
    page.step(
      `kim enables drift scans in lockkeeper.yaml and pushes ${short(sha)}`,
      `Lockkeeper opens dashboard issue #${made.number}, which shows production in sync`,
    );

    const released = productionVariables(context)['CHECKOUT_MODE'];
    control.edit('vercel.set', { key: 'CHECKOUT_MODE', target: 'production', value: 'debug' });
    const before = mark(context);
    const scan = await scheduledScan(context);
    page.run(scan);
    const drifted = await dashboardOf(context, '1 drifted');
    check(drifted.body.includes('**Repair** 1 drifted resource'), 'the row has a Repair checkbox', drifted.body);
    checkNoWrites(context, before, 'a scan writes nothing');
    page.step(
      'A user sets CHECKOUT_MODE to “debug” in production, and the scheduled scan runs',
      `#${drifted.number} shows 1 drifted resource; the scan changes nothing`,
    );

    const repair = await selectCheckbox(context, drifted.number, 'repair', 'robin');
    page.run(repair, 'ticked');
    const report = await reportOf(context, repair);
    check(repair.outcome === 'complete', 'the repair run is complete', repair.progress.problem ?? repair.outcome);
    checkEqual(approvalsIn(report), 'robin through tick', 'selecting the checkbox counts as approval');
    check(report.dashboardRequest?.box === 'repair', 'the receipt records the checkbox', report.dashboardRequest);
    check(productionVariables(context)['CHECKOUT_MODE'] === released, 'production has the released value again');
    const writes = writesSince(context, before).map(({ method, path }) => `${method} ${path.split('/')[2]}`);
    const expected = ['PATCH projects', 'POST deployments'];
    checkEqual(writes, expected, 'the only writes restore the variable and redeploy the site');
    const after = await dashboardOf(context, '1 in sync');
    check(!after.body.includes('[x]'), 'the checkbox is cleared', after.body);
    page.step(
      'robin selects the “Repair” checkbox',
      'Lockkeeper restores the variable and redeploys the site; the receipt records robin’s approval',
    );
    page.summary(
      `A scan finds a manual edit in production. robin selects “Repair” in issue #${drifted.number}, which undoes it.`,
    );
  },
};
