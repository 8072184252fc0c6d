import { causeTexts } from '../../../shared/drift/format/causes.ts';
import { hasDrift } from '../../../shared/drift/format/read-document.ts';
import type { DriftRecord, Status, Unobserved } from '../../../shared/drift/format/record.ts';
import { rollUpByBlock, rollUpOrder } from '../../../shared/drift/format/roll-up.ts';
import { setApartTexts } from '../../../shared/drift/format/set-apart.ts';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import { isAsScanned } from '../../../shared/intake/console/button-gate.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import { hasEnded } from '../../../shared/model/phase/phase.ts';
import { scanOf } from '../../../shared/model/run/purpose/purpose.ts';
import { type Run, runAddress, runScope } from '../../../shared/model/run/run.ts';
import { scanDocument } from '../../../shared/reporting/drift/scan-document.ts';
import { readHead } from '../../../shared/store/ledger/head.ts';
import { readLedgerLine } from '../../../shared/store/ledger/ledger-line.ts';
import { findRun } from '../../../shared/store/runs/find-run.ts';
import { latestScans } from '../../../shared/store/runs/latest-runs.ts';
import type { LineFinding } from '../../../shared/store/scans/findings.ts';
import { readFindings } from '../../../shared/store/scans/store-findings.ts';
import { inBatches } from '../../../shared/table/write.ts';
import { capitalize } from '../../../shared/text/quoted.ts';
import type { State } from '../../queries/reader.ts';
import type { Badge, DriftBlockView, DriftRecordView, DriftView, ScanSummary } from '../model/views.ts';
import { placeOf } from './display.ts';
import { attributeView, driftedLines } from './drifted-lines.ts';
import type { Page } from './page.ts';
import type { SummaryCache } from './summary-cache.ts';

const styles: Readonly<Record<Status, Omit<Badge, 'text'>>> = {
  'in-sync': { tone: 'good', meaning: 'Matches the recorded state' },
  drifted: { tone: 'bad', meaning: 'Edited or replaced since it was applied' },
  missing: { tone: 'bad', meaning: 'Deleted since it was applied' },
  unclaimed: { tone: 'bad', meaning: 'Exists, but is not owned here' },
  'not-observed': { tone: 'unknown', meaning: 'Not read, so it may have drifted' },
  pending: { tone: 'info', meaning: 'Declared, but never created' },
  undeclared: { tone: 'info', meaning: 'Exists, but is not declared' },
  runtime: { tone: 'neutral', meaning: 'Not declared, but expected' },
  recorded: { tone: 'neutral', meaning: 'In the state, and not checked live' },
};

const driftBadge = (status: Status): Badge => ({ text: status.replace('-', ' '), ...styles[status] });

export type CurrentScans = readonly (StoredScan & { readonly scan: Run })[];

/** The newest full scan of each scope, and the partial scans since then. Newest first. */
export async function currentScans(state: State, cache: SummaryCache): Promise<CurrentScans> {
  const finished = (await latestScans(state.store, state.repository.id)).filter(hasEnded);
  const current = [...Map.groupBy(finished, runScope).values()].flatMap((scans) => {
    const full = scans.findIndex(({ request }) => scanOf({ request })?.lines === undefined);
    return full < 0 ? scans : scans.slice(0, full + 1);
  });
  return inBatches(current, async (scan) => ({
    ...(await cache(`scan ${scan.id}`, () => summarizeScan(state, scan))),
    scan,
  }));
}

export const listScans = (state: State, scans: CurrentScans): Promise<ScanSummary[]> =>
  inBatches(scans, async ({ scan, summary, fence }) =>
    (await hasRunSince(state, scan, fence))
      ? { ...summary, badges: [...summary.badges, { text: 'older than the last run', tone: 'neutral' }] }
      : summary,
  );

interface StoredScan {
  readonly summary: ScanSummary;
  readonly fence: number | undefined;
  readonly hasFailed: boolean;
  readonly lines: readonly (Pick<LineFinding, 'id' | 'lastRun'> & { readonly drifted: number })[];
}

async function summarizeScan({ store }: State, run: Run): Promise<StoredScan> {
  const findings = await readFindings(store, run);
  const scan = { ...placeOf(runAddress(run)), run: run.id, at: run.request.startedAt };
  const fence = findings?.asOf.fence;
  if (!findings || findings.problem) {
    const summary: ScanSummary = { ...scan, hasDrift: false, badges: [{ text: 'scan failed', tone: 'bad' }] };
    return { summary, fence, hasFailed: true, lines: [] };
  }
  const { counts } = scanDocument(findings);
  const badges = rollUpOrder
    .filter((status) => counts[status] > 0)
    .map((status) => ({ text: `${counts[status]} ${driftBadge(status).text}`, ...styles[status] }));
  const shown: Badge[] = findings.partial ? [...badges, { text: 'partial scan', tone: 'neutral' }] : badges;
  return {
    summary: { ...scan, hasDrift: hasDrift({ counts }), badges: shown },
    fence,
    hasFailed: findings.lines.some(({ failed }) => failed),
    lines: findings.lines.map(({ id, lastRun, resources }) => ({
      ...{ id, ...definedFields({ lastRun }) },
      drifted: resources.filter(({ drifted }) => drifted).length,
    })),
  };
}

/** `resources` is zero if the scan found none, but failed. */
export interface OpenDrift {
  readonly run: string;
  readonly at: string;
  readonly resources: number;
}

/** By scope key: what the latest scans found in the lines that no run has written since. */
export async function openDriftOf(state: State, scans: CurrentScans): Promise<ReadonlyMap<string, OpenDrift>> {
  const open = new Map<string, OpenDrift>();
  const seen = new Set<string>();
  for (const { scan, summary, lines, hasFailed } of scans) {
    const scope = runScope(scan);
    const unseen = lines.filter(({ id }) => !seen.has(`${scope} ${id}`));
    for (const { id } of unseen) seen.add(`${scope} ${id}`);
    const counts = await inBatches(
      unseen.filter(({ drifted }) => drifted > 0),
      async (line) => (isAsScanned(line, await readLedgerLine(state.store.table, scope, line.id)) ? line.drifted : 0),
    );
    const [found, newer] = [counts.reduce((sum, n) => sum + n, 0), open.get(scope)];
    if (newer?.resources) open.set(scope, { ...newer, resources: newer.resources + found });
    else if (found > 0 || (hasFailed && !newer))
      open.set(scope, { run: summary.run, at: summary.at, resources: found });
  }
  return open;
}

async function hasRunSince({ store }: State, scan: Run, fence: number | undefined): Promise<boolean> {
  return fence !== undefined && ((await readHead(store.table, runScope(scan)))?.settled?.fence ?? 0) > fence;
}

/** @throws LockkeeperError NOT_FOUND, or the scan's own error. */
export async function scanView(state: Page, wanted: string): Promise<DriftView> {
  const run = await findRun(state.store, state.repository.id, wanted);
  const findings = await readFindings(state.store, run);
  const missing = { code: 'NOT_FOUND', message: `Run ${run.id.slice(0, 12)} is not a finished drift scan.` } as const;
  if (!findings) throw new LockkeeperError(run.progress.problem ?? missing);
  const warnings = [
    ...(findings.problem ? [`The scan failed. ${findings.problem.message}`] : []),
    ...findings.lines.flatMap(({ id, failed }) =>
      failed ? `Line ${id} could not be read. ${failed.problem.message}` : [],
    ),
    ...(findings.partial ? ['This scan read only some lines.'] : []),
    ...((await hasRunSince(state, run, findings.asOf.fence))
      ? ['A run has finished since this scan, so the results may be out of date.']
      : []),
  ];
  const title = `${run.environment} · ${placeOf(findings).title}`;
  const { records } = scanDocument(findings);
  const drifted = await driftedLines(state, run, findings, records);
  return { title, at: findings.endedAt, warnings, drifted, blocks: blocksOf(records) };
}

const bySeverity = (a: { status: Status }, b: { status: Status }): number =>
  rollUpOrder.indexOf(a.status) - rollUpOrder.indexOf(b.status);

export const blocksOf = (all: readonly DriftRecord[]): DriftBlockView[] =>
  rollUpByBlock(all)
    .sort(bySeverity)
    .map(({ node, status, records }) => {
      const sorted = records.toSorted(bySeverity).map(recordView);
      // A node starts with its member and its root, which often have the same name.
      const name = node?.replace(/^([^/]+\/)\1/, '$1') ?? 'Resources outside any block';
      return { name, badge: driftBadge(status), read: sorted[0]?.read ?? '', records: sorted };
    });

function recordView(record: DriftRecord): DriftRecordView {
  const { address, status, read, attributes = [], unobserved, attributesUnobserved, fellBackFrom, ownership } = record;
  const why = ({ reason, detail }: Unobserved): string => detail ?? reason.replace('-', ' ');
  const notes = [
    ...causeTexts(record).map(capitalize),
    unobserved && `Not observed: ${why(unobserved)}`,
    attributesUnobserved && `Attributes not observed: ${why(attributesUnobserved)}`,
    ...setApartTexts(record).map((text) => `Not drift, ${text}`),
    fellBackFrom && `Fell back from the ${fellBackFrom} read.`,
    ownership && ownership.verdict !== 'owned'
      ? `Ownership: ${ownership.verdict}${ownership.ownedBy ? ` (${ownership.ownedBy})` : ''}`
      : undefined,
  ];
  const texts = notes.filter((note) => note !== undefined);
  return { address, badge: driftBadge(status), read, fields: attributes.map(attributeView), notes: texts };
}
