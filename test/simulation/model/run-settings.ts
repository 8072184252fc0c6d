import { type Explored, explore } from './explore.ts';
import { settings } from './settings.ts';

const worlds = new Set<string>();
const explored: Explored[] = [];
for (const setting of settings) explored.push(await explore(setting, { states: setting.states, worlds }));
const { user, system } = process.cpuUsage();
console.log(
  JSON.stringify({
    worlds: worlds.size,
    explored: explored.map((one) => ({ ...one, found: one.found.slice(0, 3) })),
    seconds: (user + system) / 1e6,
  }),
);
