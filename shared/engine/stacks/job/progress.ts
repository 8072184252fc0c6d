/** Reports what an interrupted apply of a wide stack did and did not do. Notes have room for only a few addresses. */
import type { StackChange, ToolFailure, ToolOutcome } from '../../../model/iac/tool-work.ts';
import type { LineResult } from '../../../model/run/lines/line-result.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import { toolOutputStep } from './diagnostics.ts';
import { mostAddresses, partialApplyNotes } from './problem.ts';

const isLong = ({ done = [], notDone = [] }: ToolFailure): boolean =>
  Math.max(done.length, notDone.length) > mostAddresses;

/** The tool's output, followed by the complete lists if the notes shorten them. */
export function outputWithProgress(outcome: ToolOutcome): string {
  if (outcome.did !== 'failed' || !isLong(outcome)) return outcome.toolOutput;
  const list = (title: string, addresses: readonly string[] = []): string =>
    [`${title} (${addresses.length}):`, ...addresses].join('\n  ');
  return [outcome.toolOutput, list('Done', outcome.done), list('Not done', outcome.notDone)].join('\n\n');
}

/** Long lists start with their deletions and replacements, and say where the rest is. */
export function progressFields(
  failure: ToolFailure,
  planned: readonly StackChange[],
  { run, spec }: Pick<RunLine, 'run' | 'spec'>,
): Pick<LineResult, 'notes' | 'next'> {
  const notes = partialApplyNotes(failure);
  if (!isLong(failure)) return Object.keys(notes).length > 0 ? { notes } : {};
  const deleted = new Set(planned.filter(({ actions }) => actions.includes('delete')).map(({ address }) => address));
  const ordered = (addresses: readonly string[] = []): string[] =>
    addresses.toSorted((left, right) => Number(deleted.has(right)) - Number(deleted.has(left)));
  return {
    notes: {
      ...partialApplyNotes({ done: ordered(failure.done), notDone: ordered(failure.notDone) }),
      'complete lists': 'at the end of the tool’s output',
    },
    next: [{ ...toolOutputStep(run, spec.id), to: `read the complete lists of line ${spec.id}` }],
  };
}
