/** Finds the command in a comment's Markdown. */

/** The line that addresses Lockkeeper. */
export interface CommandLine {
  /** The text after `/lockkeeper`. */
  readonly text: string;
  /** `first`: it starts the comment. `later`: it starts a later line. `mention`: it may only be talk about a command. */
  readonly place: 'first' | 'later' | 'mention';
  /** The lines below it, up to the next command. */
  readonly below: string;
  /** Whether another command follows. */
  readonly more: boolean;
}

/** The name, but not as the start of a path such as `/lockkeeper.yaml`. */
const command = /^([\s`*_+-]{0,20})\/lockkeeper(?![\w/-]|\.\w)[:,]?(.*)$/is;
/** Someone who tries to stop a release in the middle of a sentence must learn that it did not work. */
const stopInSentence = /(?<![\w/])\/lockkeeper[ \t]+((?:(?:reject|cancel)[ \t]+[0-9a-f]{8}|hold[ \t]+\S).*)/i;
const fence = /^\s*(`{3,}(?![^`]*`)|~{3,})/;

export function findCommandLine(body: string): CommandLine | undefined {
  const lines = body
    .replace(/<!--.*?(?:-->|$)/gs, '')
    .trim()
    .split(/\r\n?|\n/);
  const prose = blankQuotesAndCode(lines);
  const [at, next] = prose.flatMap((line, index) => (command.test(line) ? [index] : []));
  if (at === undefined) {
    const text =
      (fence.test(lines[0] ?? '') ? command.exec(lines[1] ?? '')?.[2] : undefined) ??
      stopInSentence.exec(prose.join('\n'))?.[1];
    return text === undefined ? undefined : { text, place: 'mention', below: '', more: false };
  }
  const [, before = '', after = ''] = command.exec(lines[at] ?? '') ?? [];
  const [opening, text] = [before.trim(), after.trim()];
  const isSpan = /^`+$/.test(opening) && text.endsWith(opening) && text.indexOf('`') === text.length - opening.length;
  const isIndentedCode = at > 0 && /^(?: {4}|\t)/.test(before);
  const place = (opening !== '' && !isSpan) || isIndentedCode ? 'mention' : at === 0 ? 'first' : 'later';
  return {
    text: isSpan ? text.slice(0, -opening.length) : text,
    place,
    below: lines.slice(at + 1, next).join('\n'),
    more: next !== undefined,
  };
}

function blankQuotesAndCode(lines: readonly string[]): string[] {
  let open: string | undefined;
  return lines.map((line) => {
    const [wasOpen, mark] = [open, fence.exec(line)?.[1]];
    if (open === undefined) open = mark;
    else if (mark?.startsWith(open) && line.trim() === mark) open = undefined;
    return (wasOpen ?? open) !== undefined || /^\s*>/.test(line) ? '' : line;
  });
}
