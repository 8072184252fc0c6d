/** Quotes an argument for a POSIX shell if necessary. */
export const shellQuote = (text: string): string =>
  /^[\w./@:-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;

/** Shows a list as the shell command that does the same. */
export const shownCommand = (text: string | readonly string[]): string =>
  typeof text === 'string' ? text : text.map(shellQuote).join(' ');
