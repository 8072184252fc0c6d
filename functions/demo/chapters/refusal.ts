import { redacted } from '../../../shared/redact/redactor.ts';
import { leaksIn } from '../actions/leaks.ts';
import { searchPlan } from '../actions/plans.ts';
import { branchNames, checksOf, commentOf, push, reportOf, runOf, variablesOf } from '../actions/pull-requests.ts';
import { type Chapter, check } from '../context/chapter.ts';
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
    const { pull } = await push(context, 'search', 'Search with its own variables', {
      'release.plan.yaml': searchPlan,
    });
    const run = await runOf(context, pull.sha);
    page.run(run, 'PROVIDER_INVALID');
    const report = await reportOf(context, run);
    const failed = report.lines.find((line) => line.id === 'variables');
    check(
      run.outcome === 'failed' && failed?.problem?.code === 'PROVIDER_INVALID',
      'the line fails with PROVIDER_INVALID',
      failed,
    );
    check(
      failed.problem.message.includes(redacted),
      'the provider’s message is kept with the secret masked',
      failed.problem.message,
    );
    check(
      !branchNames(context).some((name) => name.endsWith(`/pr-${pull.number}`)),
      'the Neon branch is rolled back',
      branchNames(context),
    );
    check(
      Object.keys(variablesOf(context, 'search')).length === 0,
      'no variable is left',
      variablesOf(context, 'search'),
    );
    const shown = [commentOf(context, pull), JSON.stringify(checksOf(context, pull.sha)), JSON.stringify(report)];
    check(
      leaksIn(context, { 'comment, check or receipt': shown }).length === 0,
      'no secret is in comment, check run or receipt',
    );
    page.step(
      'Vercel returns HTTP 400 and quotes the Stripe key, in plain text and in base64',
      `Lockkeeper rolls back the run; the comment, log and receipt show “value "${redacted}" of STRIPE_KEY …”`,
    );
  },
};
