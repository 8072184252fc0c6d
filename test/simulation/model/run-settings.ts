/** Explores all settings for the test in a separate process, because the test runner adds about 50% overhead. */
import { searchSize } from '../../support/search-size.ts';
import { type Explored, explore } from './explore.ts';
import { settings } from './settings.ts';

const most = searchSize({ short: 700, long: Number.POSITIVE_INFINITY });

const worlds = new Set<string>();
const explored: Explored[] = [];
for (const setting of settings)
  explored.push(await explore(setting, { states: Math.min(setting.states, most), worlds }));
const { user, system } = process.cpuUsage();
console.log(
  JSON.stringify({
    worlds: worlds.size,
    explored: explored.map((one) => ({ ...one, found: one.found.slice(0, 3) })),
    seconds: (user + system) / 1e6,
  }),
);
