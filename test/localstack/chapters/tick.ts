import type { Chapter } from '../../e2e/demo/chapter.ts';
import { check } from '../../e2e/demo/expect.ts';
import { mark, writesSince } from '../../e2e/demo/moves.ts';
import { quiet } from '../../e2e/demo/world.ts';

export const tick: Chapter = {
  name: 'tick',
  title: 'The scheduled sweep finds no work',
  after: ['opening'],
  async tell(world, page) {
    const before = mark(world);
    const runs = await world.house.runs();
    await world.house.stack.invoke('schedule', {});
    await quiet(world);
    const now = await world.house.runs();
    check(now.map(({ id, version }) => `${id} ${version}`).join() === runs.map(({ id, version }) => `${id} ${version}`).join(), 'every run is unchanged');
    check(writesSince(world, before).length === 0, 'nothing is written at any provider', writesSince(world, before));
    page.step('The 15-minute schedule fires', 'All runs are paused or finished, so the sweep changes nothing');
  },
};
