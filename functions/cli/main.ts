import { readFileSync } from 'node:fs';
import { anyReader } from '../../shared/advice/reader.ts';
import { problemSentences, spellProblem } from '../../shared/advice/sentences.ts';
import { codes } from '../../shared/errors/codes.ts';
import { orUndefined, type Problem, problemOf } from '../../shared/errors/error.ts';
import { createRedactor } from '../../shared/redact/redactor.ts';
import { Interrupted, interruptedExit, interruptedProblem } from '../queries/interrupted.ts';
import { readerOf } from '../queries/reader.ts';
import type { CommandResult } from '../queries/result.ts';
import { repositoryRoot, resolveProjectFolder, resolveStartFolder } from './checkout/project/project-folder.ts';
import { stateUrlOf, unwrapStateVariables } from './checkout/state-variables.ts';
import { isSharedJob } from './ci/shared-job.ts';
import { parseCommandLine, toComplete } from './command-line.ts';
import { type CommandName, commandTable } from './command-table.ts';
import { findCommandName } from './command-words.ts';
import type { Context } from './model/context.ts';
import type { Invocation } from './model/input.ts';
import { type Console, createConsole } from './output/console.ts';
import { failureEnvelope } from './output/envelope.ts';
import { printResult } from './output/print-result.ts';
import { errorText } from './output/problem-text.ts';
import { guardStream, needsOutput } from './output/standard-streams.ts';
import { unusedSelectorNote } from './selectors/check.ts';
import { onInterrupt } from './signals.ts';

const stdout = guardStream(process.stdout, 'stdout');
const stderr = guardStream(process.stderr, 'stderr');
void stdout.failed.then((problem) => problem && stderr.write(`${problem.code} ${problem.message}\n`));

/** Parses the arguments, runs the command, prints the result and returns the exit code. */
async function main(argv: readonly string[]): Promise<number> {
  const redactor = createRedactor();
  unwrapStateVariables(process.env);
  redactor.registerEnvironment(process.env);
  const console = createConsole({ stdout, stderr, redactor, colour: !process.env['NO_COLOR'] });
  const debug = process.env['LOCKKEEPER_DEBUG'] === '1';
  const json = argv.slice(0, argv.includes('--') ? argv.indexOf('--') : undefined).includes('--json');
  const log = (message: string, error?: unknown): void => {
    if (debug) console.note(error === undefined ? message : `${message}: ${traceOf(error)}`);
  };
  const context = {
    cwd: process.cwd(),
    environment: process.env,
    reporter: console,
    reader: anyReader,
    redactor,
    signal: onInterrupt(console),
    log,
    version: packageVersion(),
    stdin: () => process.stdin,
    stdout,
  };
  try {
    return await run(argv, console, context);
  } catch (error) {
    if (error instanceof Interrupted) return await reportInterrupt(argv, console, json, error);
    log(traceOf(error));
    return reportFailure(findCommandName(argv), console, json, await forUser(problemOf(error), argv));
  } finally {
    console.end();
  }
}

/** Spells a problem's steps with the user's flags, if the arguments are valid. */
async function forUser(problem: Problem, argv: readonly string[]): Promise<Problem> {
  const parsed = orUndefined(() => parseCommandLine(argv, packageVersion()));
  if (!parsed || !('invocation' in parsed))
    return spellProblem(problem, { ...anyReader, command: findCommandName(argv) ?? '' });
  const { withSharing } = await import('./ci/host-form.ts');
  const here = { cwd: process.cwd(), environment: process.env };
  const flags = await withSharing(parsed.invocation, here).catch(() => parsed.invocation);
  return spellProblem(problem, readerOf(flags));
}

async function run(argv: readonly string[], console: Console, context: Context): Promise<number> {
  if (argv[0] === '__complete') {
    const { completeWords } = await import('./completion/candidates.ts');
    stdout.write(completeWords(...toComplete(argv.slice(1))));
    return 0;
  }
  const parsed = parseCommandLine(argv, context.version);
  if ('text' in parsed) {
    console.result(parsed.text);
    return exitAfterOutput(console);
  }
  // Loaded here so that --help and --version start fast.
  (await import('./output/redirect-console.ts')).redirectConsole(context);
  const [{ execute }, { followProxyVariables }, { withSharing }] = await Promise.all([
    import('./execute.ts'),
    import('./proxy.ts'),
    import('./ci/host-form.ts'),
  ]);
  followProxyVariables(context.environment, console.note);
  const start = resolveStartFolder(context.cwd, parsed.invocation);
  const { invocation: located, cwd } = resolveProjectFolder(start, parsed.invocation);
  const named =
    located.installation === undefined && start === repositoryRoot(start)
      ? located
      : await (await import('./selectors/plan-words.ts')).withPlanWords(located, start, { ...context, cwd });
  const invocation = await withSharing(named, { ...context, cwd });
  const name = invocation.ingest === undefined ? (invocation.command as CommandName) : 'drift ingest';
  const unused = unusedSelectorNote(name, commandTable[name].selectors, parsed.invocation);
  if (unused) console.note(unused);
  // Other front ends, such as `mcp` and `ui`, start here too, and must not be able to pass it on.
  const launcher = name === 'exec' && (await import('./run-program.ts'));
  const inProject = { ...context, cwd, ...launcher };
  const perform = (input: Invocation): Promise<CommandResult> => execute(name, input, inProject);
  const isForJob =
    invocation.format === 'markdown' ||
    invocation.comment ||
    invocation.digestFile !== undefined ||
    isSharedJob(invocation, context.environment);
  const result = isForJob
    ? await (await import('./ci/job-output.ts')).withJobOutput(invocation, inProject, start, perform)
    : await perform(invocation);
  if (result.verbatim && !invocation.json) stdout.write(result.text(console.screen));
  else printResult(console, invocation, result);
  await result.stopped;
  return result.exit === 0 && needsOutput(invocation) ? exitAfterOutput(console) : result.exit;
}

/** The exit code of a successful command whose only product is its output. */
async function exitAfterOutput(console: Console): Promise<number> {
  console.end();
  return (await stdout.flush()) ? codes.WRITE_FAILED.exit : 0;
}

function reportFailure(command: string | null, console: Console, json: boolean, problem: Problem): number {
  if (json) console.document(failureEnvelope(command, problem));
  else console.error((screen) => errorText(problem, screen));
  return codes[problem.code].exit || 1;
}

async function reportInterrupt(
  argv: readonly string[],
  console: Console,
  json: boolean,
  interrupted: Interrupted,
): Promise<number> {
  const parsed = orUndefined(() => parseCommandLine(argv, packageVersion()));
  const isShared = parsed && 'invocation' in parsed && stateUrlOf(parsed.invocation, process.env) !== undefined;
  const problem = await forUser(interruptedProblem(interrupted, isShared), argv);
  if (json) console.document(failureEnvelope(findCommandName(argv), problem));
  else console.note(problemSentences(problem, anyReader));
  return interruptedExit;
}

const traceOf = (error: unknown): string => (error instanceof Error ? (error.stack ?? error.message) : String(error));

const packageVersion = (): string =>
  (JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as { version: string }).version;

const exit = await main(process.argv.slice(2));
await stdout.flush();
await stderr.flush();
process.exit(exit);
