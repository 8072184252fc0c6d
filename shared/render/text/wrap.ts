const ansiColors = new RegExp(`${String.fromCharCode(27)}\\[[0-9;]*m`, 'g');

/** Text width, excluding color codes. */
const columnsOf = (text: string): number => text.replace(ansiColors, '').length;

/** Splits text into words, keeping each command in backticks together. */
function tokenize(text: string): string[] {
  const parts: string[] = [];
  let open: string[] = [];
  for (const word of text.split(' ')) {
    const isCommand = open.length > 0 !== (word.split('`').length % 2 === 0);
    open.push(word);
    if (isCommand) continue;
    parts.push(open.join(' '));
    open = [];
  }
  // Words after an unmatched backtick are ordinary words.
  return [...parts, ...open];
}

/** Breaks text between words, never inside one, nor inside a command; the first row starts with `start`, the others with `hang`. */
export function wrap(text: string, hang: string, width: number, start = ''): string[] {
  const rows: string[] = [];
  let row = start;
  let empty = true;
  for (const word of tokenize(text)) {
    // Never wrap before `lockkeeper` or `::`: the new row would look like a suggested command, or a GitHub Actions workflow command.
    if (!empty && word !== 'lockkeeper' && !word.startsWith('::') && columnsOf(row) + 1 + columnsOf(word) > width) {
      rows.push(row);
      row = hang + word;
    } else {
      row += empty ? word : ` ${word}`;
    }
    empty = false;
  }
  return [...rows, row];
}

/** Wraps each line to `width`, indenting continuation rows by two more columns. */
export function wrapLines(text: string, width = Number.POSITIVE_INFINITY): string {
  const row = (one: string): string => {
    const indent = /^ */.exec(one)?.[0] ?? '';
    // Keep a standalone command on one row so that it can be copied.
    return columnsOf(one) <= width || one.startsWith(`${indent}lockkeeper `)
      ? one
      : wrap(one.slice(indent.length), `${indent}  `, width, indent).join('\n');
  };
  return text.split('\n').map(row).join('\n');
}
