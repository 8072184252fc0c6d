import { readFileSync } from 'node:fs';
import { codes } from '../../shared/errors/codes.ts';
import { type Problem, problemOf } from '../../shared/errors/error.ts';
import { createRedactor } from '../../shared/redact/redactor.ts';
import { atHome } from './checkout/project-folder.ts';
import { commandIn, parseCommandLine } from './command-line.ts';
import type { CommandName } from './command-table.ts';
import { execute } from './execute.ts';
import type { Surroundings } from './model/context.ts';
import { Interrupted } from './model/interrupted.ts';
import { type Console, createConsole } from './output/console.ts';
import { failureEnvelope } from './output/envelope.ts';
import { interruptedExit } from './output/exit-code.ts';
import { functionOutput } from './output/function-output.ts';
import { withFlags } from './output/next-command.ts';
import { printResult } from './output/print-result.ts';
import { errorText } from './output/problem-text.ts';
import { followProxyVariables } from './proxy.ts';
import { onInterrupt } from './signals.ts';

/** Parses the arguments, runs the command, prints the result and returns the exit code. */
async function main(argv: readonly string[]): Promise<number> {
  const redactor = createRedactor();
  redactor.registerEnvironment(process.env);
  const [stdout, stderr] = [way(process.stdout), way(process.stderr)];
  const console = createConsole({ stdout, stderr, redactor, colour: !process.env['NO_COLOR'] });
  const debug = process.env['LOCKKEEPER_DEBUG'] === '1';
  const json = argv.includes('--json');
  const log = functionOutput(process.stdout, console, debug);
  const surroundings = {
    cwd: process.cwd(),
    environment: process.env,
    reporter: console,
    redactor,
    signal: onInterrupt(console),
    log,
    version: packageVersion(),
    stdin: () => process.stdin,
  };
  try {
    return await perform(argv, console, surroundings);
  } catch (error) {
    if (error instanceof Interrupted) return stopped(argv, console, json, error);
    if (debug) console.note(error instanceof Error ? (error.stack ?? error.message) : String(error));
    return failed(commandIn(argv), console, json, pasteable(problemOf(error), argv));
  } finally {
    console.end();
  }
}

const pasteable = (problem: Problem, argv: readonly string[]): Problem => ({ ...problem, hint: asTyped(problem.hint ?? codes[problem.code].hint, argv) });

/** Adds the user's flags to the commands suggested in a text, if the arguments are valid. */
function asTyped(text: string, argv: readonly string[]): string {
  try {
    const parsed = parseCommandLine(argv, packageVersion());
    return 'invocation' in parsed ? withFlags(text, parsed.invocation) : text;
  } catch {
    return text;
  }
}

async function perform(argv: readonly string[], console: Console, surroundings: Surroundings): Promise<number> {
  const parsed = parseCommandLine(argv, packageVersion());
  if ('text' in parsed) {
    console.result(parsed.text);
    return 0;
  }
  followProxyVariables(surroundings.environment, console.note);
  const { invocation, cwd } = atHome(surroundings.cwd, parsed.invocation);
  const name = invocation.ingest === undefined ? (invocation.command as CommandName) : 'drift ingest';
  const answer = await execute(name, invocation, { ...surroundings, cwd });
  printResult(console, invocation, answer);
  return answer.exit;
}

function failed(command: CommandName | null, console: Console, json: boolean, problem: Problem): number {
  if (json) console.document(failureEnvelope(command, problem));
  else console.complain((screen) => errorText(problem, screen));
  return codes[problem.code].exit || 1;
}

function stopped(argv: readonly string[], console: Console, json: boolean, { run, hint: said }: Interrupted): number {
  const message = run !== undefined ? `Stopped waiting for run ${run}.` : said === undefined ? 'Stopped before a run was started.' : 'Stopped waiting.';
  const drop = run === undefined ? '' : ` To abandon it, run \`lockkeeper cancel ${run.slice(0, 12)}\`.`;
  const hint = asTyped(said ?? `The next plan or apply in this folder resumes any unfinished run.${drop}`, argv);
  if (json) console.document(failureEnvelope(commandIn(argv), { code: 'INTERRUPTED', message, hint }));
  else console.note(`${message} ${hint}`);
  return interruptedExit;
}

/** Keeps the original `write`, which `captureFunctionOutput` later replaces on stdout. */
const way = (stream: NodeJS.WriteStream) => ({ write: stream.write.bind(stream) as (text: string) => unknown, isTTY: stream.isTTY, columns: stream.columns });

const packageVersion = (): string => (JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as { version: string }).version;

process.stdout.on('error', leaveQuietly);
process.stderr.on('error', leaveQuietly);

/** A reader such as `head` may close the pipe early. */
function leaveQuietly(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE') process.exit(0);
  throw error;
}

const exit = await main(process.argv.slice(2));
await Promise.all([process.stdout, process.stderr].map((stream) => new Promise<void>((resolve) => stream.write('', () => resolve()))));
process.exit(exit);
