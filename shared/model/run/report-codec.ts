import type { Problem } from '../../errors/error.ts';
import { codec, type Stored } from '../../json/codec.ts';
import type { LineReport, PlanStale, ReportedDecision, RunReport } from './report.ts';

const decisions = codec<ReportedDecision>({ verification: 'standing' });
export const planStaleCodec = codec<PlanStale>({ changedValues: 'moved', decisions });

/** A stored `hint` has always held the whole advice, so the part without steps is stored as `prose`. */
const withSpelledHint = codec<Problem>({ spelled: 'hint', hint: 'prose' });

const eachProblem =
  <From extends object, To>(convert: (problem: From) => To) =>
  (value: From): To =>
    (Array.isArray(value) ? value.map(convert) : value && convert(value)) as To;

const problems = {
  encode: eachProblem((problem: Problem) =>
    problem.spelled === undefined ? problem : withSpelledHint.encode({ ...problem, hint: problem.hint ?? '' }),
  ),
  decode: eachProblem((stored: Stored): Problem => {
    if (stored?.['prose'] === undefined) return stored as unknown as Problem;
    const { hint, ...problem } = withSpelledHint.decode(stored);
    return hint ? { ...problem, hint } : problem;
  }) as (stored: unknown) => Problem,
};

/** Shared by the records that contain a report or a summary of one. */
export const reportFields = {
  approvalRequest: 'question',
  dashboardRequest: 'ticked',
  decisions,
  stops: planStaleCodec,
  problem: problems,
  warnings: problems,
  lines: codec<LineReport>({ problem: problems }),
};
export const reportCodec = codec<RunReport>(reportFields);

export const reportJson = (report: RunReport): string => JSON.stringify(reportCodec.encode(report));
/** Does not validate. Before showing a report to a user, call `validateStoredReport`. */
export const reportOfJson = (body: string): RunReport => reportCodec.decode(JSON.parse(body));
