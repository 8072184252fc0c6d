import {
  checkNoWrites,
  checksOf,
  commentOf,
  failureOf,
  mark,
  push,
  reportOf,
  runOf,
  short,
  variablesOf,
} from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';

export const consoleEdit: Chapter = {
  name: 'console',
  title: 'A value is changed in the Vercel console',
  after: ['opening'],
  async run(context, page) {
    context.harness.sim.control.edit('vercel.set', { key: 'CHECKOUT_MODE', branch: 'checkout', value: 'debug' });
    const before = mark(context);
    const pull = await push(context, 'checkout', 'Fix a typo', { 'README.md': '# The storefront\n' });
    const run = await runOf(context, pull.sha);
    page.run(run, 'DRIFT_CHANGED');
    const report = await reportOf(context, run);
    failureOf(report, run, 'variables', 'DRIFT_CHANGED', 'the line is refused with DRIFT_CHANGED');
    const isListed = report.drift.some((item) => item.kind === 'changed' && item.line === 'variables');
    check(isListed, 'the report lists the drift', report.drift);
    check(variablesOf(context, 'checkout')['CHECKOUT_MODE'] === 'debug', 'the edited value is kept');
    checkNoWrites(context, before, 'nothing is written at any provider');
    check(commentOf(context, pull).includes('DRIFT_CHANGED'), 'the comment reports the drift');
    checkEqual(checksOf(context, pull.sha)[0]?.conclusion, 'failure', 'the check run fails');
    page.step(
      `A user sets CHECKOUT_MODE to “debug” in Vercel, then kim pushes ${short(pull.sha)}`,
      'Lockkeeper does not overwrite the value: the line fails with DRIFT_CHANGED, shown in the comment',
    );
    const edited = variablesOf(context, 'checkout')['CHECKOUT_MODE'];
    page.summary(`Someone sets a variable to “${edited}” in Vercel. Lockkeeper reports the drift and leaves it.`);
  },
};
