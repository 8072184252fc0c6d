/** `npm run bench`: reports every budget. `--check` gates on counts and simulated time only, so a slow machine cannot fail it. */
import { parseArgs } from 'node:util';
import { againstRecord } from './cost/cost.ts';
import { writeRecord } from './cost/write-record.ts';
import { chosenParts, parts } from './parts.ts';
import { type Row, tableOf } from './row.ts';
import { recordSizes, withBundles } from './webhook/bundle-size.ts';

const usage = `usage: npm run bench -- [--check] [--json] [--record] [--write] [--only <${Object.keys(parts).join('|')}>]…

Measures what a line costs and how long it takes, as counts, ratios and simulated time.
  --check   measures only counts and simulated time, and exits 1 when one misses its budget
  --only    one part, or several
  --json    as JSON
  --record  records the bundle sizes that --check compares against
  --write   measures everything and regenerates docs/bench (about five minutes on an idle machine)`;

interface Options {
  readonly check: boolean;
  readonly json: boolean;
  readonly record: boolean;
  readonly write: boolean;
  readonly only: readonly string[];
}

const options = readOptions(process.argv.slice(2));
if (typeof options === 'string') {
  (options === usage ? process.stdout : process.stderr).write(`${options}\n`);
  process.exitCode = options === usage ? 0 : 2;
} else if (options.record) {
  await withBundles(async ({ made }) => recordSizes(made));
} else {
  await measure(options);
}

/** Returns the parsed options or a usage error. */
function readOptions(args: readonly string[]): Options | string {
  const flag = { type: 'boolean', default: false } as const;
  try {
    const { values } = parseArgs({
      args: [...args],
      options: { check: flag, json: flag, record: flag, write: flag, help: flag, only: { type: 'string', multiple: true, default: [] } },
    });
    if (values.help) return usage;
    const unknown = values.only.find((name) => parts[name] === undefined);
    return unknown === undefined ? values : `there is no part ${unknown}\n${usage}`;
  } catch (error) {
    return `${(error as Error).message}\n${usage}`;
  }
}

async function measure({ check, json, write, only }: Options): Promise<void> {
  const print = outputOfItsOwn();
  const rows: Row[] = [];
  let failed = false;
  for (const [name, part] of chosenParts(only, check)) {
    const began = performance.now();
    const measured = await part.measure();
    rows.push(...measured);
    failed ||= part.gates && measured.some((row) => !row.ok);
    process.stderr.write(`${name}: ${((performance.now() - began) / 1000).toFixed(1)} s\n`);
  }
  const missed = rows.filter((row) => !row.ok);
  // When recording, skip the comparison with the previous record.
  if (write) await writeRecord(rows.filter(({ what }) => !what.endsWith(againstRecord)));
  print(json ? `${JSON.stringify({ ok: missed.length === 0, rows }, null, 2)}\n` : tableOf(rows));
  if (missed.length > 0) process.stderr.write(`${missed.length} of ${rows.length} budgets missed:\n${missed.map(asLine).join('\n')}\n`);
  process.exitCode = check && failed ? 1 : 0;
}

function asLine({ what, measured, budget }: Row): string {
  return `  ${what}: ${measured}, budget ${budget}`;
}

/** Keeps the emulator's logs out of stdout, which is for results. */
function outputOfItsOwn(): (text: string) => void {
  const write = process.stdout.write.bind(process.stdout);
  process.stdout.write = () => true;
  return (text) => void write(text);
}
