import type { CallToolResult } from '@modelcontextprotocol/server';
import { problemSentences, spellProblem } from '../../../shared/advice/problem.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { problemOf } from '../../../shared/errors/error.ts';
import { Interrupted, interruptedProblem } from '../../queries/interrupted.ts';
import { readerOf } from '../../queries/reader.ts';
import { sharingOf } from '../ci/shared-job.ts';
import type { Context, FrontEndContext } from '../model/context.ts';
import type { Input } from '../model/input.ts';
import { maskedJson } from '../output/console.ts';
import { buildEnvelope, type Envelope, failureEnvelope } from '../output/envelope.ts';
import { createCallReporter, type SendProgress } from './call-reporter.ts';
import type { Page, Pages } from './pages.ts';
import { buildToolInput } from './tool-input.ts';
import { type ToolName, tools } from './tools.ts';

/** What all calls to one server share. */
export interface ServerState {
  /** The flags that the server was started with. */
  readonly launch: Input;
  readonly context: FrontEndContext;
  readonly pages: Pages;
}

export interface ToolCall {
  readonly tool: ToolName;
  readonly args: Readonly<Record<string, unknown>>;
  /** Aborted when the client cancels or disconnects. */
  readonly signal: AbortSignal;
  readonly sendProgress: SendProgress;
}

const needsPerson: ReadonlySet<string> = new Set([
  'ENV_NOT_APPROVED',
  'MANUAL_STEP_PENDING',
  'DRIFT_CHANGED',
  'ADOPT_REQUIRED',
  'FROZEN',
]);

/** Runs a command for an agent. Failures become error envelopes, as with `--json`. */
export async function callTool(call: ToolCall, server: ServerState): Promise<CallToolResult> {
  // stdin and stdout carry the protocol, so commands do not get them.
  const { cwd, environment, redactor, log, version, reader } = server.context;
  const reporter = createCallReporter(server.context, call.sendProgress);
  const readOnly = tools[call.tool].effect !== 'writes-providers';
  const context = { cwd, environment, redactor, log, version, reporter, reader, readOnly, signal: call.signal };
  const page = await runCommand(call, server, context);
  const notes = [...reporter.end()];
  if (!page.ok && needsPerson.has(page.error.code))
    notes.push('This needs a person. Give them the suggested command, and do not run it yourself.');
  if (page.truncated) notes.push('This result is incomplete. To read on, call show with a cursor from `truncated`.');
  const texts = [JSON.stringify(page), ...(notes.length > 0 ? [notes.join('\n')] : [])];
  return { content: texts.map((text) => ({ type: 'text', text })), structuredContent: page, isError: !page.ok };
}

async function runCommand(
  { tool, args }: ToolCall,
  { launch, pages, context: { execute } }: ServerState,
  context: Context,
): Promise<Page> {
  const firstPage = (envelope: Envelope): Page =>
    pages.first(JSON.parse(maskedJson(envelope, context.redactor)) as Envelope);
  let flags = launch;
  try {
    const { cursor, ...input } = buildToolInput(tool, args, launch, context.cwd);
    if (cursor !== undefined) return pages.next(cursor);
    flags = input;
    return firstPage(buildEnvelope(tool, await execute(tool, input, context), readerOf(input)));
  } catch (error) {
    const problem = spellProblem(
      error instanceof Interrupted
        ? interruptedProblem(error, sharingOf(flags, context.environment) !== undefined)
        : problemOf(error),
      readerOf(flags),
    );
    if (error instanceof Interrupted) context.reporter.note(problemSentences(problem, anyReader));
    else context.log(`${tool} failed`, error);
    return firstPage(failureEnvelope(tool, problem));
  }
}
