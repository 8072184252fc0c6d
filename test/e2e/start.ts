/** `npm start`: runs the demo. Exits 0 on success, 1 if a check fails and 2 for invalid arguments. */
import { chosen } from './demo/chapters.ts';
import { keepOpen, playground } from './demo/keep.ts';
import { readOptions, type StoryOptions, usage } from './demo/options.ts';
import type { StoryResult } from './demo/result.ts';
import { play } from './demo/story.ts';
import { silent, type Teller, textTeller } from './demo/teller.ts';
import { openStory, type StoryWorld } from './demo/world.ts';

/** The conventional exit code after SIGINT. */
const interrupted = 130;

const options = readOptions(process.argv.slice(2));
if ('wrong' in options) {
  console.error(`USAGE: ${options.wrong}\n\n${usage}`);
  process.exitCode = 2;
} else if (options.help) console.log(usage);
else {
  const code = await main(options);
  if (code === interrupted) process.exit(code); // a chapter is still running
  process.exitCode = code;
}

async function main(options: StoryOptions): Promise<number> {
  const stopped = Promise.withResolvers<void>();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stopped.resolve());
  const teller = tellerFor(options);
  const opened = performance.now();
  const world = await teller.wait('for the emulator to start', 5_000, openStory(options.bundles));
  let code: number = interrupted;
  try {
    teller.greet(performance.now() - opened, world);
    const playing = play(world, chosen(options.chapters), teller);
    const result = await Promise.race([playing, stopped.promise.then(() => undefined)]);
    if (result) code = await finish(result, options, world, teller, stopped.promise);
    return code;
  } finally {
    await world.close(code === 1);
  }
}

/** Prints the summary and, with `--keep`, waits for Ctrl-C. */
async function finish(result: StoryResult, { json, keep }: StoryOptions, world: StoryWorld, teller: Narrator, stopped: Promise<void>): Promise<number> {
  const kept = keep && result.ok ? await playground(world) : undefined;
  if (json) world.log.print(`${JSON.stringify(kept ? { ...result, kept } : result, undefined, 2)}\n`);
  else teller.end(result);
  if (!result.ok) {
    console.error(`\nThe demo failed in ${result.problem}\nFunction logs: ${world.log.file}`);
    return 1;
  }
  if (kept) await keepOpen(kept, json ? undefined : teller.print, stopped);
  return 0;
}

type Narrator = Teller & { greet(afterMs: number, world: StoryWorld): void; print(text: string): void };

/** Binds stdout before the functions' logs are redirected. */
function tellerFor({ json }: StoryOptions): Narrator {
  if (json) return { ...silent, greet() {}, print() {} };
  const write = process.stdout.write.bind(process.stdout);
  const print = (text: string): void => void write(text);
  const live = process.stdout.isTTY === true && process.env['TERM'] !== 'dumb';
  return {
    ...textTeller({ print, live, colour: live && !process.env['NO_COLOR'], columns: process.stdout.columns ?? 100 }),
    print,
    greet(afterMs, { house }) {
      print('Lockkeeper demo: real handlers on a local AWS emulator, with simulated Neon, Vercel, Clerk and GitHub.\n');
      print(`Ready in ${(afterMs / 1000).toFixed(1)} s at ${house.webhookUrl}. All traffic stays on this machine.\n`);
    },
  };
}
