import {
  checksOf,
  commentOf,
  mark,
  push,
  reportOf,
  runOf,
  short,
  statuses,
  variablesOf,
  writesSince,
} from '../actions/pull-requests.ts';
import { type Chapter, check } from '../context/chapter.ts';

export const consoleEdit: Chapter = {
  name: 'console',
  title: 'A value is changed in the Vercel console',
  after: ['opening'],
  async run(context, page) {
    context.harness.sim.control.edit('vercel.set', { key: 'CHECKOUT_MODE', branch: 'checkout', value: 'debug' });
    const before = mark(context);
    const { pull } = await push(context, 'checkout', 'Fix a typo', { 'README.md': '# The storefront\n' });
    const run = await runOf(context, pull.sha);
    page.run(run, 'DRIFT_CHANGED');
    const report = await reportOf(context, run);
    const refused = report.lines.find((line) => line.id === 'variables');
    check(
      run.outcome === 'failed' && refused?.problem?.code === 'DRIFT_CHANGED',
      'the line is refused with DRIFT_CHANGED',
      statuses(report),
    );
    check(
      report.drift.some((item) => item.kind === 'changed' && item.line === 'variables'),
      'the report lists the drift',
      report.drift,
    );
    check(variablesOf(context, 'checkout')['CHECKOUT_MODE'] === 'debug', 'the edited value is kept');
    check(
      writesSince(context, before).length === 0,
      'nothing is written at any provider',
      writesSince(context, before),
    );
    check(commentOf(context, pull).includes('DRIFT_CHANGED'), 'the comment reports the drift');
    const [shown] = checksOf(context, pull.sha);
    check(shown?.conclusion === 'failure', 'the check run fails', shown?.conclusion);
    page.step(
      `A user sets CHECKOUT_MODE to “debug” in Vercel, then kim pushes ${short(pull.sha)}`,
      'Lockkeeper does not overwrite the value: the line fails with DRIFT_CHANGED, shown in the comment',
    );
  },
};
