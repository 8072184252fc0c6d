/** Reads what `full-diff.ts` writes, so that a page can show each value inside its change. Stored diffs of every version have this notation. */

export interface DiffRow {
  readonly path: string;
  /** JSON text. Absent if the attribute is new, is unchanged or has `lines`. */
  readonly before?: string;
  /** JSON text, or a remark in parentheses. Absent if the attribute is removed or has `lines`. */
  readonly after?: string;
  /** A text of several lines, each after `+ `, `- ` or two spaces. */
  readonly lines?: readonly string[];
  /** It is shown only to identify a list item or the resource. */
  readonly isUnchanged?: true;
  readonly forcesReplacement?: true;
}

const rowIndent = ' '.repeat(6);
const lineIndent = ' '.repeat(10);
const forces = ' # forces replacement';
const endOfText = `${rowIndent}  EOT`;

/** The rows of each change, by address. Leaves out a change that it cannot read whole, so that none seems smaller than it is. */
export function readDiff(diff: string): ReadonlyMap<string, readonly DiffRow[]> {
  const entries = diff.split('\n\n').map((entry) => entry.split('\n'));
  const read = new Map<string, readonly DiffRow[]>();
  for (const [address, [entry, ...namesakes]] of Map.groupBy(entries, ([heading = '']) => addressIn(heading))) {
    const rows = entry && namesakes.length === 0 ? readRows(entry.slice(1)) : undefined;
    if (address !== undefined && rows) read.set(address, rows);
  }
  return read;
}

function addressIn(heading: string): string | undefined {
  const text = heading.replace(/^ *\S+ /, '');
  return (splitOutsideQuotes(text, ' will be ') ?? splitOutsideQuotes(text, ' must be replaced'))?.[0];
}

function readRows(texts: readonly string[]): DiffRow[] | undefined {
  const rows: DiffRow[] = [];
  for (let at = 0; at < texts.length; at++) {
    const text = texts[at] ?? '';
    if (/^ {8}# \(\d+ unchanged attributes? hidden\)$/.test(text)) continue;
    const [symbol = '', rest] = [text[rowIndent.length], text.slice(rowIndent.length + 2)];
    const [path, noted] = splitOutsideQuotes(rest, ' = ') ?? [];
    if (!text.startsWith(rowIndent) || path === undefined || noted === undefined) return undefined;
    const isForced = noted.endsWith(forces);
    const value = isForced ? noted.slice(0, -forces.length) : noted;
    const named = { path, ...(isForced && { forcesReplacement: true as const }) };
    if (value !== '<<-EOT') {
      rows.push({ ...named, ...sidesOf(symbol, value) });
      continue;
    }
    const end = texts.indexOf(endOfText, at);
    if (end === -1) return undefined;
    rows.push({ ...named, lines: texts.slice(at + 1, end).map((line) => line.slice(lineIndent.length)) });
    at = end;
  }
  return rows;
}

function sidesOf(symbol: string, value: string): Omit<DiffRow, 'path'> {
  if (symbol === ' ') return { after: value, isUnchanged: true };
  if (symbol === '+') return { after: value };
  // A sensitive value has one remark for both sides.
  const [before, after] = splitOutsideQuotes(value, ' -> ') ?? [value, value];
  return symbol === '-' ? { before } : { before, after };
}

/** Splits at the first separator that is not in a JSON string. */
function splitOutsideQuotes(text: string, separator: string): [string, string] | undefined {
  let isQuoted = false;
  for (let at = 0; at < text.length; at++) {
    if (!isQuoted && text.startsWith(separator, at)) return [text.slice(0, at), text.slice(at + separator.length)];
    if (text[at] === '"') isQuoted = !isQuoted;
    else if (isQuoted && text[at] === '\\') at++;
  }
  return undefined;
}
