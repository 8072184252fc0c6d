import { redacted } from '../../../shared/redact/redactor.ts';
import { leaksIn } from '../actions/leaks.ts';
import { searchPlan } from '../actions/plans.ts';
import {
  branchesOf,
  checksOf,
  commentOf,
  failureOf,
  push,
  reportOf,
  runOf,
  variablesOf,
} from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';
import { canaries } from '../harness/harness.ts';

export const refusal: Chapter = {
  name: 'refusal',
  title: 'A provider error contains a secret',
  after: [],
  async run(context, page) {
    const secret = canaries.STRIPE_KEY;
    const message = `value "${secret}" of STRIPE_KEY is not allowed (received ${Buffer.from(secret).toString('base64')})`;
    context.harness.sim.control.rule({
      provider: 'vercel',
      on: 'POST /v10/projects/*/env',
      fail: { status: 400, code: 'BAD_REQUEST', message },
    });
    const pull = await push(context, 'search', 'Search with its own variables', { 'release.plan.yaml': searchPlan });
    const run = await runOf(context, pull.sha);
    page.run(run, 'PROVIDER_INVALID');
    const report = await reportOf(context, run);
    const reported = failureOf(report, run, 'variables', 'PROVIDER_INVALID', 'the line fails with PROVIDER_INVALID');
    check(reported.includes(redacted), 'the provider’s message is kept with the secret masked', reported);
    checkEqual(branchesOf(context, pull), [], 'the Neon branch is rolled back');
    checkEqual(variablesOf(context, 'search'), {}, 'no variable is left');
    const shown = [commentOf(context, pull), JSON.stringify(checksOf(context, pull.sha)), JSON.stringify(report)];
    const leaks = leaksIn(context, { 'comment, check or receipt': shown });
    checkEqual(leaks, [], 'no secret is in comment, check run or receipt');
    page.step(
      'Vercel returns HTTP 400 and quotes the Stripe key, in plain text and in base64',
      `Lockkeeper rolls back the run; the comment, log and receipt show “value "${redacted}" of STRIPE_KEY …”`,
    );
    page.summary(`Vercel quotes a secret key in an error. The comment and the receipt show ${redacted} instead.`);
  },
};
