import { demo } from '../../../../infra/simulator/seed.ts';
import type { Chapter } from '../chapter.ts';
import { check } from '../expect.ts';
import { branchNames, commentOf, ledgerOf, redirects, reportOf, runOf, variablesOf } from '../moves.ts';
import type { Page } from '../page.ts';
import type { Pull, StoryWorld } from '../world.ts';

export const closing: Chapter = {
  name: 'closing',
  title: 'The pull requests close',
  after: ['opening'],
  async tell(world, page) {
    for (const pull of [...world.pulls.values()].reverse()) await close(world, page, pull);
    check(branchNames(world).join() === 'main', 'only the main Neon branch remains', branchNames(world));
    check(redirects(world).join() === demo.clerkRedirect, 'only the pre-existing Clerk redirect remains (I5)', redirects(world));
  },
};

async function close(world: StoryWorld, page: Page, pull: Pull): Promise<void> {
  const { sim, webhookUrl, webhookSecret } = world.house;
  const managed = (await ledgerOf(world, pull)).flatMap((line) => line.entries);
  sim.control.edit('github.close', { number: pull.number, merged: true });
  await sim.control.deliver(webhookUrl, sim.control.webhook('pull_request.closed', { number: pull.number }), webhookSecret);
  const run = await runOf(world, pull.sha, (one) => one.kind === 'destroy' && one.phase === 'done');
  page.run(run);
  const report = await reportOf(world, run);
  const adopted = managed.filter((entry) => entry.createdBy === 'adopted').map((entry) => entry.label);
  check(run.outcome === 'complete', `the resources of #${pull.number} are destroyed`, report.lines);
  check(report.managed === 0, 'nothing is managed any more', report.managed);
  const left = adopted.map((label) => `${label} (existed before Lockkeeper managed it)`);
  check(report.kept.join() === left.join(), 'the report lists adopted resources as kept (I5)', report.kept);
  check(Object.keys(variablesOf(world, pull.branch)).length === 0, 'its variables are gone', variablesOf(world, pull.branch));
  const named = (label: string) => commentOf(world, pull).includes(label.replace(/^.*:\/\//, ''));
  check(adopted.every(named), 'the comment lists the kept resources', commentOf(world, pull));
  page.step(`#${pull.number} is merged and closed`, `Lockkeeper destroys its ${managed.length - adopted.length} resources, newest first`);
  for (const label of adopted) page.step(`${label} existed before the pull request`, 'Lockkeeper adopted it instead of creating it, so it is kept');
}
