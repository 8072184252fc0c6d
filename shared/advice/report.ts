import { lineOfProblem, listedProblems, withDetails } from '../errors/details.ts';
import { adviceOf, type Problem } from '../errors/error.ts';
import type { DriftItem } from '../model/ledger/drift.ts';
import type { LineReport, RunReport } from '../model/run/report.ts';
import { commandOf } from './command.ts';
import { anyReader, type Reader, topicOfReport } from './reader.ts';
import { hintOf, say, spellProblem } from './sentences.ts';
import { respellStored } from './stored.ts';

/** The run's problem is often that of a line. */
export const readerOfRunProblem = ({ problem, lines }: RunReport, reader: Reader): Reader => ({
  ...reader,
  line: lines.find((line) => line.problem !== undefined && line.problem.code === problem?.code)?.id,
});

export const driftMessage = ({ message, next = [], line }: DriftItem, reader: Reader): string =>
  say({ ...reader, line }, message, ...next);

/** A report as programs get it: every step is spelled in the text beside it. The report's own steps become its `hint`. */
export function spellReport<Report extends RunReport>(given: Report, reader: Reader): Report {
  const { next = [], ...report } = withStoredAdvice(given, reader);
  const { problem, warnings, drift, lines } = report;
  return {
    ...report,
    ...(problem && { problem: spellProblem(problem, readerOfRunProblem(given, reader)) }),
    warnings: warnings.map((warning) => spellProblem(warning, reader)),
    drift: drift.map(({ next: _next, ...item }, at) => ({ ...item, message: driftMessage(drift[at] ?? item, reader) })),
    lines: lines.map((line) => spellLine(line, { ...reader, line: line.id })),
    ...(next.length > 0 && { hint: say(reader, ...next) }),
  } as unknown as Report;
}

function spellLine(line: LineReport, reader: Reader): LineReport {
  const { problem, manual } = line;
  return {
    ...line,
    ...(problem && { problem: spellProblem(problem, reader) }),
    ...(manual?.confirm !== undefined && { manual: { ...manual, confirm: commandOf({ verb: 'confirm' }, reader) } }),
  };
}

/** A report as it is stored. Programs read receipts too, so each problem also gets its advice as text. */
export function withSpelledHints<Report extends RunReport>(report: Report): Report {
  const reader = { ...anyReader, ...topicOfReport(report) };
  const spell = (problem: Problem, about: Reader): Problem =>
    adviceOf(problem).length === 0 || (problem.hint !== undefined && !problem.next)
      ? problem
      : { ...problem, spelled: hintOf(problem, about) };
  const { problem, warnings, lines } = report;
  return {
    ...report,
    ...(problem && { problem: spell(problem, readerOfRunProblem(report, reader)) }),
    warnings: warnings.map((warning) => spell(warning, reader)),
    lines: lines.map((line) =>
      line.problem ? { ...line, problem: spell(line.problem, { ...reader, line: line.id }) } : line,
    ),
  };
}

/** Makes the commands of an older report fit the reader. Any other report has steps, and passes. */
export function withStoredAdvice<Report extends RunReport>(report: Report, reader: Reader): Report {
  if (report.next) return report;
  const { problem, warnings, drift, lines, kept, notUndone } = report;
  return {
    ...report,
    ...(problem && { problem: storedProblem(problem, readerOfRunProblem(report, reader)) }),
    warnings: warnings.map((warning) => storedProblem(warning, reader)),
    drift: drift.map((item) => ({ ...item, message: respellStored(item.message, { ...reader, line: item.line }) })),
    lines: lines.map((line) => storedLine(line, { ...reader, line: line.id })),
    kept: kept.map((text) => respellStored(text, reader)),
    notUndone: notUndone.map((text) => respellStored(text, reader)),
  };
}

function storedLine(line: LineReport, reader: Reader): LineReport {
  const notes = Object.entries(line.notes ?? {}).map(([name, text]) => [name, respellStored(text, reader)]);
  return {
    ...line,
    ...(line.problem && { problem: storedProblem(line.problem, reader) }),
    ...(line.notes && { notes: Object.fromEntries(notes) }),
  };
}

function storedProblem(problem: Problem, about: Reader): Problem {
  const reader = { ...about, line: lineOfProblem(problem) ?? about.line };
  const problems = listedProblems(problem)?.map((listed) => storedProblem(listed, reader));
  return {
    ...(problems ? withDetails(problem, { problems }) : problem),
    message: respellStored(problem.message, reader),
    ...(problem.hint !== undefined && { hint: respellStored(problem.hint, reader) }),
  };
}
