/**
 * `npm run test:crash` runs each scenario once per fault and port call. `--list` prints the ids; `--id`, `--seed` and `--case` run one with
 * its trace. Exits with 1 on a violation and 2 on a usage error.
 */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { cases } from './cases/cases.ts';
import { faults, idsOf, runScenario } from './enumerate.ts';
import { everyPair } from './pairs.ts';
import type { Verdict } from './replay.ts';
import { caseId, runAny } from './run-any.ts';
import { scenarios } from './scenarios/all.ts';
import { playSeed, seedId, seedOf } from './seeds.ts';
import { stepText } from './simulator.ts';
import { coverageText, tableOf } from './table.ts';

const defaultSeeds = 500;

const usage = `usage: npm run test:crash -- [--list] [--id <id>] [--case <id>] [--story <name>]… [--every <n>] [--seed <n>] [--seeds <n>] [--from <n>]

  (nothing)   every id of every story, every pair of workers, every case, and ${defaultSeeds} seeds, in ${availableParallelism()} threads
  --list      prints the ids, one a line, and tells none
  --id X      run one id and print its port calls
  --case N    run one counterexample case
  --story S   only this scenario: ${scenarios.map(({ name }) => name).join(', ')}
  --every N   only every Nth id; not a multiple of ${faults.length}, the number of faults
  --seed N    run one seed and print its faults and port calls
  --seeds N   run N seeds instead of ids
  --from N    the first seed (default: 0)
`;

const print = (text: string): void => void process.stdout.write(text);
const say = (text: string): void => void process.stderr.write(text);

// Exit quietly when piped into `head`.
process.stdout.on('error', () => process.exit());

function refuse(why: string): never {
  say(`${why}\n\n${usage}`);
  process.exit(2);
}

function readOptions() {
  try {
    const { values } = parseArgs({
      options: {
        list: { type: 'boolean', default: false },
        id: { type: 'string' },
        case: { type: 'string' },
        story: { type: 'string', multiple: true, default: [] },
        every: { type: 'string', default: '1' },
        seed: { type: 'string' },
        seeds: { type: 'string' },
        from: { type: 'string', default: '0' },
        help: { type: 'boolean', default: false },
      },
    });
    return values;
  } catch (error) {
    return refuse((error as Error).message);
  }
}

const options = readOptions();
if (options.help) {
  print(usage);
  process.exit(0);
}

function numberOf(name: 'every' | 'seed' | 'seeds' | 'from', least: number, text = options[name]): number {
  const number = Number(text);
  return Number.isInteger(number) && number >= least
    ? number
    : refuse(`--${name} must be an integer of at least ${least}, not ${text}`);
}

const every = numberOf('every', 1);
// Ids cycle through the faults, so such an interval would always sample the same fault.
if (every > 1 && every % faults.length === 0)
  refuse(`--every ${every} is a multiple of ${faults.length}, so it would sample only one fault`);
for (const name of options.story)
  if (!scenarios.some((one) => one.name === name)) refuse(`there is no scenario ${name}`);
if (options.id !== undefined) await runOne(options.id);
else if (options.case !== undefined) await runOne(caseId(options.case));
else if (options.seed !== undefined) await runSeed(numberOf('seed', 0));
else await runMany();

async function runOne(id: string): Promise<void> {
  const result = await runAny(id).catch((error: Error) => refuse(error.message));
  print(`${result.trace.map(stepText).join('\n')}\n\n`);
  printVerdict(id, result);
}

async function runSeed(seed: number): Promise<void> {
  const played = await playSeed(seed);
  print(`${played.trace.map(stepText).join('\n')}\n\n${played.moves.join('\n')}\n\n`);
  printVerdict(seedId(seed), played);
}

function printVerdict(id: string, { broken, deliveries, befell }: Omit<Verdict, 'id'>): void {
  const held = befell ? 'passed' : 'passed, but ended before the fault was injected';
  print(
    broken.length === 0
      ? `${id}: ${held}, after ${deliveries} deliveries\n`
      : `${id} is broken:\n  ${broken.join('\n  ')}\n`,
  );
  process.exitCode = broken.length === 0 ? 0 : 1;
}

function replayCommand(id: string): string {
  return `npm run test:crash -- ${seedOf(id) === undefined ? `--id '${id}'` : `--seed ${seedOf(id)}`}`;
}

async function runMany(): Promise<void> {
  const chosen = scenarios.filter(({ name }) => options.story.length === 0 || options.story.includes(name));
  const ids: string[] = [];
  for (const story of chosen) ids.push(...idsOf(story, await runScenario(story)));
  if (options.story.length === 0) ids.push(...(await everyPair()), ...cases.map(({ id }) => caseId(id)));
  const some = ids.filter((_, at) => at % every === 0);
  if (options.list) {
    print(`${some.join('\n')}\n`);
    return;
  }
  const from = numberOf('from', 0);
  const seeds = Array.from(
    { length: options.seeds === undefined ? (options.story.length > 0 ? 0 : defaultSeeds) : numberOf('seeds', 1) },
    (_, at) => seedId(from + at),
  );
  const verdicts = await inThreads(options.seeds === undefined ? [...some, ...seeds] : seeds);
  print(`\n${tableOf(verdicts)}`);
  const broken = verdicts.filter((one) => one.broken.length > 0);
  const most = verdicts.reduce((one, other) => (other.deliveries > one.deliveries ? other : one));
  const idle = verdicts.filter((one) => one.broken.length === 0 && !one.befell).length;
  print(`\n${coverageText(verdicts)}\n`);
  print(
    `\n${verdicts.length - broken.length - idle} passed, ${broken.length} failed, ${idle} not injected; at most ${most.deliveries} deliveries (${most.id})\n`,
  );
  process.exitCode = broken.length === 0 ? 0 : 1;
}

/** Runs ids in parallel and prints violations as they occur. Round-robin assignment spreads long scenarios across threads. */
async function inThreads(ids: readonly string[]): Promise<Verdict[]> {
  const count = Math.min(availableParallelism(), ids.length);
  const verdicts: Verdict[] = [];
  const begun = performance.now();
  const onVerdict = (verdict: Verdict): void => {
    verdicts.push(verdict);
    if (verdict.broken.length > 0)
      print(`\n${verdict.id}\n  ${verdict.broken.join('\n  ')}\n  again: ${replayCommand(verdict.id)}\n`);
    const progress = `${verdicts.length} of ${ids.length}, ${((performance.now() - begun) / 1000).toFixed(0)} s`;
    if (process.stderr.isTTY && verdicts.length % 50 === 0) say(`\r${progress} `);
    else if (!process.stderr.isTTY && verdicts.length % 2_500 === 0) say(`${progress}\n`);
  };
  const threads = Array.from({ length: count }, (_, part) => {
    const thread = new Worker(new URL('./replay.ts', import.meta.url), {
      workerData: ids.filter((_id, at) => at % count === part),
    });
    thread.on('message', onVerdict);
    return new Promise<void>((resolve, reject) => thread.on('exit', () => resolve()).on('error', reject));
  });
  await Promise.all(threads);
  if (process.stderr.isTTY) say('\r\u001b[K');
  if (verdicts.length < ids.length)
    throw new Error(`${ids.length - verdicts.length} ids did not run because a thread exited early`);
  return verdicts;
}
