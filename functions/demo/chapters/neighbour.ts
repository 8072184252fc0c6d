import { reachingPlan } from '../actions/plans.ts';
import {
  branchesOf,
  commentOf,
  failureOf,
  mark,
  pullOf,
  push,
  reportOf,
  runOf,
  variablesOf,
  writesSince,
} from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';

export const neighbour: Chapter = {
  name: 'neighbour',
  title: 'Two pull requests claim the same resource',
  after: ['opening'],
  async run(context, page) {
    const first = pullOf(context, 'checkout');
    const theirs = variablesOf(context, 'checkout')['CHECKOUT_MODE'];
    const before = mark(context);
    const pull = await push(context, 'search', 'Faster search', { 'release.plan.yaml': reachingPlan('checkout') });
    const run = await runOf(context, pull.sha);
    const code = 'OWNED_BY_OTHER_SCOPE';
    page.run(run, code);
    const report = await reportOf(context, run);
    const message = failureOf(report, run, 'theirs', code, `the line is refused with ${code}`);
    check(message.includes(`pr-${first.number}`), 'the refusal names the owner', message);
    check(commentOf(context, pull).includes(code), 'the comment reports the conflict');
    check(variablesOf(context, 'checkout')['CHECKOUT_MODE'] === theirs, 'the variable keeps its owner’s value');
    checkEqual(branchesOf(context, pull), [], 'the new branch is rolled back');
    const writes = writesSince(context, before).map((write) => `${write.method} ${write.provider}`);
    const expected = ['POST neon', 'POST neon', 'DELETE neon'];
    checkEqual(writes, expected, 'the only writes create a branch, reset its password and delete it');
    page.step(
      `lou opens #${pull.number} “${pull.title}”, whose plan sets CHECKOUT_MODE on the branch checkout`,
      `The line fails with OWNED_BY_OTHER_SCOPE, because pr-${first.number} owns that variable`,
    );
    page.step(
      'The run had already created a Neon branch',
      'Lockkeeper rolls back the failed run and deletes the branch',
    );
    page.summary(
      `lou’s #${pull.number} tries to set a variable that #${first.number} owns. Lockkeeper refuses, and undoes the run.`,
    );
  },
};
