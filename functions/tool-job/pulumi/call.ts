import { UnreadableError } from '../../../shared/drift/readers/unreadable.ts';
import { undisturbed } from '../../../shared/stacks/pulumi/commands.ts';
import type { Said } from '../../../shared/stacks/pulumi/event.ts';
import { causeOf, diagnosticOfExit, diagnosticsOf, lockIn } from '../../../shared/stacks/pulumi/said.ts';
import type { ToolFailure, ToolFailureCause } from '../../../shared/stacks/tool-work.ts';
import type { Workplace } from '../driver.ts';
import type { Exited, ToolCall, ToolEnd } from '../run-tool.ts';
import { ToolFailed } from '../tool-failed.ts';
import { sourcePosition } from './source-position.ts';

export interface Failing {
  /** The command, such as `pulumi preview`. */
  readonly what: string;
  /** Used unless the output shows a more specific cause. */
  readonly cause: ToolFailureCause;
  /** Diagnostic messages that Pulumi emitted before it failed. */
  readonly said?: readonly Said[];
  readonly more?: Pick<ToolFailure, 'done' | 'notDone' | 'planned' | 'drift'>;
}

/** Runs Pulumi in the stack's folder and appends its stderr to the tool output. */
export async function pulumi(place: Workplace, args: readonly string[], more: Partial<ToolCall> = {}): Promise<ToolEnd> {
  const end = await place.run({ program: 'pulumi', args, ...more, environment: { ...undisturbed, ...more.environment } });
  if (end.end === 'exited' && end.stderr !== '') place.words.say(end.stderr);
  return end;
}

/** Appends a Pulumi diagnostic to the tool output. */
export const heard =
  ({ words }: Workplace) =>
  ({ severity, message }: Said): void =>
    words.say(`${severity}: ${message.trimEnd()}`);

/** @throws ToolFailed unless the command exited with status 0. */
export function succeeded(place: Workplace, end: ToolEnd, failing: Failing): Exited {
  if (end.end === 'exited' && end.exit === 0) return end;
  throw callFailed(place, end, failing);
}

/** Builds the error for a failed Pulumi command. */
export function callFailed(place: Workplace, end: ToolEnd, { what, cause, said = [], more = {} }: Failing): ToolFailed {
  const told = diagnosticsOf(said, (text) => sourcePosition(place, text));
  if (end.end === 'missing') return new ToolFailed({ cause: 'tool-missing', message: 'pulumi was not found. Install it and add it to the PATH.' });
  if (end.end === 'too-large')
    return new ToolFailed({ cause: 'output-too-large', message: `The output of ${what} is too large. Split the stack.`, diagnostics: told, ...more });
  if (end.end === 'timed-out')
    return new ToolFailed({ cause: 'timed-out', message: `${what} reached its time limit and was interrupted.`, diagnostics: told, ...more });
  if (end.end !== 'exited') return new ToolFailed({ cause: 'stopped', message: `${what} was cancelled.`, diagnostics: told, ...more });
  const errors = told.some(({ severity }) => severity === 'error');
  const text = [end.stderr, ...said.map(({ message }) => message)].join('\n');
  const reported = errors ? told : [...told, diagnosticOfExit(end.exit, end.stderr)];
  // Compilers and runtimes print the position as ordinary output, and the error then only says that the program failed.
  const first = reported.some(({ file }) => file !== undefined) ? undefined : reported.find(({ severity }) => severity === 'error');
  const diagnostics = reported.map((one) => (one === first ? { ...one, ...sourcePosition(place, text) } : one));
  if (causeOf(diagnostics, cause) === 'busy') {
    return new ToolFailed({ cause: 'busy', message: 'The stack is locked by another operation.', diagnostics, lock: masked(place, lockIn(text)) });
  }
  const how = end.exit === null ? 'was killed' : 'failed';
  return new ToolFailed({ cause, message: `${what} ${how}.`, diagnostics, ...more });
}

const masked = (place: Workplace, lock: ToolFailure['lock']): NonNullable<ToolFailure['lock']> =>
  Object.fromEntries(Object.entries(lock ?? {}).map(([name, text]) => [name, place.words.mask(text)]));

/** @throws ToolFailed `not-understood` if `read` cannot parse the command's output. */
export function understood<T>(what: string, read: () => T): T {
  try {
    return read();
  } catch (thrown) {
    if (!(thrown instanceof UnreadableError)) throw thrown;
    throw new ToolFailed({ cause: 'not-understood', message: `Cannot parse the output of ${what}: ${thrown.says}.` });
  }
}
