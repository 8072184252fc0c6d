import { approveByCli } from '../actions/approvals.ts';
import { extendPolicy, planWithBanner, promotionSettings, stagingLines, withStaging } from '../actions/gates.ts';
import { productionVariables, pushToMain, runIn } from '../actions/production.ts';
import { failureOf, reportOf, short } from '../actions/pull-requests.ts';
import { statusText } from '../actions/status.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';
import { untilIdle } from '../context/context.ts';

const tooLong = 'Free shipping on every order, all summer long';

export const promotion: Chapter = {
  name: 'promotion',
  title: 'A failed staging check stops a release',
  after: ['rule'],
  async run(context, page) {
    extendPolicy(context, promotionSettings, withStaging);
    const released = productionVariables(context)['BANNER'];
    const broken = await pushToMain(context, 'Summer banner', planWithBanner(context, tooLong, stagingLines));
    const failed = await runIn(context, 'staging', broken);
    page.run(failed, 'smoke');
    failureOf(await reportOf(context, failed), failed, 'smoke', 'COMMAND_FAILED', 'the smoke test fails in staging');
    await untilIdle(context);
    const held = await runIn(context, 'production', broken);
    checkEqual(held.progress.problem?.code, 'PROMOTION_PENDING', 'production does not take the commit');
    checkEqual(productionVariables(context)['BANNER'], released, 'production keeps its banner');
    const status = await statusText(context);
    check(status.includes('failed in staging (smoke)'), 'the status names the failed check', status);
    page.step(
      `Production now follows staging, and kim pushes a banner that is too long as ${short(broken)}`,
      'The smoke test fails in staging, so production keeps its banner although the rule allows the change',
    );
    page.show('lockkeeper status', status.split('\n').filter(Boolean));

    const fixed = await pushToMain(context, 'Shorten the banner', planWithBanner(context, 'Summer sale'));
    const asking = await runIn(context, 'production', fixed, ({ outcome }) => outcome !== 'skipped');
    await untilIdle(context);
    const [hold] = (await reportOf(context, asking)).approvalRequest?.heldBy ?? [];
    checkEqual(hold?.cause, 'failed-check', 'the request for the fix shows the hold');
    await approveByCli(context, 'robin', asking);
    const run = await runIn(context, 'production', fixed, ({ outcome }) => outcome === 'complete');
    page.run(run, 'promoted');
    const { checks = [], since = '', soakedAt = '' } = (await reportOf(context, run)).promotion?.from ?? {};
    checkEqual(checks.length, 2, 'the receipt links to the smoke tests before and after the soak');
    check(Date.parse(soakedAt) - Date.parse(since) >= 600_000, 'the commit soaked in full', { since, soakedAt });
    checkEqual(productionVariables(context)['BANNER'], 'Summer sale', 'production has the fixed banner');
    page.step(
      `kim shortens it in ${short(fixed)}`,
      'Staging passes the test, soaks for 10 minutes and passes it again. The failure still holds production, so robin approves the fix',
    );
    const soaked = Math.floor((Date.parse(soakedAt) - Date.parse(since)) / 60_000);
    page.summary(
      `A smoke test fails in staging, so production keeps “${released}”. The fix passes, stays in staging for ${soaked} simulated minutes, and is approved for production.`,
    );
  },
};
