/** `npm run test:history`: plays many histories, or replays one. */
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { History } from './model/generate.ts';
import { addCounts, historyOf, minimize, play, replayCommand, seedsFrom, traceText } from './search.ts';
import { type VariantName, variants } from './variants.ts';

const usage = `Usage: npm run test:history -- [--on ${Object.keys(variants).join('|')}] [--length <most steps>] [--without <move, edit or kind of line>,...]
  [--from <seed>] [--count <histories>]   play histories and list those that fail (default: 1000 from seed 1)
  --seed <seed> [--save <file>]           replay one history, shrink it if it fails, and print its trace
  --file <file>                           replay a saved history`;

const text = { type: 'string' } as const;
const { values } = parseArgs({
  options: { on: text, length: text, without: text, from: text, count: text, seed: text, save: text, file: text },
});
const variant = (values.on ?? 'installation') as VariantName;
const profile = {
  ...(values.without && { without: values.without.split(',') }),
  ...(values.length && { length: Number(values.length) }),
};
const profileFlags = (['length', 'without'] as const)
  .map((flag) => (values[flag] ? ` --${flag} ${values[flag]}` : ''))
  .join('');
const [first, count, seed] = [Number(values.from ?? 1), Number(values.count ?? 1000), Number(values.seed ?? 0)];

async function replayFile(file: string): Promise<boolean> {
  const saved = JSON.parse(readFileSync(file, 'utf8')) as History & { readonly on: VariantName };
  const outcome = await play(values.on ? variant : saved.on, saved);
  console.log(traceText(outcome));
  return !outcome.violation;
}

async function replaySeed(): Promise<boolean> {
  const whole = historyOf(variant, seed, profile);
  const played = await play(variant, whole);
  const { history, outcome } = played.violation
    ? await minimize(variant, whole, played)
    : { history: whole, outcome: played };
  console.log(traceText(outcome));
  if (values.save)
    writeFileSync(values.save, `${JSON.stringify({ on: variant, broke: outcome.violation?.message, ...history })}\n`);
  return !outcome.violation;
}

async function playMany(): Promise<boolean> {
  const [seen, broken]: [Record<string, number>, Record<string, number>] = [{}, {}];
  for (const one of seedsFrom(first, count)) {
    const { violation, seen: more } = await play(variant, historyOf(variant, one, profile));
    addCounts(seen, more);
    if (!violation) continue;
    addCounts(broken, { [violation.rule]: 1 });
    console.log(`seed ${one} ${violation.rule}: ${violation.message}`);
  }
  const listed = (counts: Record<string, number>): string =>
    Object.entries(counts)
      .sort()
      .map(([what, times]) => `${what} ${times}`)
      .join(', ');
  const { user, system } = process.cpuUsage();
  const failed = Object.values(broken).reduce((sum, times) => sum + times, 0);
  console.log(`Seen: ${listed(seen)}`);
  console.log(
    `${count} histories on ${variant} from seed ${first}, ${Math.round((user + system) / 1000 / count)} ms of CPU each: ${failed} failed ${listed(broken)}`,
  );
  if (failed > 0)
    console.log(`Replay one with: ${replayCommand(variant, first).replace(/\d+$/, '<seed>')}${profileFlags}`);
  return failed === 0;
}

if (!(variant in variants) || ![first, count, seed, profile.length ?? 1].every(Number.isInteger) || count < 1) {
  console.error(usage);
  process.exitCode = 2;
} else if (!(await (values.file ? replayFile(values.file) : values.seed ? replaySeed() : playMany())))
  process.exitCode = 1;
