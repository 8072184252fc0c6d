/**
 * `npm run model -- [factor] [setting...]` explores more states than the tests do (five times as many by default).
 * Exits with 1 and prints the shortest trace on a violation.
 */
import { type Explored, explore } from './explore.ts';
import { settings } from './settings.ts';
import { formatTrace } from './trace.ts';

const [times = '5', ...names] = process.argv.slice(2);
const worlds = new Set<string>();
const all: Explored[] = [];
for (const setting of settings) {
  if (names.length > 0 && !names.includes(setting.name)) continue;
  const began = performance.now();
  const explored = await explore(setting, { states: setting.states * Number(times), worlds });
  all.push(explored);
  const { added, moves, depth, whole, rests, found } = explored;
  const ways = whole ? `all paths (up to ${depth} moves)` : `all paths of ${depth} moves`;
  const seconds = ((performance.now() - began) / 1000).toFixed(1);
  console.log(
    `${setting.name}: ${added} new states, ${moves} moves, ${ways}, ${rests} states at rest, ${found.length} broken, ${seconds} s`,
  );
  for (const one of found.slice(0, 3)) console.log(formatTrace(one));
}
const actors = new Set(all.flatMap((one) => one.actors));
console.log(`${worlds.size} distinct states; ${actors.size} actors: ${[...actors].sort().join(', ')}`);
process.exitCode = all.some(({ found }) => found.length > 0) ? 1 : 0;
