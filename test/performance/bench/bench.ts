/** `npm run bench`: reports every budget. `--check` gates on counts and simulated time only, so a slow machine cannot fail it. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { CliOptions } from './cli/wall-time.ts';
import { chosenParts, parts } from './parts.ts';
import { writeRecord } from './record/write-record.ts';
import { type Row, tableOf } from './row.ts';
import { recordSizes, withBundles } from './webhook/bundle-size.ts';

const usage = `usage: npm run bench -- [--check] [--json] [--record] [--write] [--checkout <folder>] [--runs <n>] [--only <${Object.keys(parts).join('|')}>]…

Measures the CLI's wall time and memory, and what a line costs on AWS.
  --check     measures only counts and simulated time, and exits 1 when one misses its budget
  --only      one part, or several
  --checkout  measures the CLI of another checkout, in the parts that run the CLI
  --runs      runs per measurement, in the same parts
  --json      as JSON
  --record    records the bundle sizes that --check compares against
  --write     records each measured part with its date and machine, and regenerates docs/contributing/bench`;

interface Options extends CliOptions {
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
      options: {
        check: flag,
        json: flag,
        record: flag,
        write: flag,
        help: flag,
        checkout: { type: 'string' },
        runs: { type: 'string' },
        only: { type: 'string', multiple: true, default: [] },
      },
    });
    if (values.help) return usage;
    const unknown = values.only.find((name) => parts[name] === undefined);
    if (unknown !== undefined) throw new Error(`there is no part ${unknown}`);
    if (values.runs !== undefined && !/^[1-9]\d*$/.test(values.runs))
      throw new Error('--runs must be a positive integer');
    if (values.checkout !== undefined && values.write) throw new Error('--write records this checkout only');
    const checkout = resolve(values.checkout ?? join(import.meta.dirname, '../../..'));
    if (!existsSync(join(checkout, 'functions/cli'))) throw new Error(`${checkout} is not a checkout of Lockkeeper`);
    return { ...values, checkout, runs: values.runs === undefined ? undefined : Number(values.runs) };
  } catch (error) {
    return `${(error as Error).message}\n${usage}`;
  }
}

async function measure({ check, json, write, only, ...cli }: Options): Promise<void> {
  const print = outputOfItsOwn();
  const rows: Row[] = [];
  let failed = false;
  for (const [name, part] of chosenParts(only, check)) {
    const began = performance.now();
    const measured = await part.measure(cli);
    rows.push(...measured);
    if (write) await writeRecord({ name, runs: cli.runs, rows: measured });
    failed ||= part.gates && measured.some((row) => !row.ok);
    process.stderr.write(`${name}: ${((performance.now() - began) / 1000).toFixed(1)} s\n`);
  }
  const missed = rows.filter((row) => !row.ok);
  print(json ? `${JSON.stringify({ ok: missed.length === 0, rows }, null, 2)}\n` : tableOf(rows));
  if (missed.length > 0)
    process.stderr.write(`${missed.length} of ${rows.length} budgets missed:\n${missed.map(asLine).join('\n')}\n`);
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
