/** How GitHub Actions names the checks of a job. */

import { actionsApp, type ReportedCheck } from '../../ports/code-host.ts';

/** Whether `name` is that of one job of `job`'s matrix, as in `test (22)`, or of the workflow that it calls, as in `ci / test`. */
export function isPartOf(name: string, job: string): boolean {
  const [part, whole] = [name.toLowerCase(), job.toLowerCase()];
  return (part.startsWith(`${whole} (`) && part.includes(')')) || part.startsWith(`${whole} / `);
}

/**
 * Whether the check is a skipped job that would have reported `name`. GitHub expands neither the matrix of such a job
 * nor the expressions in its name. https://github.com/actions/runner/issues/952
 */
export function wouldReport(skip: ReportedCheck, name: string): boolean {
  if (skip.state !== 'skipped' || skip.app !== actionsApp) return false;
  const texts = skip.name.toLowerCase().split(/\$\{\{.*?\}\}/);
  // A name that is only expressions would fit every check.
  return isPartOf(name, skip.name) || (texts.length > 1 && /[\p{L}\d]/u.test(texts.join('')) && fits(name, texts));
}

/** Whether the name consists of these texts, with anything between them. */
function fits(name: string, [first = '', ...others]: readonly string[]): boolean {
  const lower = name.toLowerCase();
  let end = first.length;
  for (const text of others) {
    const start = lower.indexOf(text, end);
    if (start < 0) return false;
    end = start + text.length;
  }
  return lower.startsWith(first) && lower.endsWith(others.at(-1) ?? '');
}
