import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { noSuchStackExitCode, pulumiEnvironment } from '../../../shared/iac/pulumi/commands/arguments.ts';
import {
  causeOf,
  diagnosticOfExit,
  diagnosticsOf,
  parseLockHolder,
} from '../../../shared/iac/pulumi/commands/diagnostics.ts';
import type { PulumiMessage } from '../../../shared/iac/pulumi/commands/event.ts';
import { UnreadableError } from '../../../shared/json/input-bytes.ts';
import type { Diagnostic, ToolFailure, ToolFailureCause } from '../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { isSuccess, type ProcessOutput, type ToolCall, type ToolExit } from '../process/run-tool.ts';
import type { StackContext } from '../stack/driver.ts';
import { endedEarly } from '../stack/ended-early.ts';

export interface FailureOptions {
  /** The command, such as `pulumi preview`. */
  readonly what: string;
  /** Used unless the output shows a more specific cause. */
  readonly cause: ToolFailureCause;
  /** Diagnostic messages that Pulumi emitted before it failed. */
  readonly messages?: readonly PulumiMessage[];
  readonly more?: Pick<ToolFailure, 'done' | 'notDone' | 'planned' | 'drift' | 'killed'>;
}

/** Runs Pulumi in the stack's folder and appends its stderr to the tool output. */
export async function pulumi(
  job: StackContext,
  args: readonly string[],
  more: Partial<ToolCall> = {},
): Promise<ToolExit> {
  const end = await job.run({
    program: 'pulumi',
    args,
    ...more,
    environment: { ...pulumiEnvironment, ...more.environment },
  });
  if (end.end === 'exited' && end.stderr !== '') job.log.append(end.stderr);
  return end;
}

export const isStackMissing = (end: ToolExit): boolean => end.end === 'exited' && end.exit === noSuchStackExitCode;

/** Appends a Pulumi diagnostic to the tool output. */
export const logMessage =
  ({ log }: StackContext) =>
  ({ severity, message }: PulumiMessage): void =>
    log.append(`${severity}: ${message.trimEnd()}`);

/** @throws ToolFailed unless the command exited with status 0. */
export function requireSuccess(job: StackContext, end: ToolExit, options: FailureOptions): ProcessOutput {
  if (isSuccess(end)) return end;
  throw callFailed(job, end, options);
}

/** Builds the error for a failed Pulumi command. */
export function callFailed(
  job: StackContext,
  end: ToolExit,
  { what, cause, messages = [], more = {} }: FailureOptions,
): ToolFailed {
  const fromEvents = diagnosticsOf(messages, (text) => sourcePosition(job, text));
  if (end.end === 'missing')
    return new ToolFailed({
      cause: 'tool-missing',
      message: 'pulumi was not found. Install it and add it to the PATH.',
    });
  if (end.end !== 'exited') return endedEarly(end.end, what, { diagnostics: fromEvents, ...more });
  const errors = fromEvents.some(({ severity }) => severity === 'error');
  const text = [end.stderr, ...messages.map(({ message }) => message)].join('\n');
  const reported = errors ? fromEvents : [...fromEvents, diagnosticOfExit(end.exit, end.stderr)];
  // Compilers and runtimes print the position as ordinary output, and the error then only says that the program failed.
  const first = reported.some(({ file }) => file !== undefined)
    ? undefined
    : reported.find(({ severity }) => severity === 'error');
  const diagnostics = reported.map((one) => (one === first ? { ...one, ...sourcePosition(job, text) } : one));
  if (causeOf(diagnostics, cause) === 'busy') {
    return new ToolFailed({
      cause: 'busy',
      message: 'The stack is locked by another operation.',
      diagnostics,
      lock: maskLock(job, parseLockHolder(text)),
    });
  }
  const how = end.exit === null ? 'was killed' : 'failed';
  const advice = isStackMissing(end) && !job.work.destroys && !job.work.root.creates ? ` ${missingStackAdvice}` : '';
  return new ToolFailed({ cause, message: `${what} ${how}.${advice}`, diagnostics, ...more });
}

const missingStackAdvice =
  'Check the line’s `stack`. For a new stack, run `pulumi stack init`, or set `create: true` on the line.';

const maskLock = (job: StackContext, lock: ToolFailure['lock']): NonNullable<ToolFailure['lock']> =>
  Object.fromEntries(Object.entries(lock ?? {}).map(([name, text]) => [name, job.log.mask(text)]));

/** @throws ToolFailed `not-understood` if `read` cannot parse the command's output. */
export function parseOrFail<T>(what: string, read: () => T): T {
  try {
    return read();
  } catch (thrown) {
    if (!(thrown instanceof UnreadableError)) throw thrown;
    throw new ToolFailed({ cause: 'not-understood', message: `Cannot parse the output of ${what}: ${thrown.says}.` });
  }
}

/** `index.ts:3:9` (Node.js, Go, Java), `index.ts(3,9)` (tsc, .NET), `"main.py", line 3`, `Program.cs:line 3`, `Pulumi.yaml line 3`. */
const position =
  /(?<![\w./@-])([\w./@-]{1,500}\.(?:[cm]?[jt]sx?|py|go|cs|fs|vb|java|ya?ml|json))(?::\[?|\(|"?[,:]? ?line )(\d{1,7})/g;
const dependency = /(?:^|\/)(?:node_modules|site-packages|vendor)\//;

/** The innermost position in the repository's own code that an error names, relative to the project. Only a file that exists counts: the text may hold anything. */
function sourcePosition(
  { source, root }: Pick<StackContext, 'source' | 'root'>,
  text: string,
): Pick<Diagnostic, 'file' | 'line'> {
  const named = [...text.matchAll(position)].map(([, file = '', line]) => ({
    path: resolve(root, file),
    line: Number(line),
  }));
  const innermostFirst = text.includes('most recent call last') ? named.toReversed() : named;
  const found = innermostFirst.find(
    ({ path }) => path.startsWith(`${source}/`) && !dependency.test(relative(source, path)) && existsSync(path),
  );
  return found ? { file: relative(root, found.path), line: found.line } : {};
}
