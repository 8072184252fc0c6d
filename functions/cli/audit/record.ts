import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { ShownChange } from '../../../shared/model/op/resource.ts';
import type { Evidence } from '../../../shared/model/promotion/promotion.ts';
import type { ReportedRollback } from '../../../shared/model/run/purpose/rollback.ts';
import type { ReportedSelection } from '../../../shared/model/run/purpose/selection.ts';
import type { LineReport, LineStatus, ReportedDecision, RunReport } from '../../../shared/model/run/report.ts';
import type { ReportedHotfix } from '../../../shared/model/run/reported-hotfixes.ts';
import { channelOf } from '../../../shared/model/run/status/decision-channel.ts';
import type { AuditedReport } from '../../../shared/store/receipts/ended-run.ts';
import { isoTime } from '../../../shared/time/timestamps.ts';
import type { TrailEntry } from './trail.ts';

export interface AuditDecision extends Pick<ReportedDecision, 'verdict' | 'person' | 'at' | 'reason' | 'from' | 'ci'> {
  /** Only with `ci`: Lockkeeper did not verify the person that the host reported. */
  readonly verified?: false;
  readonly through?: string;
  /** The plan that was decided. A run that planned again has several. */
  readonly digest?: string;
}

/** Names what changed, never a value. */
export interface AuditChange {
  readonly line?: string;
  readonly action: string;
  readonly resource: string;
  readonly attributes?: readonly string[];
  /** `applied`, `not_applied`, or another status of its line, such as `rolled_back`. */
  readonly result: string;
}

/** One line of the export. docs/reference/events.md#audit-fields describes the fields: add to them, never rename. */
export interface AuditRecord {
  readonly time: string;
  readonly repository: string;
  readonly plan: string;
  readonly environment: string;
  readonly scope: string;
  readonly status: string;
  readonly kind?: string;
  readonly run?: string;
  readonly round?: number;
  readonly startedAt?: string;
  readonly planFile?: string;
  readonly commit?: string;
  readonly triggeredBy?: string;
  readonly digest?: string;
  readonly decisions?: readonly AuditDecision[];
  readonly breakGlass?: true;
  readonly allowedBy?: readonly string[];
  readonly denials?: readonly { readonly rule: string; readonly message: string }[];
  readonly hotfixes?: readonly (Omit<ReportedHotfix, 'through'> & { readonly through: string | undefined })[];
  readonly upstream?: Pick<Evidence, 'environment' | 'run' | 'receipt' | 'since' | 'soakedAt' | 'checks'>;
  readonly changes?: readonly AuditChange[];
  readonly error?: { readonly code: string; readonly message: string };
  /** How much of its plan a run covered. Absent for a removal that no dashboard request started. */
  readonly extent?: 'whole' | 'partial' | 'verification' | 'dashboard' | 'rollback' | 'repair';
  readonly rollback?: ReportedRollback;
  readonly selection?: ReportedSelection;
  /** The apply whose `verify` lines a verification repeated. */
  readonly verifies?: string;
  /** The checkbox of a dashboard request. */
  readonly dashboardRequest?: string;
  /** This and the next four are only in the records of freezes and holds. */
  readonly through?: string;
  readonly principal?: string;
  readonly reason?: string;
  readonly until?: string;
  readonly hold?: {
    readonly id: string;
    readonly cause: string;
    readonly summary: string;
    readonly authors?: readonly string[];
    readonly liftedBy?: readonly string[];
  };
  readonly receipt: string;
  readonly chain: TrailEntry['chain'];
}

export function auditRecord(entry: TrailEntry, report: AuditedReport): AuditRecord {
  const { repository, run, round, startedAt, commit, problem, ruling } = report;
  const { plan, environment, scope } = entry.address;
  return {
    time: isoTime(entry.time),
    repository: `${repository.owner}/${repository.name}`,
    ...{ plan, environment, scope, status: report.status, kind: kindOf(report), run, round, startedAt },
    planFile: report.plan.path,
    commit,
    ...definedFields({
      triggeredBy: report.triggeredBy ?? report.dashboardRequest?.by ?? report.localUser,
      digest: report.approvalRequest?.digest,
    }),
    decisions: decisionsOf(report),
    ...(report.head && { breakGlass: true }),
    allowedBy: [...new Set([...(report.stops ?? []), report.approvalRequest].flatMap((one) => one?.allowedBy ?? []))],
    denials: (ruling?.denials ?? []).map(({ rule, message }) => ({ rule, message })),
    hotfixes: (report.hotfixes ?? []).map((hotfix) => ({ ...hotfix, through: channelOf(hotfix) })),
    ...(report.promotion?.from && { upstream: upstreamOf(report.promotion.from) }),
    changes: [...report.lines.flatMap(changesOf), ...leftInPlace(report)],
    ...(problem && { error: { code: problem.code, message: problem.message } }),
    ...definedFields({
      extent: extentOf(report),
      selection: report.selection,
      rollback: report.rollback,
      verifies: report.promotion?.verifies,
      dashboardRequest: report.dashboardRequest?.box,
    }),
    receipt: entry.receipt,
    chain: entry.chain,
  };
}

/** All that is known of a receipt that cannot be read: where and when it was stored. */
export function unreadableRecord(
  entry: TrailEntry,
  repository: string,
  error: NonNullable<AuditRecord['error']>,
): AuditRecord {
  const { address, receipt, chain, time } = entry;
  const { plan, environment, scope } = address;
  const { code, message } = error;
  return {
    time: isoTime(time),
    repository,
    plan,
    environment,
    scope,
    status: 'unreadable',
    error: { code, message },
    receipt,
    chain,
  };
}

function upstreamOf(evidence: Evidence): NonNullable<AuditRecord['upstream']> {
  const { environment, run, receipt, since, soakedAt, checks } = evidence;
  return { environment, run, receipt, since, soakedAt, checks };
}

/** The command that a user would name, since several are stored as a prune. */
const kindOf = ({ kind, undoes, forgets, movesTo, rollback }: RunReport): string =>
  rollback ? 'rollback' : undoes ? 'undo' : forgets ? 'forget' : movesTo ? 'move' : kind;

function extentOf({
  kind,
  selection,
  promotion,
  dashboardRequest,
  rollback,
  repairs,
}: RunReport): AuditRecord['extent'] {
  if (rollback) return 'rollback';
  if (repairs) return 'repair';
  if (dashboardRequest) return 'dashboard';
  if (promotion?.verifies !== undefined) return 'verification';
  if (selection) return 'partial';
  return kind === 'apply' ? 'whole' : undefined;
}

function decisionsOf({ stops = [], decisions, approvalRequest }: RunReport): AuditDecision[] {
  const of = (made: readonly ReportedDecision[] = [], digest: string | undefined): AuditDecision[] =>
    made.map((decision) => {
      const { verdict, person, at, reason, from, ci } = decision;
      const reported = ci && { ci, verified: false as const };
      return {
        verdict,
        person,
        at,
        ...definedFields({ through: channelOf(decision), reason, digest, from }),
        ...reported,
      };
    });
  return [...stops.flatMap((stop) => of(stop.decisions, stop.approved)), ...of(decisions, approvalRequest?.digest)];
}

/** A run that ends before it applies reports its lines as planned. */
const planned: ReadonlySet<LineStatus> = new Set([
  'create',
  'update',
  'delete',
  'adopt',
  'pending',
  'todo',
  'run',
  'error',
]);

/** Removals and rollbacks report only notes, each a list of labels that cannot be split reliably. */
const notedActions = { destroyed: 'delete', undone: 'delete', restored: 'restore' } as const;

function changesOf({ id: line, status, changes, earlier = [], notes = {} }: LineReport): AuditChange[] {
  const result = planned.has(status) ? 'not_applied' : status;
  return [
    ...earlier.map((resource) => ({ line, action: 'write', resource, result: 'applied' })),
    ...changes
      .filter(({ kind, as, adopts }) => kind !== 'unchanged' || as !== undefined || adopts)
      .map((change) => ({
        line,
        action: actionOf(change),
        resource: change.label,
        attributes: change.fields.map(({ path }) => path),
        result,
      })),
    ...Object.entries(notedActions).flatMap(([note, action]) =>
      notes[note] === undefined ? [] : [{ line, action, resource: notes[note], result: 'applied' }],
    ),
  ];
}

const actionOf = ({ kind, as, adopts, replaces }: ShownChange): string =>
  replaces ? 'replace' : adopts ? 'adopt' : (as ?? kind);

/** What a stopped run had written, and what a run stopped managing without deleting it. */
function leftInPlace({ stays = [], kept, lines, forgets, movesTo }: RunReport): AuditChange[] {
  const listed = new Set(lines.flatMap(({ earlier = [] }) => earlier));
  const action = forgets ? 'forget' : movesTo ? 'move' : 'keep';
  return [
    ...stays.filter((one) => !listed.has(one)).map((resource) => ({ action: 'write', resource, result: 'applied' })),
    ...kept.map((resource) => ({ action, resource, result: 'applied' })),
  ];
}
