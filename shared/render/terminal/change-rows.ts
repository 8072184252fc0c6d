import type { ShownChange } from '../../model/op/resource.ts';
import type { LineReport } from '../../model/run/report.ts';
import { plain } from '../text/escape.ts';
import { equalChanges } from '../text/group-changes.ts';
import { changeLabel, fieldName, forcesText, replaceSymbol, statusStyles } from '../text/labels.ts';
import { groupedChanges, omittedChanges } from '../text/planned-changes.ts';
import { pairText } from '../text/shown-value.ts';
import { isToolLine } from '../text/values-hint.ts';

/** Entries of one stack, besides its deletions and replacements. */
const maxEntries = 200;

export const allChangeRows = ({ changes }: LineReport): string[] =>
  changes.filter(({ kind }) => kind !== 'unchanged').flatMap(rowsOf);

/** Groups a wide stack's changes and counts the rest, but leaves out no deletion or replacement. */
export function summaryChangeRows(line: LineReport): string[] {
  if (!isToolLine(line)) return allChangeRows(line);
  const entries = groupedChanges(line);
  const end = entries.findLastIndex(equalChanges.isDestructive) + 1 + maxEntries;
  const rest = entries.length > end ? [`    … and ${omittedChanges(line, entries.slice(end))}`] : [];
  return [...entries.slice(0, end).flatMap(rowsOf), ...rest];
}

function rowsOf(change: ShownChange): string[] {
  const symbol = change.replaces ? replaceSymbol(change) : statusStyles[change.kind].symbol;
  const verb = change.adopts || change.as ? `${changeLabel(change)} ` : '';
  const fields = change.fields.map((field) => {
    const values = pairText(field.before, field.after);
    return `        ${plain(fieldName(field))}: ${values}${forcesText(field)}`;
  });
  return [`    ${symbol} ${verb}${plain(change.label)}${replacedText(change)}`, ...fields];
}

function replacedText({ replaces, createsFirst }: ShownChange): string {
  if (!replaces) return '';
  return createsFirst ? ': create replacement, then delete' : ': delete, then create replacement';
}
