/** Adds what a rehearsal found to its line's plan. */

import { advised } from '../../../errors/advice.ts';
import { jobCauseOf } from '../../../errors/details.ts';
import { ownAdviceOf, type Problem } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { commandJobOf, commandPart } from '../../../model/kinds/command.ts';
import type { CommandJobRecord } from '../../../model/run/lines/command-job.ts';
import type { LineResult } from '../../../model/run/lines/line-result.ts';
import {
  type NoRehearsal,
  noRehearsal,
  type RehearsalRecord,
  rehearsalFailed,
} from '../../../model/run/lines/rehearsal.ts';
import type { SchemaDifference } from '../../../model/schema/difference.ts';
import type { MigrationList, PendingMigrations, SchemaForecast } from '../../../model/schema/forecast.ts';
import { foreignText, listed, listedLines } from '../../../text/quoted.ts';
import { isoTime } from '../../../time/timestamps.ts';
import { emptyResult } from '../../values/job-outcomes.ts';
import { notRehearsed } from '../forecast.ts';
import type { CommandContext } from '../records/context.ts';
import type { EndedRehearsal } from './job.ts';

export type Verdict =
  | { readonly is: 'passed'; readonly forecast: SchemaForecast }
  | { readonly is: 'failed'; readonly problem: Problem }
  | NoRehearsal;

/** Only these say something about the migrations. After any other, they may never have started. */
const failingCauses: ReadonlySet<unknown> = new Set(['apply-failed', 'output-missing', 'timed-out']);

export function judgeRehearsal(
  job: CommandContext,
  pending: PendingMigrations,
  record: RehearsalRecord,
  ended: EndedRehearsal,
): Verdict {
  const { problem, stored } = ended;
  if (problem) {
    const notes = [problem.message, ...withheldNote(ended), ...ownAdviceOf(problem)];
    if (ended.outcome === 'not-run') return noRehearsal('the command did not start on the copy', ...notes);
    if (!failingCauses.has(jobCauseOf(problem))) return noRehearsal('its job on the copy was interrupted', ...notes);
    if (job.ports.clock.now() >= record.expiresAt)
      return noRehearsal('the copy expired before its job ended', ...notes);
    const why = jobCauseOf(problem) === 'apply-failed' ? whyInconclusive(ended) : undefined;
    if (why !== undefined) return noRehearsal(why, ...notes);
    return { is: 'failed', problem: failureOf(job, problem, ended) };
  }
  const { schema } = stored;
  if (schema?.is === 'read') return { is: 'passed', forecast: forecastOf(job, pending, record, ended, schema) };
  return noRehearsal(
    `the command succeeded on the copy, but its changes are unknown${schema ? `: ${schema.why}` : ''}`,
    'Name the variable of the migrated database in `connects_to`, and check that the job can reach it.',
  );
}

/** Why a failure on the copy says nothing about the migrations. */
function whyInconclusive({ postgres, unconnected, withheld, stored: { schema } }: EndedRehearsal): string | undefined {
  if (postgres?.file !== undefined || postgres?.candidates !== undefined) return undefined;
  // With an IP allow list or a private network, production can be in reach while its copy is not.
  if (schema?.is === 'unread') return `the command failed on the copy, which the job could not read: ${schema.why}`;
  const isUntouched = unconnected && !postgres && schema?.changes.length === 0;
  return isUntouched && withheld.length > 0
    ? 'the command failed, and the job saw no connection to the copy'
    : undefined;
}

/** Empty if PostgreSQL gave the cause. */
const withheldNote = ({ withheld, postgres }: EndedRehearsal): string[] =>
  withheld.length > 0 && !postgres?.isCause
    ? [
        `The rehearsal had a placeholder instead of ${listed(withheld)}. If the program rejects that, and migrations do not need the secret, give the line a plain value for it.`,
      ]
    : [];

function failureOf({ run, line, needs }: CommandContext, cause: Problem, ended: EndedRehearsal): Problem {
  const due = needs.filter(({ result }) => result?.status !== 'unchanged').map(({ spec }) => spec.id);
  return {
    ...cause,
    code: rehearsalFailed,
    message: `Line ${line.spec.id} failed on a copy of the database, and the database of ${run.environment} is unchanged. ${cause.message}`,
    ...advised(
      ...ownAdviceOf(cause),
      'If the migration is at fault, correct its file and merge that.',
      {
        verb: 'retry',
        run: run.id,
        when: 'If the database is at fault',
        first: 'correct its rows or schema',
        to: 'take a new copy',
      },
      ...withheldNote(ended),
      due.length > 0 && `The copy also lacked the changes of ${listedLines(due)}.`,
      {
        verb: 'hotfix',
        run: run.id,
        through: run.settings.channels,
        when: 'If only the rehearsal is at fault',
        to: 'request approval without one',
      },
    ),
  };
}

function forecastOf(
  { ports, run }: CommandContext,
  { migrations }: PendingMigrations,
  { takenAt = ports.clock.now() }: RehearsalRecord,
  { unrecorded = [], recordedEarlier = [], warnings = [] }: EndedRehearsal,
  difference: SchemaDifference,
): SchemaForecast {
  const shown = (files: readonly string[]): string[] => files.map((file) => foreignText(ports.redactor.mask(file)));
  const skipped = among(migrations, shown(unrecorded));
  const known = migrations.paths.filter(
    (path) => shown(recordedEarlier).includes(path) && !skipped.paths.includes(path),
  );
  const ran = {
    paths: migrations.paths.filter((path) => !skipped.paths.includes(path) && !known.includes(path)),
    total: migrations.total - skipped.total - known.length,
  };
  const notes = [
    ...warnings.map(({ message }) => message),
    ...(known.length > 0 ? [`The tool did not run ${listed(known)}, which its table already lists.`] : []),
  ];
  const evidence = {
    source: { is: 'rehearsal' },
    run: run.id,
    at: isoTime(takenAt),
    migrations: ran,
    difference,
  } as const;
  return {
    evidence: [{ ...evidence, ...(notes.length > 0 && { warnings: notes }) }],
    ...(skipped.total > 0 && {
      unrehearsed: { ...skipped, why: `the tool skipped ${skipped.total === 1 ? 'it' : 'them'} on the copy` },
    }),
  };
}

/** A file that the capped list does not name counts as pending, as far as the list has room for it. */
function among({ paths, total }: MigrationList, files: readonly string[]): MigrationList {
  const named = paths.filter((path) => files.includes(path));
  return { paths: named, total: named.length + Math.min(files.length - named.length, total - paths.length) };
}

/** @param toolOutput where the job's output is stored. What else the job recorded is about the copy, and stays out. */
export function withVerdict(
  { line }: CommandContext,
  planned: LineResult,
  pending: PendingMigrations,
  verdict: Verdict,
  toolOutput?: CommandJobRecord['toolOutput'],
): LineResult {
  const output = definedFields({ toolOutput });
  if (verdict.is === 'failed')
    return { ...emptyResult, status: 'blocked', problem: verdict.problem, ...commandPart(output) };
  const forecast = verdict.is === 'passed' ? verdict.forecast : notRehearsed(pending, verdict.why);
  const result = { ...planned, ...commandPart({ ...commandJobOf(planned), ...output, forecast }) };
  if (verdict.is === 'passed' || verdict.advice.length === 0) return result;
  const message = `Line ${line.spec.id} was not rehearsed, because ${verdict.why}.`;
  return withWarnings(result, [{ code: 'NOT_REHEARSED', message, ...advised(...verdict.advice) }]);
}

export const withWarnings = (result: LineResult, added: readonly Problem[]): LineResult =>
  added.length > 0 ? { ...result, warnings: [...(result.warnings ?? []), ...added] } : result;
