import { definedFields } from '../../json/defined-fields.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { isAppliedWhole } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import { scannedEditsOf } from '../../model/scan/scanned-edits.ts';
import type { KnownResource, ScannedLine, ScannedResource } from '../../model/scan/scanned-line.ts';
import { lastWriterOf } from '../../store/ledger/written-by.ts';
import type { DriftState } from '../../store/scans/drift-state.ts';
import type { LineFinding } from '../../store/scans/findings.ts';

interface FindingInput {
  readonly run: Pick<Run, 'id' | 'request'>;
  readonly line: Pick<RunLine, 'spec' | 'result'>;
  /** Stored results of earlier scans. */
  readonly known: DriftState | undefined;
  readonly ledger: LedgerLine | undefined;
}

/**
 * Combines a line's scan result with its stored drift. Keeps the earlier findings if the scan failed, overlapped a run, or is older than they
 * are. Counts consecutive failures.
 */
export function buildLineFinding({ run, line, known: stored, ledger }: FindingInput): LineFinding {
  const known = historyOf(stored);
  const { id, adapter, op, commit } = line.spec;
  const lastRun = ledger ? lastWriterOf(ledger) : known?.lastRun;
  const base = { id, adapter, op, deeds: [], ...definedFields({ lastRun, commit }), ...stackOf(line) };
  const previous = {
    resources: (known?.drifted ?? []).map((one) => (lastRun === known?.lastRun ? one : withoutPending(one))),
    ...(known?.cleanAt === undefined ? {} : { cleanAt: known.cleanAt }),
  };
  if (isOlder(run, known)) return { ...base, looked: 'busy', ...previous };
  const problem = isFailed(line) ? line.result?.problem : undefined;
  if (problem) return { ...base, looked: 'failed', ...previous, failed: countFailure(run, known, line, problem) };
  const scanned = line.result?.scanned;
  if (scanned?.looked === 'cannot')
    return {
      ...base,
      looked: 'cannot',
      resources: [],
      deeds: scanned.deeds ?? [],
      ...(scanned.waits === undefined ? {} : { waits: scanned.waits }),
    };
  if (!scanned || scanned.looked === 'busy')
    return { ...base, looked: 'busy', ...previous, ...(known?.failed ? { failed: known.failed } : {}) };
  return { ...base, looked: 'yes', ...mergeResources(run, known, withStillMissing(scanned, stored)) };
}

/** A failed attempt to create a deleted resource again drops its ledger entry. It then looks new, but is still missing. */
function withStillMissing(scanned: ScannedLine, stored: DriftState | undefined): ScannedLine {
  const missing = new Map(
    stored?.drifted?.filter(({ drifted }) => drifted === 'missing').map((one) => [one.address, one]),
  );
  const resources = scanned.resources.map((one): ScannedResource => {
    const fingerprint = missing.get(one.address)?.fingerprint;
    const looksNew = one.effect?.action === 'create' && !one.drifted && !one.ignored;
    return fingerprint !== undefined && looksNew && !scanned.stack ? { ...one, drifted: 'missing', fingerprint } : one;
  });
  return { ...scanned, resources };
}

/** A run has written the line since the scan, so only the drift is still known. */
const withoutPending = ({ pending: _pending, ...resource }: KnownResource): KnownResource => resource;

/** Uses the line's spec to recognize a stack, because a failed scan may have no result. */
const stackOf = ({ spec, result }: FindingInput['line']): Pick<LineFinding, 'stack'> => {
  if (!isAppliedWhole(spec)) return {};
  const stackScan = result?.scanned?.stack;
  return { stack: stackScan ? { toolScan: stackScan } : {} };
};

/** Whether the stored state comes from a different run that started later. */
const isOlder = (run: FindingInput['run'], known: DriftState | undefined): boolean =>
  known !== undefined && known.run !== run.id && known.at > run.request.startedAt;

const isFailed = ({ result }: FindingInput['line']): boolean =>
  result?.status === 'error' || result?.status === 'blocked';

function countFailure(
  run: FindingInput['run'],
  known: DriftState | undefined,
  { result }: FindingInput['line'],
  problem: NonNullable<DriftState['failed']>['problem'],
): NonNullable<LineFinding['failed']> {
  const before = known?.failed;
  const step = result?.status === 'error' ? ('check' as const) : ('preview' as const);
  // A retried step must not count its own failure twice.
  const times = (before?.times ?? 0) + (before && known?.run === run.id ? 0 : 1);
  return { step, problem, times, since: before?.since ?? run.request.startedAt };
}

function mergeResources(
  run: FindingInput['run'],
  known: DriftState | undefined,
  { resources }: ScannedLine,
): Pick<LineFinding, 'resources' | 'cleanAt' | 'news'> {
  const before = new Map((known?.drifted ?? []).map((one) => [one.key, one]));
  const notified = new Set(known?.notified ?? []);
  const all = resources.map(
    (one): KnownResource =>
      one.drifted ? { ...one, firstSeen: before.get(one.key)?.firstSeen ?? run.request.startedAt } : one,
  );
  const drifted = all.filter((one) => one.drifted !== undefined);
  const news = drifted.flatMap(({ fingerprint }) =>
    fingerprint !== undefined && !notified.has(fingerprint) ? [fingerprint] : [],
  );
  const cleanAt =
    drifted.length === 0 && !all.some(({ accepted }) => accepted) ? run.request.startedAt : known?.cleanAt;
  return { resources: all, ...(cleanAt === undefined ? {} : { cleanAt }), ...(news.length > 0 ? { news } : {}) };
}

/** Drift has a history only where the policy enables scans. */
const historyOf = (state: DriftState | undefined): DriftState | undefined => (state?.unwatched ? undefined : state);

/** Returns the line's new drift state, or undefined to leave it unchanged. */
export function nextDriftState(
  run: Pick<Run, 'id' | 'request' | 'commit' | 'scan'>,
  finding: LineFinding,
  before: DriftState | undefined,
): Omit<DriftState, 'line' | 'version'> | undefined {
  if (isOlder(run, before) || finding.looked === 'busy' || finding.looked === 'cannot') return undefined;
  if (!run.scan.watched && (finding.draft || finding.looked === 'failed')) return undefined;
  const scan = { run: run.id, at: run.request.startedAt };
  const known =
    finding.draft || finding.looked === 'failed'
      ? before?.known
      : { ...scan, commit: finding.commit ?? run.commit, edits: scannedEditsOf(finding.resources) };
  const own = { ...scan, ...definedFields({ lastRun: finding.lastRun, known }) };
  if (finding.looked === 'failed') {
    const { version: _version, line: _line, ...previous } = historyOf(before) ?? { version: '', line: '' };
    const kept = finding.resources.length > 0 && { drifted: finding.resources };
    return { ...previous, ...own, ...kept, ...(finding.failed ? { failed: finding.failed } : {}) };
  }
  const drifted = finding.resources.filter((one) => one.drifted !== undefined);
  const current = new Set(drifted.map(({ fingerprint }) => fingerprint));
  const notified = (before?.notified ?? []).filter((one) => current.has(one));
  return {
    ...own,
    ...(!run.scan.watched && { unwatched: true }),
    ...(finding.cleanAt === undefined ? {} : { cleanAt: finding.cleanAt }),
    ...(drifted.length > 0 ? { drifted } : {}),
    ...(notified.length > 0 ? { notified } : {}),
  };
}
