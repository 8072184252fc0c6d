import { defaultToolOf } from '../../iac/stack-tools.ts';
import type { ShownChange } from '../../model/op/resource.ts';
import type { LineReport, RunReport } from '../../model/run/report.ts';
import { shellQuote } from '../../text/shell-quote.ts';
import { shortDigest } from './approval-text.ts';
import { isLong } from './group-changes.ts';
import { qualifyCommands } from './qualify-commands.ts';
import type { ShownReport } from './shown-report.ts';

/** How to see the values of a stack's changes. Commands are in backticks. */
export interface ValuesHint {
  readonly text: string;
  readonly commands: readonly string[];
}

/** Whether a line is a stack, which its own tool plans. */
export const isToolLine = ({ adapter }: { readonly adapter: string }): boolean => defaultToolOf(adapter) !== undefined;

export const isWide = (line: LineReport): boolean => isToolLine(line) && isLong(line.changes);

const maxCommands = 3;

/** A `resource forget` or `move` changes only the ledger, so no tool makes a diff. */
export const onlyHandsOver = ({ forgets, movesTo }: RunReport): boolean => forgets === true || movesTo !== undefined;

/** Undefined where no stack changes. A run that needs no approval has no digest: its diff is part of the tool's output. */
export function valuesHint(
  report: RunReport,
  digest: string | undefined = report.approvalRequest?.digest,
): ValuesHint | undefined {
  const lines = report.lines.filter((line) => isToolLine(line) && line.changes.length > 0);
  if (lines.length === 0 || onlyHandsOver(report)) return undefined;
  const text = lines.some(({ changes }) => changes.some(hidesValues))
    ? 'Some values are not shown. List them under `drift.show` in lockkeeper.yaml, or read the complete diff:'
    : 'Read the complete diff:';
  if (digest !== undefined) return { text, commands: [`\`lockkeeper show ${shortDigest(digest)} --full\``] };
  return {
    text,
    commands: lines
      .slice(0, maxCommands)
      .map(({ id }) => `\`lockkeeper run output ${report.run.slice(0, 12)} ${shellQuote(id)}\``),
  };
}

/** How to list what the summary of a wide stack groups or leaves out. */
export function summaryHint({ run, lines, drift }: RunReport): ValuesHint | undefined {
  const isSummary = lines.some(isWide) || isLong(drift.filter(isToolLine));
  const text = 'Long lists are summarized, with deletions and replacements first. List every resource:';
  return isSummary ? { text, commands: [`\`lockkeeper run receipt ${run.slice(0, 12)}\``] } : undefined;
}

/** Formats each hint as one sentence for GitHub and Slack. */
export function valuesHintSentences(report: ShownReport): string[] {
  return [summaryHint(report), valuesHint(report)].flatMap((hint) =>
    hint ? [`${hint.text} ${qualifyCommands(hint.commands.join(', '), { installation: report.installation })}.`] : [],
  );
}

const hidesValues = ({ fields, as }: ShownChange): boolean =>
  fields.length === 0 ? as === undefined : fields.some(({ before }) => before.state === 'unshown');
