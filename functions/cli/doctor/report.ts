import type { Reader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import type { Advice } from '../../../shared/errors/advice.ts';
import type { Code } from '../../../shared/errors/codes.ts';
import { adviceOf, problemOf } from '../../../shared/errors/error.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import type { CommandResult, Screen } from '../../queries/result.ts';

/** What failed checks concern, and their error code. */
export type Subject = readonly [string, Code];

/**
 * Lists each finding with its remedy. Exits with 1 if any check failed.
 * @param notChecked what jobs need and no finding covers.
 * @param checked counts unless the reader has an installation, or only notifications failed.
 */
export function doctorResult(
  reader: Reader,
  results: readonly Finding[],
  notChecked: readonly string[] = [],
  checked: Subject = ['the state in PostgreSQL', 'STATE_DATABASE'],
): CommandResult {
  const { installation } = reader;
  const findings = results.map((finding) => spellFinding(finding, reader));
  const missing = findings.filter(({ ok }) => !ok);
  const [subject, code] = subjectOf(installation, missing, checked);
  const message = `${missing.length} of ${findings.length} checks failed for ${subject}.`;
  return {
    exit: missing.length === 0 ? 0 : 1,
    ...(missing.length === 0 ? {} : { problem: { code, message } }),
    document: { stack: installation ?? null, checks: findings, ...(notChecked.length > 0 && { notChecked }) },
    text: (screen) => {
      const notes = findings.filter(({ ok, remedy }) => ok && remedy !== undefined).length;
      const good = notes === 0 ? 'All checks passed.' : `No check failed, but see ${count(notes, 'note')} above.`;
      const limits = notChecked.length > 0 ? `Not checked: ${notChecked.join('; ')}.\n` : '';
      return `${findingRows(findings, screen)}${missing.length === 0 ? good : message}\n${limits}`;
    },
  };
}

function subjectOf(installation: string | undefined, missing: readonly SpelledFinding[], subject: Subject): Subject {
  if (installation !== undefined) return [`installation ${installation}`, 'STACK_INCOMPLETE'];
  const isNotify = missing.every(({ check }) => /^(notify |notifications$)/.test(check));
  if (isNotify) return ['notifications', 'SURFACE_FAILED'];
  return subject;
}

export function findingRows(findings: readonly SpelledFinding[], { paint }: Screen): string {
  const width = Math.max(...findings.map(({ check }) => check.length));
  const rows = findings.map(({ check, ok, says, remedy }) => {
    const good = remedy === undefined ? paint('done', 'ok     ') : paint('same', 'note   ');
    const first = `${ok ? good : paint('bad', 'missing')}  ${plain(check).padEnd(width)}  ${plain(says)}\n`;
    if (remedy === undefined) return first;
    return `${first}         ${' '.repeat(width)}  ${paint('same', plain(remedy))}\n`;
  });
  return rows.join('');
}

/** The result of one check. Failures and warnings have a `remedy`. Scripts match on `check`, so keep those names stable. */
export interface Finding {
  readonly check: string;
  readonly ok: boolean;
  /** What the check found. Never contains a secret value. */
  readonly says: string;
  readonly remedy?: Advice;
}

/** A finding as it is printed. */
export type SpelledFinding = Omit<Finding, 'remedy'> & { readonly remedy?: string };

export const spellFinding = ({ remedy, ...finding }: Finding, reader: Reader): SpelledFinding =>
  remedy ? { ...finding, remedy: say(reader, ...remedy) } : finding;

export const passed = (check: string, says: string): Finding => ({ check, ok: true, says });
export const warning = (check: string, says: string, ...remedy: Advice): Finding => ({ check, ok: true, says, remedy });
export const failure = (check: string, says: string, ...remedy: Advice): Finding => ({
  check,
  ok: false,
  says,
  remedy,
});

export function failed(check: string, error: unknown): Finding {
  const problem = problemOf(error);
  return failure(check, problem.message, ...adviceOf(problem));
}
