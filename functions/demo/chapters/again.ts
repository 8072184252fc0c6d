import { count } from '../../../shared/render/text/labels.ts';
import { mark, pullOf } from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual } from '../context/chapter.ts';
import { untilIdle } from '../context/context.ts';

export const again: Chapter = {
  name: 'again',
  title: 'GitHub delivers the same webhook again',
  after: ['opening'],
  async run(context, page) {
    const pull = pullOf(context, 'checkout');
    const { sim } = context.harness;
    const before = mark(context);
    const runs = await context.harness.runs();
    const delivery = await sim.control.redeliver();
    await untilIdle(context);
    check(delivery?.status === 202, 'the duplicate delivery is accepted', delivery);
    const now = await context.harness.runs();
    check(now.length === runs.length, 'there is no second run', now.length);
    check(now[0]?.version === runs[0]?.version, 'the run is unchanged');
    const requests = sim.requests({ since: before }).map((one) => `${one.method} ${one.path}`);
    checkEqual(requests, [], 'no external request is made');
    page.step(
      `GitHub redelivers pull_request.opened for #${pull.number} with the same delivery id`,
      'Lockkeeper ignores the duplicate: no new run and no provider requests',
    );
    page.summary(
      `GitHub sends that event twice. Lockkeeper ignores the copy, so there is still ${count(now.length, 'run')}.`,
    );
  },
};
