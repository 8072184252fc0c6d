import { count } from '../../../shared/render/text/labels.ts';
import {
  checkNoWrites,
  checksOf,
  commentOf,
  mark,
  pullOf,
  push,
  reportOf,
  runOf,
  short,
  statuses,
} from '../actions/pull-requests.ts';
import { type Chapter, check } from '../context/chapter.ts';

export const unchanged: Chapter = {
  name: 'unchanged',
  title: 'A commit leaves the plan unchanged',
  after: ['opening'],
  async run(context, page) {
    const old = pullOf(context, 'checkout');
    const before = mark(context);
    const files = { 'src/button.css': 'button { border-radius: 8px }\n' };
    const pull = await push(context, 'checkout', 'Rounder buttons', files);
    const run = await runOf(context, pull.sha);
    page.run(run);
    const lines = statuses(await reportOf(context, run));
    const areUnchanged = ['database', 'variables', 'main_login'].every((id) => lines[id] === 'unchanged');
    check(areUnchanged, 'the applied lines are unchanged', lines);
    check(lines['login'] === 'waiting', 'the redirect waits for the new deployment', lines);
    checkNoWrites(context, before, 'nothing is written at any provider');
    const former = await runOf(context, old.sha);
    check(former.outcome === 'superseded', 'the previous waiting run is superseded', former.outcome);
    const isCurrent = checksOf(context, pull.sha).length === 1 && commentOf(context, pull).includes(short(pull.sha));
    check(isCurrent, 'the comment and check refer to the new commit');
    page.step(
      `kim pushes a stylesheet change as ${short(pull.sha)}, and Vercel starts a build`,
      'Lockkeeper checks every resource and writes nothing; the redirect now waits for this build',
    );
    const kept = Object.values(lines).filter((status) => status === 'unchanged').length;
    page.summary(`kim pushes a stylesheet. Lockkeeper finds ${count(kept, 'plan line')} unchanged and writes nothing.`);
  },
};
