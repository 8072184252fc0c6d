import { demo } from '../../../infra/simulator/seed.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import { hasPurpose } from '../../../shared/model/run/purpose/purpose.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { rollbackAdvice } from '../../../shared/render/text/run/rollback-text.ts';
import { anyCheckout, sendCommand } from '../../cli/backends/remote/command.ts';
import { approveInSlack, installationFor } from '../actions/approvals.ts';
import { couponLines, planWithBanner } from '../actions/gates.ts';
import { productionVariables, pushToMain, runIn } from '../actions/production.ts';
import { reportOf, short } from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';
import { type DemoContext, untilIdle } from '../context/context.ts';
import { advanceUntil } from '../harness/until.ts';

export const rollback: Chapter = {
  name: 'rollback',
  title: 'A faulty release is rolled back',
  after: ['rule'],
  async run(context, page) {
    const good = productionVariables(context)['BANNER'];
    const faulty = await pushToMain(context, 'Add coupons', {
      ...planWithBanner(context, 'Everything is free', couponLines),
      'db/001_coupons.sql': 'create table coupons (code text);\n',
    });
    page.run(await approved(context, await runIn(context, 'production', faulty)), 'approved');
    const wrong = productionVariables(context)['BANNER'];
    page.step(
      `kim adds a database, a migration and a banner in ${short(faulty)}, and robin approves`,
      `Production now says “${wrong}”`,
    );

    const asking = await requestRollback(context);
    const back = await approved(context, asking);
    page.run(back, 'rolled back');
    checkEqual(productionVariables(context)['BANNER'], good, 'the earlier banner is back');
    const branches = context.harness.sim.stateOf('neon').projects.flatMap((project) => project.branches);
    check(
      branches.some(({ name }) => name === 'coupons'),
      'the new database stays',
    );
    page.step(
      'alex runs `lockkeeper rollback --env production`, and robin approves: no rule covers a rollback',
      say(anyReader, ...rollbackAdvice(await reportOf(context, back)).flat()),
    );

    const unrelated = await pushToMain(context, 'Fix a typo', { 'README.md': 'The storefront.\n' });
    const held = await runIn(context, 'production', unrelated);
    checkEqual([held.phase, productionVariables(context)['BANNER']], ['awaiting', good], 'the fault stays out');
    page.step(
      `kim pushes the unrelated ${short(unrelated)}, which still has the wrong banner`,
      'The rule would allow that change, but the hold asks for a person',
    );

    const fix = await pushToMain(context, 'Fix the banner', planWithBanner(context, 'Coupons are here'));
    page.run(await approved(context, await runIn(context, 'production', fix)), 'approved');
    checkEqual(productionVariables(context)['BANNER'], 'Coupons are here', 'production has the fix');
    page.step(`kim fixes it in ${short(fix)}, and robin approves`, 'The release lifts the hold');
    page.summary(
      `A release announces “${wrong}”. alex rolls it back: “${good}” returns, the new database stays, and later releases need an approval until the fix is out.`,
    );
  },
};

async function approved(context: DemoContext, { id, commit }: Run): Promise<Run> {
  await untilIdle(context);
  await approveInSlack(context, 'robin');
  return runIn(context, 'production', commit, (run) => run.id === id && run.outcome === 'complete');
}

/** Sends the request of `lockkeeper rollback --installation`. */
async function requestRollback(context: DemoContext): Promise<Run> {
  const place = { owner: demo.owner, name: demo.repository, environment: 'production' };
  await sendCommand(installationFor(context, 'alex'), { ...anyCheckout, ...place, intent: 'rollback', rollback: {} });
  const { emulator, runs } = context.harness;
  return advanceUntil(emulator, 'the rollback’s approval request', async () =>
    (await runs({})).find((run) => hasPurpose(run, 'rollback') && run.phase === 'awaiting'),
  );
}
