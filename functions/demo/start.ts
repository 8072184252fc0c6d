/** `npm start`: runs the demo. Exits 0 on success, 1 if a check fails and 2 for invalid arguments. */
import { selectChapters } from './chapters.ts';
import { type DemoContext, openDemo } from './context/context.ts';
import { keepOpen, playground } from './keep.ts';
import { type DemoOptions, readOptions, usage } from './options.ts';
import { briefPrinter } from './output/brief-printer.ts';
import { type Printer, silent, textPrinter } from './output/printer.ts';
import type { DemoResult } from './output/result.ts';
import { wrap } from './output/wrap.ts';
import { play } from './run-demo.ts';

/** The conventional exit code after SIGINT. */
const interrupted = 130;

const introduction =
  'Lockkeeper’s real code releases a web shop on this machine, with a local AWS emulator and simulated GitHub, Slack, Neon (database), Vercel (hosting) and Clerk (sign-in).';

const nextSteps = [
  'Next:',
  '  npm start -- --keep      Approve a plan yourself in the web console',
  '  npm start -- --verbose   See every step, and what it would cost on AWS',
  '  docs/tutorial.md         Write and release your first plan',
];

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

async function main(options: DemoOptions): Promise<number> {
  const stopped = Promise.withResolvers<void>();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stopped.resolve());
  const printer = createPrinter(options);
  const opened = performance.now();
  const context = await printer.wait('for the emulator to start', 5_000, openDemo(options.bundles));
  let code: number = interrupted;
  try {
    printer.greet(performance.now() - opened, context);
    const playing = play(context, selectChapters(options.chapters), printer);
    const result = await Promise.race([playing, stopped.promise.then(() => undefined)]);
    if (result) code = await finish(result, options, context, printer, stopped.promise);
    return code;
  } finally {
    await context.close(code === 1);
  }
}

/** Prints the summary and, with `--keep`, waits for Ctrl-C. */
async function finish(
  result: DemoResult,
  { json, keep }: DemoOptions,
  context: DemoContext,
  printer: Narrator,
  stopped: Promise<void>,
): Promise<number> {
  const ui = keep && result.ok ? await (await import('./console.ts')).openConsole(context) : undefined;
  const kept = ui && (await playground(context, ui.url));
  if (json) context.log.print(`${JSON.stringify(kept ? { ...result, kept } : result, undefined, 2)}\n`);
  else printer.end(result);
  if (!result.ok) {
    console.error(`\nThe demo failed in ${result.problem}\nFunction logs: ${context.log.file}`);
    return 1;
  }
  if (kept) await keepOpen(context, kept, json ? undefined : printer.print, stopped);
  await ui?.close();
  return 0;
}

type Narrator = Printer & { greet(afterMs: number, context: DemoContext): void; print(text: string): void };

/** Binds stdout before the functions' logs are redirected. */
function createPrinter({ json, verbose, keep }: DemoOptions): Narrator {
  if (json) return { ...silent, greet() {}, print() {} };
  const write = process.stdout.write.bind(process.stdout);
  const print = (text: string): void => void write(text);
  const live = process.stdout.isTTY === true && process.env['TERM'] !== 'dumb';
  const screen = { print, live, colour: live && !process.env['NO_COLOR'], columns: process.stdout.columns || 100 };
  if (!verbose) {
    const greet = () => print(`${wrap(introduction, Math.min(screen.columns, 100)).join('\n')}\n`);
    return { ...briefPrinter(screen, keep ? [] : nextSteps), print, greet };
  }
  return {
    ...textPrinter(screen),
    print,
    greet(afterMs, { harness }) {
      print(
        'Lockkeeper demo: real handlers on a local AWS emulator, with simulated Neon, Vercel, Clerk, GitHub and Slack.\n',
      );
      print(`Ready in ${(afterMs / 1000).toFixed(1)} s at ${harness.webhookUrl}. All traffic stays on this machine.\n`);
    },
  };
}
