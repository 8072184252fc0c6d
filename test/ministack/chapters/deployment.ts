import { checkoutPlan } from '../../../functions/demo/actions/plans.ts';
import {
  checksOf,
  mark,
  push,
  redirects,
  reportOf,
  runOf,
  short,
  statuses,
  writesSince,
} from '../../../functions/demo/actions/pull-requests.ts';
import type { Chapter } from '../../../functions/demo/context/chapter.ts';
import { check } from '../../../functions/demo/context/chapter.ts';
import { untilIdle } from '../../../functions/demo/context/context.ts';

export const deployment: Chapter = {
  name: 'deployment',
  title: 'The plan file is updated and the deployment finishes',
  after: ['console'],
  async run(context, page) {
    const { sim, webhookUrl, webhookSecret } = context.harness;
    const before = mark(context);
    const pull = await push(context, 'checkout', 'Checkout in debug mode', {
      'release.plan.yaml': checkoutPlan('debug'),
    });
    const waiting = await runOf(context, pull.sha);
    check(waiting.outcome === 'partial', 'the live value matches the plan', waiting.outcome);
    check(writesSince(context, before).length === 0, 'nothing is written', writesSince(context, before));
    page.step(
      `kim sets “debug” in the plan file and pushes ${short(pull.sha)}`,
      'The plan matches Vercel, so no write is needed; the redirect still waits for the deployment',
    );

    const { url } = sim.control.edit('vercel.finish', { sha: pull.sha });
    const hook = sim.control.webhook('deployment_status', { sha: pull.sha, url: `https://${url}` });
    const twice = await Promise.all([
      sim.control.deliver(webhookUrl, hook, webhookSecret),
      sim.control.deliver(webhookUrl, hook, webhookSecret),
    ]);
    check(
      twice.every(({ status }) => status === 202),
      'both deliveries are accepted',
      twice.map(({ status }) => status),
    );
    const run = await runOf(context, pull.sha, (one) => one.phase === 'done');
    page.run(run);
    await untilIdle(context);
    const creates = writesSince(context, before).filter(({ provider }) => provider === 'clerk');
    check(run.outcome === 'complete', 'the run that waited is complete', run.outcome);
    check(statuses(await reportOf(context, run))['login'] === 'applied', 'the line that waited is applied');
    check(
      redirects(context).filter((one) => one.startsWith(`https://${url}`)).length === 1,
      'the redirect is on Clerk’s list',
      redirects(context),
    );
    check(creates.length === 1, 'Clerk receives exactly one write', creates.length);
    const [shown] = checksOf(context, pull.sha);
    check(shown?.conclusion === 'success', 'the check run turns green', shown?.conclusion);
    page.step(
      'Vercel finishes the deployment, and deployment_status is delivered twice concurrently',
      'The run resumes once and creates the redirect; the check passes',
    );
  },
};
