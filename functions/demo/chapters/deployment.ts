import type { LineMessage } from '../../../events/line-message.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { checkoutPlan } from '../actions/plans.ts';
import {
  checkNoWrites,
  checksOf,
  mark,
  push,
  redirects,
  reportOf,
  runOf,
  short,
  statuses,
  untilHeld,
  writesSince,
} from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';
import { type DemoContext, sendLineMessage, untilIdle } from '../context/context.ts';
import type { Invocation } from '../context/journal.ts';
import { until } from '../harness/until.ts';

export const deployment: Chapter = {
  name: 'deployment',
  title: 'The plan file is updated and the deployment finishes',
  after: ['console'],
  async run(context, page) {
    const { sim, webhookUrl, webhookSecret } = context.harness;
    const before = mark(context);
    const files = { 'release.plan.yaml': checkoutPlan('debug') };
    const pull = await push(context, 'checkout', 'Checkout in debug mode', files);
    const waiting = await runOf(context, pull.sha);
    check(waiting.outcome === 'partial', 'the live value matches the plan', waiting.outcome);
    checkNoWrites(context, before, 'nothing is written');
    page.step(
      `kim sets “debug” in the plan file and pushes ${short(pull.sha)}`,
      'The plan matches Vercel, so no write is needed; the redirect still waits for the deployment',
    );

    const { url } = sim.control.edit('vercel.finish', { sha: pull.sha });
    const hook = sim.control.webhook('deployment_status', { sha: pull.sha, url: `https://${url}` });
    sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', hold: true });
    await sim.control.deliver(webhookUrl, hook, webhookSecret);
    await sim.control.deliver(webhookUrl, hook, webhookSecret);
    await untilHeld(context, 'the request for the redirect');
    const twin = await deliverTwice(context, waiting);
    check(twin.requeued, 'the second worker returns the claimed job to the queue');
    sim.control.release();

    const run = await runOf(context, pull.sha, (one) => one.round === 2 && one.phase === 'done');
    await untilIdle(context);
    page.run(run);
    const creates = writesSince(context, before).filter((write) => write.provider === 'clerk');
    check(run.outcome === 'complete', 'the run that waited is complete', run.outcome);
    check(statuses(await reportOf(context, run))['login'] === 'applied', 'the line that waited is applied');
    const listed = redirects(context).filter((one) => one.startsWith(`https://${url}`));
    check(listed.length === 1, 'the redirect is on Clerk’s list', redirects(context));
    checkEqual(creates.length, 1, 'Clerk receives exactly one write');
    checkEqual(checksOf(context, pull.sha)[0]?.conclusion, 'success', 'the check run turns green');
    page.step(
      'Vercel finishes the deployment, and deployment_status is delivered twice',
      'The run resumes once and creates the redirect; the check passes',
    );
    page.step(
      'Clerk responds slowly, and SQS delivers the same job again',
      'The second worker sees that the job is claimed, so only one redirect is created',
    );
    page.summary(
      `kim puts that value in the plan. After the build, Lockkeeper adds ${count(listed.length, 'sign-in URL')} to Clerk.`,
    );
  },
};

/** Sends the running job's message again and returns the resulting invocation. */
async function deliverTwice(context: DemoContext, run: Run): Promise<Invocation> {
  const isJob = (one: Invocation) => one.bodies.some((body) => isLogin(body, run.id));
  const first = context.journal.invocations().find((one) => isJob(one) && !one.over);
  check(first !== undefined, 'a worker is creating the redirect');
  const earlier = new Set(context.journal.invocations().map(({ id }) => id));
  await sendLineMessage(context, String(first.bodies[0]));
  return until('the second delivery', () =>
    context.journal.invocations().find((one) => isJob(one) && !earlier.has(one.id) && one.over),
  );
}

function isLogin(body: string, run: string): boolean {
  const message = JSON.parse(body) as LineMessage;
  return message.run === run && message.line === 'login' && message.round === 2;
}
