/** `--target` and `--replace` on a stack line. */

import { jobCauseOf } from '../../../errors/details.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { Targeting } from '../../../model/iac/tool-work.ts';
import { asStackSpec } from '../../../model/kinds/stack.ts';
import type { StackEntry } from '../../../model/ledger/stack-entry.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import { selectionOf, type WithPurpose } from '../../../model/run/purpose/purpose.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { causesBeforeWrite } from '../job/problem.ts';
import { finalizedEntry, type StackJobFacts, withReleasedInputs } from './entry.ts';

/**
 * What the tool of a line is told in the run's next phase.
 * @param earlier the line as the previous phase or round left it.
 */
export function targetingOf(run: WithPurpose, line: string, earlier?: RunLine): Targeting | undefined {
  const { only, target, replace } = selectionOf(run) ?? {};
  if (only?.[0] !== line || (target ?? replace) === undefined) return undefined;
  // mutation-point: selection.replace-once
  if (earlier && mayHaveApplied(earlier)) return { ...definedFields({ target }), isApplied: true };
  return definedFields({ target, replace });
}

/** Whether the line's tool has written in this run, or may have. */
export function mayHaveApplied({ spec, phase, applied, result }: RunLine): boolean {
  if (asStackSpec(spec)?.settings.targeting?.isApplied) return true;
  if (phase === 'planning') return false;
  const { status, problem } = applied ?? result ?? {};
  if (status === 'failed') return !causesBeforeWrite.has(jobCauseOf(problem));
  return status === 'applied';
}

/**
 * The entry after a targeted apply. Like a failed apply it is no release of the stack: a destroy keeps the released
 * commit, and a first apply stays unfinished, so that the next one still may not delete what was there before.
 */
export function targetedEntry(
  ports: Pick<WorkerPorts, 'clock' | 'redactor'>,
  entry: StackEntry,
  { applied, ...facts }: StackJobFacts,
): StackEntry {
  const next = finalizedEntry(ports, withReleasedInputs(entry, facts.observed), facts);
  return { ...next, record: { ...next.record, ...definedFields({ applied: applied?.plan }) } };
}
