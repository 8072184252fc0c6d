import { approveByCli } from '../actions/approvals.ts';
import { withReports } from '../actions/plans.ts';
import { fileOnMain, pushToMain, untilApprovalRequested } from '../actions/production.ts';
import { branchNames, push, reportOf, runOf, sendWebhook } from '../actions/pull-requests.ts';
import { type Chapter, check } from '../context/chapter.ts';

export const sharing: Chapter = {
  name: 'sharing',
  title: 'Production keeps a database that a pull request created',
  after: ['production'],
  async run(context, page) {
    const files = { 'release.plan.yaml': withReports(fileOnMain(context, 'release.plan.yaml') ?? '') };
    const pull = await push(context, 'reports', 'Try a reports database', files);
    page.run(await runOf(context, pull.sha, ({ scope, phase }) => scope !== 'main' && phase === 'done'));
    check(branchNames(context).includes('reports'), 'the preview creates the database', branchNames(context));
    page.step(
      `#${pull.number} adds a Neon branch with the fixed name reports`,
      'Its preview creates the branch and owns it',
    );

    const sha = await pushToMain(context, 'Add the reports database', files);
    const asked = await untilApprovalRequested(context, sha);
    const takes = (await reportOf(context, asked)).lines.find(({ id }) => id === 'reports')?.notes?.['takes'];
    check(takes?.includes(`pr-${pull.number}`) === true, 'the plan says whose database production takes', takes);
    page.step(
      'The same line reaches main in another commit',
      `Production requests approval to take the branch from pr-${pull.number}`,
    );
    await approveByCli(context, 'alex', asked);
    const released = await runOf(context, sha, ({ phase }) => phase === 'done');
    page.run(released, 'approved');
    check(released.outcome === 'complete', 'the approved run is complete', released.outcome);

    context.harness.sim.control.edit('github.close', { number: pull.number });
    await sendWebhook(context, 'pull_request.closed', { number: pull.number });
    const closed = await runOf(context, pull.sha, ({ kind, phase }) => kind === 'destroy' && phase === 'done');
    page.run(closed);
    const { kept } = await reportOf(context, closed);
    const isKept = closed.outcome === 'complete' && branchNames(context).includes('reports');
    check(isKept, 'production still has its database (I13)', branchNames(context));
    check(kept.join().includes('owned by main (production)'), 'the report says why it was kept', kept);
    page.step(`alex approves, and #${pull.number} is abandoned and closed`, `Lockkeeper keeps ${kept.join()}`);
    page.summary(
      `Production takes over a database that #${pull.number} created. Closing #${pull.number} does not delete it.`,
    );
  },
};
