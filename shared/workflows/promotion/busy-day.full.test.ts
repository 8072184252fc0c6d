import { expect, test } from 'vitest';
import { createChain, decide, minute } from '../../../test/support/harness/promotion.ts';

test('a day with a merge every five minutes releases regularly, and every release soaked in full', async () => {
  const chain = createChain();
  const { clock } = chain.harness;
  const stays = new Map<string | undefined, { from: number; to: number }>();
  const releases: { commit: number; at: number }[] = [];
  const start = clock.now();
  for (let commit = 0; commit < 288; commit += 1) {
    await chain.merge(String(commit));
    const staged = chain.commitIn('staging');
    await chain.pass((start + (commit + 1) * 5 * minute - clock.now()) / minute);
    stays.set(staged, { from: stays.get(staged)?.from ?? clock.now() - 5 * minute, to: clock.now() });
    // An approver looks every 45 minutes.
    if (commit % 9 !== 8) continue;
    await decide(chain);
    releases.push({ commit: Number(chain.commitIn('production')), at: clock.now() });
  }
  expect(releases).toHaveLength(32);
  for (const [index, { commit, at }] of releases.entries()) {
    const { from = 0, to = 0 } = stays.get(String(commit)) ?? {};
    expect(to - from).toBeGreaterThanOrEqual(30 * minute);
    expect(commit).toBeGreaterThan(releases[index - 1]?.commit ?? -1);
    expect(at - (start + commit * 5 * minute)).toBeLessThan(120 * minute);
  }
});
