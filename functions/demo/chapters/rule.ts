import { extendPolicy, planWithBanner, ruleSettings } from '../actions/gates.ts';
import { approvalsIn, productionVariables, pushToMain, runIn } from '../actions/production.ts';
import { reportOf, short } from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';
import { cardsIn } from '../harness/slack.ts';

export const rule: Chapter = {
  name: 'rule',
  title: 'A rule allows a release',
  after: ['review'],
  async run(context, page) {
    extendPolicy(context, ruleSettings);
    const cards = cardsIn(context.harness).length;
    const sha = await pushToMain(context, 'Change the banner', planWithBanner(context, 'Free shipping'));
    const run = await runIn(context, 'production', sha);
    page.run(run, 'allowed');
    const report = await reportOf(context, run);
    checkEqual(run.outcome, 'complete', 'the allowed run is complete');
    checkEqual(report.approvalRequest?.allowedBy, ['banners'], 'the receipt names the rule');
    check(
      approvalsIn(report) === '' && cardsIn(context.harness).length === cards,
      'nobody is asked, and nobody approves',
    );
    checkEqual(productionVariables(context)['BANNER'], 'Free shipping', 'production has the new banner');
    page.step(
      `The rule “banners” allows updates of the line banner, and kim pushes a new text as ${short(sha)}`,
      'The rule covers every effect, so Lockkeeper applies the plan without a person; the receipt names the rule',
    );
    page.summary(
      `kim changes a banner’s text. The policy’s rule “${report.approvalRequest?.allowedBy?.join()}” releases it without an approval.`,
    );
  },
};
