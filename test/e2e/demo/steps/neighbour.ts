import type { Chapter } from '../chapter.ts';
import { check } from '../expect.ts';
import { branchNames, commentOf, mark, pullOf, push, reportOf, runOf, statuses, variablesOf, writesSince } from '../moves.ts';
import { reachingPlan } from '../plans.ts';

export const neighbour: Chapter = {
  name: 'neighbour',
  title: 'Two pull requests claim the same resource',
  after: ['opening'],
  async tell(world, page) {
    const first = pullOf(world, 'checkout');
    const theirs = variablesOf(world, 'checkout')['CHECKOUT_MODE'];
    const before = mark(world);
    const { pull } = await push(world, 'search', 'Faster search', { 'release.plan.yaml': reachingPlan('checkout') });
    const run = await runOf(world, pull.sha);
    page.run(run, 'OWNED_BY_OTHER_SCOPE');
    const report = await reportOf(world, run);
    const refused = report.lines.find((line) => line.id === 'theirs');
    check(run.outcome === 'failed' && refused?.problem?.code === 'OWNED_BY_OTHER_SCOPE', 'the line is refused with OWNED_BY_OTHER_SCOPE', statuses(report));
    check(refused.problem.message.includes(`pr-${first.number}`), 'the refusal names the owner', refused.problem.message);
    check(commentOf(world, pull).includes('OWNED_BY_OTHER_SCOPE'), 'the comment reports the conflict');
    check(variablesOf(world, 'checkout')['CHECKOUT_MODE'] === theirs, 'the variable keeps its owner’s value');
    check(!branchNames(world).some((name) => name.endsWith(`/pr-${pull.number}`)), 'the new branch is rolled back', branchNames(world));
    const writes = writesSince(world, before).map((write) => `${write.method} ${write.provider}`);
    check(writes.join() === 'POST neon,POST neon,DELETE neon', 'the only writes create a branch, reset its password and delete it', writes);
    page.step(
      `lou opens #${pull.number} “${pull.title}”, whose plan sets CHECKOUT_MODE on the branch checkout`,
      `The line fails with OWNED_BY_OTHER_SCOPE, because pr-${first.number} owns that variable`,
    );
    page.step('The run had already created a Neon branch', 'Lockkeeper rolls back the failed run and deletes the branch');
  },
};
