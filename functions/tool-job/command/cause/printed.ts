/** Reads the fixed forms that the tools declare. It asks every tool, because a project's own program can embed one. */
import type { FailureForms } from '../../../../shared/engine/migrations/model/tool.ts';
import { fromTools } from '../../../../shared/engine/migrations/tools/registry.ts';
import { sqlstatePattern } from '../../../../shared/model/schema/postgres-error.ts';
import type { Report } from './report.ts';

const allForms = fromTools<FailureForms>(({ failure }) => failure);

const lastMatch = (output: string, form: RegExp | undefined): RegExpExecArray | undefined =>
  form && [...output.matchAll(new RegExp(form, 'gm'))].at(-1);

/** The last error code in the output of a tool that cannot be hooked. */
export function printedReport(output: string): Report | undefined {
  const found = allForms.flatMap(({ code, status = 1 }) => {
    const match = lastMatch(output, code);
    const sqlstate = match?.[1] ?? '';
    return match && sqlstatePattern.test(sqlstate) ? { sqlstate, status, index: match.index } : [];
  });
  const last = found.toSorted((a, b) => a.index - b.index).at(-1);
  return last && { status: last.status, error: { sqlstate: last.sqlstate, isRaised: true } };
}

/** Parts of the failed migration's path. A tool that prints codes counts only if it has printed this one. */
export const printedNames = (output: string, sqlstate: string, statement: string): string[] =>
  allForms.flatMap(({ code, file }) => {
    if (code && lastMatch(output, code)?.[1] !== sqlstate) return [];
    const match = lastMatch(output, file);
    const sql = match?.groups?.['sql'];
    return sql === undefined || (statement !== '' && sql.includes(statement)) ? (match?.[1] ?? []) : [];
  });
