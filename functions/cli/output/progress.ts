import type { Progress } from '../model/context.ts';

/** On a terminal, overwrites one line. Elsewhere, prints each step once to keep logs short. */
export function createProgress(write: (text: string) => void, terminal: boolean, columns: () => number): Progress {
  let shown = '';
  let step = '';
  return {
    show(next, detail) {
      const text = detail === undefined ? next : `${next}: ${detail}`;
      if (!terminal) {
        if (next !== step) write(`${text}\n`);
      } else if (text !== shown) {
        write(`\r\u001b[2K${text.length < columns() ? text : `${text.slice(0, columns() - 2)}…`}`);
        shown = text;
      }
      step = next;
    },
    clear() {
      if (shown !== '') write('\r\u001b[2K');
      shown = '';
    },
  };
}
