import { demo } from '../../../infra/simulator/seed.ts';
import { count } from '../../../shared/render/text/labels.ts';
import {
  branchNames,
  commentOf,
  ledgerOf,
  redirects,
  reportOf,
  runOf,
  sendWebhook,
  variablesOf,
} from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual, type Page } from '../context/chapter.ts';
import type { DemoContext, Pull } from '../context/context.ts';

export const closing: Chapter = {
  name: 'closing',
  title: 'The pull requests close',
  after: ['opening'],
  async run(context, page) {
    let destroyed = 0;
    for (const pull of [...context.pulls.values()].reverse()) destroyed += await close(context, page, pull);
    checkEqual(branchNames(context), ['main'], 'only the main Neon branch remains');
    checkEqual(redirects(context), [demo.clerkRedirect], 'only the pre-existing Clerk redirect remains (I5)');
    page.summary(
      `The pull requests close. Lockkeeper deletes the ${count(destroyed, 'resource')} it created, and nothing else.`,
    );
  },
};

/** Returns the number of destroyed resources. */
async function close(context: DemoContext, page: Page, pull: Pull): Promise<number> {
  const managed = (await ledgerOf(context, pull)).flatMap((line) => line.entries);
  context.harness.sim.control.edit('github.close', { number: pull.number, merged: true });
  await sendWebhook(context, 'pull_request.closed', { number: pull.number });
  const run = await runOf(context, pull.sha, (one) => one.kind === 'destroy' && one.phase === 'done');
  page.run(run);
  const report = await reportOf(context, run);
  const adopted = managed.filter((entry) => entry.createdBy === 'adopted').map((entry) => entry.label);
  check(run.outcome === 'complete', `the resources of #${pull.number} are destroyed`, report.lines);
  check(report.managed === 0, 'nothing is managed any more', report.managed);
  const left = adopted.map((label) => `${label} (existed before Lockkeeper managed it)`);
  check(report.kept.join() === left.join(), 'the report lists adopted resources as kept (I5)', report.kept);
  checkEqual(variablesOf(context, pull.branch), {}, 'its variables are gone');
  const named = (label: string) => commentOf(context, pull).includes(label.replace(/^.*:\/\//, ''));
  check(adopted.every(named), 'the comment lists the kept resources', commentOf(context, pull));
  page.step(
    `#${pull.number} is merged and closed`,
    `Lockkeeper destroys its ${managed.length - adopted.length} resources, newest first`,
  );
  for (const label of adopted)
    page.step(
      `${label} existed before the pull request`,
      'Lockkeeper adopted it instead of creating it, so it is kept',
    );
  return managed.length - adopted.length;
}
