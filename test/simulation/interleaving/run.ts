/** Runs `--count` interleavings starting at seed `--from`, or one with a trace (`--seed`). Exits with 1 at the first violation. */
import { parseArgs } from 'node:util';
import { search } from './search.ts';

const { values } = parseArgs({
  options: { seed: { type: 'string' }, from: { type: 'string' }, count: { type: 'string' }, all: { type: 'boolean' } },
});
const from = Number(values.seed ?? values.from ?? 0);
const count = values.seed === undefined ? Number(values.count ?? 2_000) : 1;
const onTrace = values.seed === undefined ? undefined : (trace: readonly string[]) => console.log(trace.join('\n'));
const seeds = Array.from({ length: count }, (_, at) => from + at);
const { broken, tally } = await search({ seeds, all: values.all, onTrace });
for (const text of broken) console.log(text);
const cpu = process.cpuUsage();
console.log(
  `${count} interleavings, ${broken.length} broken, ${((cpu.user + cpu.system) / 1e6).toFixed(1)} s of CPU; selections: ${JSON.stringify(tally)}`,
);
process.exitCode = broken.length > 0 ? 1 : 0;
