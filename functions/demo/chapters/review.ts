import { approveByComment } from '../actions/approvals.ts';
import { bannerLine, extendPolicy, planWithBanner, reviewSettings } from '../actions/gates.ts';
import { digestOf, merge, productionVariables, runIn } from '../actions/production.ts';
import { checkNoWrites, checksOf, mark, push, reportOf, short } from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';
import { untilIdle } from '../context/context.ts';
import { cardsIn } from '../harness/slack.ts';

export const review: Chapter = {
  name: 'review',
  title: 'A release is approved on its pull request',
  after: ['production'],
  async run(context, page) {
    extendPolicy(context, reviewSettings);
    const before = mark(context);
    const pull = await push(context, 'banner', 'Add a banner', planWithBanner(context, 'Welcome', bannerLine));
    const preview = await runIn(context, 'production', pull.sha);
    const { review, lines, problem } = await reportOf(context, preview);
    check(preview.approval.request !== undefined, 'the merge preview can be approved', review ?? problem ?? lines);
    await approveByComment(context, 'robin', pull, preview);
    await untilIdle(context);
    checkNoWrites(context, before, 'nothing is written before the merge');
    page.step(
      `With approve_on_pull_request, robin approves production’s plan ${digestOf(preview).slice(0, 12)} on #${pull.number}`,
      'Lockkeeper records the approval and applies nothing yet',
    );

    const cards = cardsIn(context.harness).length;
    const sha = await merge(context, pull);
    const run = await runIn(context, 'production', sha);
    page.run(run, 'approved before the merge');
    const { decisions = [] } = await reportOf(context, run);
    checkEqual(run.outcome, 'complete', 'the release completes without another approval');
    const approvals = decisions.map(({ person, from }) => [person, from?.pullRequest]);
    checkEqual(approvals, [['robin', pull.number]], 'the receipt says who approved on which pull request');
    checkEqual(productionVariables(context)['BANNER'], 'Welcome', 'production has the approved value');
    check(cardsIn(context.harness).length === cards, 'nobody is asked in Slack');
    checkEqual(checksOf(context, sha)[0]?.conclusion, 'success', 'the check turns green');
    page.step(
      `kim merges #${pull.number} as ${short(sha)}`,
      'Lockkeeper plans again, finds the same effects and applies them without asking again',
    );
    page.summary(
      `${decisions[0]?.person} approves the plan on #${pull.number} before the merge. It still matches, so nobody is asked twice.`,
    );
  },
};
