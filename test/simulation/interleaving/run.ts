/** Runs `--count` interleavings starting at seed `--from`, or one with a trace (`--seed`). Exits with 1 at the first violation. */
import { parseArgs } from 'node:util';
import { play } from './interleave.ts';

const { values } = parseArgs({
  options: { seed: { type: 'string' }, from: { type: 'string' }, count: { type: 'string' }, all: { type: 'boolean' } },
});
const from = Number(values.seed ?? values.from ?? 0);
const count = values.seed === undefined ? Number(values.count ?? 2_000) : 1;
const tally: Record<string, number> = {};
let broken = 0;
for (let seed = from; seed < from + count; seed += 1) {
  const played = await play(seed);
  for (const [name, times] of Object.entries(played.tally)) tally[name] = (tally[name] ?? 0) + times;
  if (values.seed !== undefined) console.log(played.trace.join('\n'));
  if (played.broken.length === 0) continue;
  broken += 1;
  console.log(
    `interleaving ${seed} broke:\n  ${played.broken.join('\n  ')}\nreproduce with: node test/simulation/interleaving/run.ts --seed ${seed}`,
  );
  if (!values.all) break;
}
const cpu = process.cpuUsage();
console.log(
  `${count} interleavings, ${broken} broken, ${((cpu.user + cpu.system) / 1e6).toFixed(1)} s of CPU; selections: ${JSON.stringify(tally)}`,
);
process.exitCode = broken > 0 ? 1 : 0;
