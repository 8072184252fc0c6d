import { hintOf } from '../../advice/sentences.ts';
import { codec } from '../../json/codec.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { LineReport, PlanStale, ReportedDecision, RunReport } from '../../model/run/report.ts';
import { reportFields } from '../../model/run/report-codec.ts';
import { asciiJson, jsonBlock } from '../text/escape.ts';
import { statusStyles } from '../text/labels.ts';
import { failedLines } from '../text/run/outcome.ts';

export const MAX_STATUS_BLOCK_BYTES = 8 * 1024;

/** One line in a status block. */
interface LineState {
  readonly id: string;
  readonly status: LineReport['status'];
  readonly code?: string;
  readonly waitingFor?: string;
  readonly waitingOn?: string;
  readonly hint?: string;
}

/** The machine-readable summary in a check run. Never contains attribute values. */
export interface StatusBlock {
  readonly format: 1;
  readonly run: string;
  readonly kind: RunReport['kind'];
  readonly status: RunReport['status'];
  readonly plan: string;
  readonly environment: string;
  readonly scope: string;
  readonly commit: string;
  readonly managed: number;
  /** The run is partial. The first ten lines that it names. */
  readonly only?: readonly string[];
  /** How many lines of a preview are not fully known. */
  readonly incomplete?: number;
  readonly code?: string;
  readonly hint?: string;
  /** The open or most recent approval request. */
  readonly approvalRequest?: {
    readonly digest: string;
    readonly expiresAt: string;
    readonly approved?: number;
    readonly required?: number;
  };
  /** When the active freeze ends. */
  readonly frozenUntil?: string;
  /** The first ten decisions. */
  readonly decisions?: readonly Pick<ReportedDecision, 'verdict' | 'person' | 'verification'>[];
  /** The most recent time that an approved plan became stale. */
  readonly stale?: Omit<PlanStale, 'different' | 'changedValues' | 'decisions'>;
  readonly lines: readonly LineState[];
  /** Number of lines omitted for length. Unchanged lines are dropped first. */
  readonly omitted: number;
}

const blockCodec = codec<StatusBlock>(reportFields);
const blockJson = (block: StatusBlock): string => asciiJson(blockCodec.encode(block));

/** The fenced block at the end of a check run's text. Its JSON is valid, pure ASCII, and never longer than 8 KiB. */
export function statusBlock(report: RunReport): string {
  return jsonBlock(statusJson(report));
}

/** Fits the JSON to the limit by dropping unchanged lines, then hints, then the least urgent lines. */
export function statusJson(report: RunReport): string {
  const all = report.lines;
  const changed = all.filter((line) => statusStyles[line.status].tone !== 'same');
  for (const [lines, hints] of [
    [all, true],
    [changed, true],
    [changed, false],
  ] as const) {
    const json = blockJson(blockOf(report, lines, hints));
    if (json.length <= MAX_STATUS_BLOCK_BYTES) return json;
  }
  return blockJson(blockOf(report, mostUrgent(report, changed), false));
}

/** Selects the lines that fit, preferring failed and then waiting ones. Keeps the report's order. */
function mostUrgent(report: RunReport, lines: readonly LineReport[]): readonly LineReport[] {
  const bad = new Set(failedLines(report));
  const urgency = (line: LineReport) => (bad.has(line) ? 0 : statusStyles[line.status].tone === 'done' ? 2 : 1);
  let room = MAX_STATUS_BLOCK_BYTES - blockJson(blockOf(report, [], false)).length - String(report.lines.length).length;
  const fitting = new Set<LineReport>();
  for (const line of lines.toSorted((a, b) => urgency(a) - urgency(b))) {
    room -= asciiJson(stateOf(line, false)).length + 1;
    if (room < 0) break;
    fitting.add(line);
  }
  return lines.filter((line) => fitting.has(line));
}

const short = (text: string): string => text.slice(0, 200);

function blockOf(report: RunReport, lines: readonly LineReport[], hints: boolean): StatusBlock {
  const { run, kind, status, plan, environment, scope, commit, managed, problem } = report;
  return {
    format: 1,
    run: short(run),
    kind,
    status,
    plan: short(plan.name),
    environment: short(environment),
    scope: short(scope),
    commit: short(commit),
    managed,
    ...(report.incomplete && { incomplete: report.incomplete.length }),
    ...(report.selection && { only: report.selection.only.slice(0, 10).map((line) => line.slice(0, 64)) }),
    ...(problem ? { code: problem.code, hint: short(hintOf(problem)) } : {}),
    ...approvalFields(report),
    lines: lines.map((line) => stateOf(line, hints)),
    omitted: report.lines.length - lines.length,
  };
}

function approvalFields({
  approvalRequest,
  decisions,
  stops,
  frozen,
}: RunReport): Pick<StatusBlock, 'approvalRequest' | 'frozenUntil' | 'decisions' | 'stale'> {
  const stop = stops?.at(-1);
  return {
    ...(approvalRequest
      ? {
          approvalRequest: {
            digest: short(approvalRequest.digest),
            expiresAt: short(approvalRequest.expiresAt),
            ...quorumOf(approvalRequest),
          },
        }
      : {}),
    ...(frozen ? { frozenUntil: short(frozen.unreadable ? 'unknown' : frozen.until) } : {}),
    ...(decisions
      ? {
          decisions: decisions.slice(0, 10).map(({ verdict, person, verification }) => ({
            verdict,
            person: short(person),
            verification: verification,
          })),
        }
      : {}),
    ...(stop ? { stale: staleOf(stop) } : {}),
  };
}

const quorumOf = ({ required = 1, approvedBy = [] }: NonNullable<RunReport['approvalRequest']>) =>
  required > 1 ? { approved: approvedBy.length, required } : {};

/** Omits the lists, which can be long. */
function staleOf({
  different: _different,
  changedValues: _changedValues,
  decisions: _decisions,
  ...stop
}: PlanStale): NonNullable<StatusBlock['stale']> {
  return { ...stop, step: short(stop.step) };
}

function stateOf({ id, status, problem, waitingFor, waitingOn }: LineReport, hints: boolean): LineState {
  return {
    id,
    status,
    ...(problem ? { code: problem.code } : {}),
    ...definedFields({ waitingFor, waitingOn }),
    ...(problem && hints ? { hint: hintOf(problem) } : {}),
  };
}
