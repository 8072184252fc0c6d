import { hintOf } from '../../../shared/advice/sentences.ts';
import { codes } from '../../../shared/errors/codes.ts';
import { everyProblem } from '../../../shared/errors/details.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import type { CommandResult, Screen } from '../../queries/result.ts';

const maxHintLength = 2000;

/** Formats each problem as `file:line:column CODE message` with its hint. Consecutive identical hints are printed once. */
export function findingsText(
  findings: readonly Problem[],
  { paint, columns }: Pick<Screen, 'paint' | 'columns'>,
  opening = '',
): string {
  const hints = findings.map((finding) => plain(hintOf(finding), maxHintLength));
  const text = ({ code, message, at: place }: Problem, at: number): string => {
    const where = place ? `${plain(place.file)}:${place.line}:${place.column} ` : '';
    const tone = codes[code].exit === 0 ? 'open' : 'bad';
    const hint = hints[at] === hints[at + 1] ? '' : `    ${paint('same', hints[at] ?? '')}\n`;
    return `${opening}${where}${paint(tone, code)} ${plain(message)}\n${hint}`;
  };
  return wrapLines(findings.map(text).join(''), columns);
}

/** Formats a command's error, or each entry of `details.problems` if there are several. */
export function errorText(problem: Problem, screen: Pick<Screen, 'paint' | 'columns'>): string {
  return findingsText(everyProblem(problem), screen, `${screen.paint('bad', 'error')} `);
}

/** The result of a command that threw, for front ends that report every outcome alike. */
export const failureResult = (problem: Problem, exit: number = codes[problem.code].exit || 1): CommandResult => ({
  exit,
  problem,
  document: {},
  text: (screen) => errorText(problem, screen),
});
