import type { LineCommandRequest } from '../../../events/line-command.ts';
import { LockkeeperError, type Problem, usageError } from '../../errors/error.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { isoTime } from '../../time/timestamps.ts';
import { type Actor, type NewOverride, parseUntil } from './override.ts';

/** An unused adoption override expires, so that it cannot later adopt a resource that the user never saw. */
const adoptionTtlMs = 24 * 3_600_000;

/**
 * Builds the override for `adopt` or `accept`. `reconcile` and `recreate` are run options and need none.
 * @param at when the command was given (ISO 8601).
 * @throws LockkeeperError USAGE if an acceptance lacks a reason or a future end time.
 */
export function overrideForLineCommand(
  { verb, line, until, reason }: LineCommandRequest,
  by: Actor,
  at: string,
): NewOverride | undefined {
  // `confirmStep` builds confirmations, because they are bound to the instructions that the run showed.
  if (verb === 'reconcile' || verb === 'recreate' || verb === 'confirm') return undefined;
  if (verb === 'adopt') return { kind: 'lift', line, by, at, until: isoTime(Date.parse(at) + adoptionTtlMs) };
  const why = reason?.trim() ?? '';
  if (until === undefined) throw usage(line, `Accepting drift on line ${line} requires an end date.`);
  if (why === '') throw usage(line, `Accepting drift on line ${line} requires a reason.`);
  return { kind: 'accept', line, by, at, until: parseUntil(until, Date.parse(at)), reason: why };
}

/** @throws LockkeeperError USAGE, listing the valid line ids. */
export function assertLineExists(line: string, lines: readonly string[]): void {
  const problem = unknownLine(line, lines);
  if (problem) throw new LockkeeperError(problem);
}

export function unknownLine(line: string, lines: readonly string[]): Problem | undefined {
  if (lines.includes(line)) return undefined;
  const available =
    lines.length === 0 ? 'The plan has no lines in this environment' : `Available lines: ${listed(lines)}`;
  return {
    code: 'USAGE',
    message: `There is no line ${quoted(line)}. ${available}.`,
    hint: 'Use the line’s `id` from the plan file.',
  };
}

const usage = (line: string, message: string): LockkeeperError =>
  usageError(message, { verb: 'accept', line, when: 'For example' });
