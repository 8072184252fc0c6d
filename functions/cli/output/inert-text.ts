import { unicodeEscape } from '../../../shared/text/invisible.ts';

/**
 * The last character of a CI command's opening. GitHub's runner obeys `::name` after any blanks at the start of a line, and `##[name` anywhere
 * (ActionCommand.cs in actions/runner). Azure Pipelines and TeamCity put their own name before the bracket.
 */
const opening = /(?<=##(?:vso|teamcity)?)\[|:(?<=[\r\n](?:[^\S\r\n]|\u0085)*::)(?=[a-z]|$)/gi;

/**
 * Keeps a CI runner from obeying text that came from a provider, a tool or a file. It is applied to everything that is printed, after masking
 * and wrapping, and also outside CI, because a container does not inherit the job's variables. The escape is JSON's, so JSON keeps its value.
 */
export function inertWriter(write: (text: string) => unknown): (text: string) => void {
  /** The end of what was written, for an opening that spans two writes. */
  let before = '\n';
  return (text) => {
    const whole = before + text;
    const start = before.length;
    write(whole.replace(opening, (found, at: number) => (at < start ? found : unicodeEscape(found))).slice(start));
    const line = whole.slice(Math.max(whole.lastIndexOf('\n'), whole.lastIndexOf('\r'), 0));
    before = line.replace(/(?:[^\S\r\n]|\u0085)+/g, ' ').slice(-12);
  };
}
