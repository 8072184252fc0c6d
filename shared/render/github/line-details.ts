import { leadingItems } from '../../json/leading-items.ts';
import type { ShownField } from '../../model/op/resource.ts';
import type { ShownValue } from '../../model/op/value.ts';
import type { LineReport } from '../../model/run/report.ts';
import type { RowMarkup } from '../text/change-rows.ts';
import { fileChangeOf, readableFields } from '../text/command-fields.ts';
import { code, htmlCode, message, prose } from '../text/escape.ts';
import { resourcesText } from '../text/group-changes.ts';
import { changeLabel, fieldName, forcesText, replaceSymbol } from '../text/labels.ts';
import { groupedChanges, omittedChanges } from '../text/planned-changes.ts';
import { isHiddenPair, shownValueMarkup } from '../text/shown-value.ts';
import { isWide } from '../text/values-hint.ts';

export const changeText = (change: LineReport['changes'][number]): string =>
  change.replaces
    ? `${code(replaceSymbol(change))} **${change.createsFirst ? 'create and delete' : 'delete and create'}**`
    : changeLabel(change);

/** @param room the bytes that a wide stack's rows may take. Other lines are shown whole or not at all. */
export function lineDetails(line: LineReport, room: number): string {
  const changes = groupedChanges(line).map((change) => ({ ...change, fields: readableFields(change.fields) }));
  // Use a list instead of a table when there are no attributes, as with deletions.
  const isBare = changes.every(({ fields }) => fields.length === 0);
  const entries = changes.map((change) => {
    const resource = `${changeText(change)} ${code(change.label)}`;
    if (isBare) return [`- ${resource}`];
    if (change.fields.length === 0) return [`| ${resource} | | | |`];
    return change.fields.map((field, at) => {
      const file = change.as === 'run' && fileChangeOf(field);
      const cells = file ? `${code(file.path)} | | ${file.what}` : `${code(fieldName(field))} | ${valueCells(field)}`;
      return `| ${at === 0 ? resource : ''} | ${cells}${forcesText(field)} |`;
    });
  });
  const end = isWide(line) ? leadingItems(entries, room, bytesOfRows).length : entries.length;
  const rows = entries.slice(0, end).flat();
  const rest = end < entries.length ? ['', `… and ${omittedChanges(line, changes.slice(end))}`] : [];
  const summary = `<summary>${htmlCode(line.id)}: ${changes.length === 0 ? 'notes' : resourcesText(changes)}</summary>`;
  const table = isBare
    ? ['', ...rows]
    : ['', '| Resource | Attribute | Before | After |', '|---|---|---|---|', ...rows];
  return ['', '<details>', summary, ...table, ...rest, ...notes(line), '', '</details>'].join('\n');
}

const bytesOfRows = (rows: readonly string[]): number => Buffer.byteLength(rows.join('\n')) + 1;

function notes(line: LineReport): string[] {
  const entries = Object.entries(line.notes ?? {});
  return entries.length === 0 ? [] : ['', ...entries.map(([name, text]) => `- ${prose(name)}: ${message(text)}`)];
}

const valueCells = ({ before, after }: ShownField): string =>
  isHiddenPair(before, after)
    ? ` | changed ${valueCell(after, before)}`
    : `${before.state === 'kept' ? '' : valueCell(before, after)} | ${valueCell(after, before)}`;

/** Literals are code and placeholders are italic, so a value cannot imitate a placeholder. */
export const markdownRows: RowMarkup = {
  code,
  mark: (text) => `*${prose(text)}*`,
  strong: (text) => `**${text}**`,
  indent: '  \n&emsp;&emsp;',
};

const valueCell = (one: ShownValue, other: ShownValue): string =>
  shownValueMarkup(one, other, { ...markdownRows, longest: 200 });
