import type { Diagnostic, StackAction, ToolFailureCause } from '../../../shared/stacks/tool-work.ts';
import type { ToolEnd } from '../run-tool.ts';
import { ToolFailed } from '../tool-failed.ts';
import type { Words } from '../words.ts';
import { diagnosticText, isStale, lockIn, toldOf } from './diagnostics.ts';
import { diagnosticsInText, eventIn, type ToolDiagnostic } from './events.ts';

/** The result of a command that emits JSON events. */
export interface Streamed {
  readonly end: ToolEnd;
  readonly diagnostics: readonly ToolDiagnostic[];
  /** Completed actions by resource address. */
  readonly finished: ReadonlyMap<string, readonly StackAction[]>;
}

const mostDiagnostics = 1000;

/** Runs a command and processes its events as they arrive, to bound memory use. */
export async function streamed(run: (take: (line: string) => void) => Promise<ToolEnd>, words: Words): Promise<Streamed> {
  const diagnostics: ToolDiagnostic[] = [];
  const finished = new Map<string, StackAction[]>();
  const end = await run((line) => {
    const event = eventIn(line);
    if (event === undefined) return words.say(line);
    if (event.event === 'said') return words.say(event.message);
    if (event.event === 'diagnostic') {
      words.say(diagnosticText(event.diagnostic));
      if (diagnostics.length < mostDiagnostics) diagnostics.push(event.diagnostic);
      return;
    }
    words.say(`${event.address}: ${event.action} ${event.event}`);
    if (event.event === 'done') finished.set(event.address, [...(finished.get(event.address) ?? []), event.action]);
  });
  if (end.end === 'exited') words.say(end.stderr);
  return { end, diagnostics, finished };
}

/** Builds the error for a failed command. @param what the command, such as `terraform plan`. */
export function callFailed(end: ToolEnd, otherwise: ToolFailureCause, what: string, events: readonly ToolDiagnostic[] = [], words?: Words): ToolFailed {
  const diagnostics = [...events, ...(end.end === 'exited' ? diagnosticsInText(end.stderr) : [])];
  const told = toldOf(diagnostics);
  if (end.end !== 'exited') return endedEarly(end.end, what, told);
  const lock = lockIn(diagnostics);
  if (lock !== undefined) {
    const masked = Object.fromEntries(Object.entries(lock).map(([name, text]) => [name, words?.mask(text) ?? text]));
    return new ToolFailed({ cause: 'busy', message: 'The state is locked by another operation.', diagnostics: told, lock: masked });
  }
  if (isStale(diagnostics))
    return new ToolFailed({ cause: 'state-moved', message: 'The saved plan is stale because the state has changed.', diagnostics: told });
  const how = end.exit === null ? 'was killed' : 'failed';
  return new ToolFailed({ cause: otherwise, message: `${what} ${how}.`, diagnostics: told });
}

function endedEarly(end: Exclude<ToolEnd['end'], 'exited'>, what: string, diagnostics: readonly Diagnostic[]): ToolFailed {
  if (end === 'timed-out') return new ToolFailed({ cause: 'timed-out', message: `${what} reached its time limit and was interrupted.`, diagnostics });
  if (end === 'stopped') return new ToolFailed({ cause: 'stopped', message: `${what} was cancelled.`, diagnostics });
  if (end === 'too-large') return new ToolFailed({ cause: 'output-too-large', message: `The output of ${what} is too large. Split the stack.` });
  return new ToolFailed({ cause: 'tool-missing', message: `Cannot run ${what}: the program was not found on the PATH.` });
}
