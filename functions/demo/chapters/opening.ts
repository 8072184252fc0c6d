import { demo } from '../../../infra/simulator/seed.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { latestKey } from '../../../shared/store/receipts/chain.ts';
import type { LatestReceipt } from '../../../shared/store/receipts/receipt.ts';
import { checkoutPlan } from '../actions/plans.ts';
import {
  branchesOf,
  branchNames,
  checksOf,
  commentOf,
  mark,
  push,
  redirects,
  reportOf,
  runOf,
  short,
  statuses,
  variablesOf,
  writesSince,
} from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';

export const opening: Chapter = {
  name: 'opening',
  title: 'A pull request opens',
  section: 'Previews for pull requests',
  after: [],
  async run(context, page) {
    const before = mark(context);
    const pull = await push(context, 'checkout', 'One-page checkout', { 'release.plan.yaml': checkoutPlan('preview') });
    page.step(
      `kim opens #${pull.number} “${pull.title}”, and GitHub sends a signed pull_request.opened webhook`,
      'Lockkeeper verifies, records and queues the event (HTTP 202)',
    );
    const run = await runOf(context, pull.sha);
    page.run(run);
    const report = await reportOf(context, run);
    const { database, variables, login, main_login } = statuses(report);
    check(run.outcome === 'partial', 'the run ends partial, because one line waits', run.outcome);
    checkEqual([database, variables, main_login], ['applied', 'applied', 'unchanged'], 'three lines are done');
    check(login === 'waiting', 'the redirect waits for the deployment', statuses(report));

    const [branch] = branchesOf(context, pull);
    const url = new URL(variablesOf(context, 'checkout')['DATABASE_URL'] ?? 'none:');
    check(branch !== undefined, 'there is a Neon branch for the pull request', branchNames(context));
    const isConnectionString = url.protocol.startsWith('postgres') && url.password !== '';
    check(isConnectionString, 'DATABASE_URL at Vercel is the branch’s connection string');
    page.step(
      `release.plan.yaml at ${short(pull.sha)} has four lines; independent lines run in parallel through SQS`,
      `Lockkeeper creates Neon branch ${branch} and 3 Vercel variables; the Clerk redirect waits for the deployment`,
    );

    const built = writesSince(context, before).some((write) => write.path.includes('/deployments'));
    check(built, 'the commit is built again with its variables');
    page.step('Vercel started its build before the variables existed', 'Lockkeeper redeploys the commit');

    check(redirects(context).join() === demo.clerkRedirect, 'nothing is written at Clerk yet', redirects(context));
    const [shown] = checksOf(context, pull.sha);
    check(shown?.status === 'in_progress', 'the check run stays in progress', shown?.conclusion);
    check(commentOf(context, pull).includes('login'), 'the comment names the line that waits');
    const receipt = await context.harness.objects.get(latestKey(`${demo.repositoryId}/main/preview/pr-${pull.number}`));
    const latest = receipt && (JSON.parse(receipt.body) as LatestReceipt);
    check(latest?.previous === null, 'the first receipt is in the bucket');
    page.step(
      `#${pull.number} has one comment and one check run: “${shown.title}”`,
      'Lockkeeper stores a receipt of the run in S3',
    );
    const created = Object.keys(variablesOf(context, 'checkout')).length;
    page.summary(
      `kim opens pull request #${pull.number}. Its preview gets a database of its own and ${count(created, 'Vercel variable')}.`,
    );
  },
};
