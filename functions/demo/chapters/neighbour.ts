import { reachingPlan } from '../actions/plans.ts';
import {
  branchNames,
  commentOf,
  mark,
  pullOf,
  push,
  reportOf,
  runOf,
  statuses,
  variablesOf,
  writesSince,
} from '../actions/pull-requests.ts';
import { type Chapter, check } from '../context/chapter.ts';

export const neighbour: Chapter = {
  name: 'neighbour',
  title: 'Two pull requests claim the same resource',
  after: ['opening'],
  async run(context, page) {
    const first = pullOf(context, 'checkout');
    const theirs = variablesOf(context, 'checkout')['CHECKOUT_MODE'];
    const before = mark(context);
    const { pull } = await push(context, 'search', 'Faster search', { 'release.plan.yaml': reachingPlan('checkout') });
    const run = await runOf(context, pull.sha);
    page.run(run, 'OWNED_BY_OTHER_SCOPE');
    const report = await reportOf(context, run);
    const refused = report.lines.find((line) => line.id === 'theirs');
    check(
      run.outcome === 'failed' && refused?.problem?.code === 'OWNED_BY_OTHER_SCOPE',
      'the line is refused with OWNED_BY_OTHER_SCOPE',
      statuses(report),
    );
    check(
      refused.problem.message.includes(`pr-${first.number}`),
      'the refusal names the owner',
      refused.problem.message,
    );
    check(commentOf(context, pull).includes('OWNED_BY_OTHER_SCOPE'), 'the comment reports the conflict');
    check(variablesOf(context, 'checkout')['CHECKOUT_MODE'] === theirs, 'the variable keeps its owner’s value');
    check(
      !branchNames(context).some((name) => name.endsWith(`/pr-${pull.number}`)),
      'the new branch is rolled back',
      branchNames(context),
    );
    const writes = writesSince(context, before).map((write) => `${write.method} ${write.provider}`);
    check(
      writes.join() === 'POST neon,POST neon,DELETE neon',
      'the only writes create a branch, reset its password and delete it',
      writes,
    );
    page.step(
      `lou opens #${pull.number} “${pull.title}”, whose plan sets CHECKOUT_MODE on the branch checkout`,
      `The line fails with OWNED_BY_OTHER_SCOPE, because pr-${first.number} owns that variable`,
    );
    page.step(
      'The run had already created a Neon branch',
      'Lockkeeper rolls back the failed run and deletes the branch',
    );
  },
};
