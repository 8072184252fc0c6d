import { lacksStoredRun } from '../../advice/offers.ts';
import type { Reader } from '../../advice/reader.ts';
import { type Advice, adviceFrom, type Step } from '../../errors/advice.ts';
import { defaultToolOf } from '../../iac/stack-tools.ts';
import type { ShownChange } from '../../model/op/resource.ts';
import type { LineReport, RunReport } from '../../model/run/report.ts';
import { isLong } from './group-changes.ts';

/** Whether a line is a stack, which its own tool plans. */
export const isToolLine = ({ adapter }: { readonly adapter: string }): boolean => defaultToolOf(adapter) !== undefined;

export const stacksOf = ({ lines }: RunReport): string[] => lines.filter(isToolLine).map(({ id }) => id);

export const isWide = (line: LineReport): boolean => isToolLine(line) && isLong(line.changes);

const maxCommands = 3;

/** A `resource forget` or `move` changes only the ledger, so no tool makes a diff. */
export const onlyHandsOver = ({ forgets, movesTo }: RunReport): boolean => forgets === true || movesTo !== undefined;

/** How to see the values of a stack's changes. Empty where no stack changes. A run that needs no approval has no digest: its diff is part of the tool's output. */
export function valuesHint(
  report: RunReport & { readonly reader?: Reader | undefined },
  digest: string | undefined = report.approvalRequest?.digest,
): Advice {
  const lines = report.lines.filter((line) => isToolLine(line) && line.changes.length > 0);
  if (lines.length === 0 || onlyHandsOver(report)) return [];
  const text = lines.some(({ changes }) => changes.some(hidesValues))
    ? 'Some values are not shown. To show them, list them under `drift.show` in lockkeeper.yaml.'
    : undefined;
  if (report.reader && lacksStoredRun(report.reader))
    return adviceFrom(text, { verb: 'output', run: report.run, to: 'read the complete diff' });
  const steps: Step[] =
    digest === undefined
      ? lines
          .slice(0, maxCommands)
          .map(({ id }) => ({ verb: 'output', run: report.run, line: id, to: `read the complete diff of ${id}` }))
      : [{ verb: 'show-full', digest, to: 'read the complete diff' }];
  return adviceFrom(text, ...steps);
}

/** How to list what the summary of a wide stack groups or leaves out. */
export function summaryHint({ run, lines, drift }: RunReport): Advice {
  const isSummary = lines.some(isWide) || isLong(drift.filter(isToolLine));
  const text = 'Long lists are summarized, with deletions and replacements first.';
  return isSummary ? [text, { verb: 'receipt', run, to: 'list every resource' }] : [];
}

const hidesValues = ({ fields, as }: ShownChange): boolean =>
  fields.length === 0 ? as === undefined : fields.some(({ before }) => before.state === 'unshown');
