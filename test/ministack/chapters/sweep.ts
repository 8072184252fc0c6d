import { mark, writesSince } from '../../../functions/demo/actions/pull-requests.ts';
import type { Chapter } from '../../../functions/demo/context/chapter.ts';
import { check } from '../../../functions/demo/context/chapter.ts';
import { untilIdle } from '../../../functions/demo/context/context.ts';

export const sweep: Chapter = {
  name: 'tick',
  title: 'The scheduled sweep finds no work',
  after: ['opening'],
  async run(context, page) {
    const before = mark(context);
    const runs = await context.harness.runs();
    await context.harness.emulator.invoke('schedule', {});
    await untilIdle(context);
    const now = await context.harness.runs();
    check(
      now.map(({ id, version }) => `${id} ${version}`).join() ===
        runs.map(({ id, version }) => `${id} ${version}`).join(),
      'every run is unchanged',
    );
    check(
      writesSince(context, before).length === 0,
      'nothing is written at any provider',
      writesSince(context, before),
    );
    page.step('The 15-minute schedule fires', 'All runs are paused or finished, so the sweep changes nothing');
  },
};
