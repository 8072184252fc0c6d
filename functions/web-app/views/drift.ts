import { causeTexts } from '../../../shared/drift/format/causes.ts';
import { hasDrift } from '../../../shared/drift/format/read-document.ts';
import type { Attribute, DriftRecord, Status, Unobserved } from '../../../shared/drift/format/record.ts';
import { rollUpByBlock, rollUpOrder } from '../../../shared/drift/format/roll-up.ts';
import { setApartTexts } from '../../../shared/drift/format/set-apart.ts';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import { hasEnded } from '../../../shared/model/phase/phase.ts';
import { scanOf } from '../../../shared/model/run/purpose/purpose.ts';
import { type Run, runAddress, runScope } from '../../../shared/model/run/run.ts';
import { scanDocument } from '../../../shared/reporting/drift/scan-document.ts';
import { readHead } from '../../../shared/store/ledger/head.ts';
import { findRun } from '../../../shared/store/runs/find-run.ts';
import { latestScans } from '../../../shared/store/runs/latest-runs.ts';
import { readFindings } from '../../../shared/store/scans/store-findings.ts';
import { inBatches } from '../../../shared/table/write.ts';
import { capitalize } from '../../../shared/text/quoted.ts';
import type { State } from '../../queries/reader.ts';
import type { Badge, DriftBlockView, DriftRecordView, DriftView, FieldView, ScanSummary } from '../model/views.ts';
import { placeOf } from './display.ts';
import type { SummaryCache } from './summary-cache.ts';

const styles: Readonly<Record<Status, Omit<Badge, 'text'>>> = {
  'in-sync': { tone: 'good', meaning: 'Matches the recorded state' },
  drifted: { tone: 'warn', meaning: 'Edited or replaced since it was applied' },
  missing: { tone: 'bad', meaning: 'Deleted since it was applied' },
  unclaimed: { tone: 'bad', meaning: 'Exists, but is not owned here' },
  'not-observed': { tone: 'unknown', meaning: 'Not read, so it may have drifted' },
  pending: { tone: 'info', meaning: 'Declared, but never created' },
  undeclared: { tone: 'info', meaning: 'Exists, but is not declared' },
  runtime: { tone: 'neutral', meaning: 'Not declared, but expected' },
  recorded: { tone: 'neutral', meaning: 'In the state, and not checked live' },
};

const driftBadge = (status: Status): Badge => ({ text: status.replace('-', ' '), ...styles[status] });

/** The newest full scan of each scope, and the partial scans since then. */
export async function listScans(state: State, cache: SummaryCache): Promise<ScanSummary[]> {
  const finished = (await latestScans(state.store, state.repository.id)).filter(hasEnded);
  const current = [...Map.groupBy(finished, runScope).values()].flatMap((scans) => {
    const full = scans.findIndex(({ request }) => scanOf({ request })?.lines === undefined);
    return full < 0 ? scans : scans.slice(0, full + 1);
  });
  return inBatches(current, async (run) => {
    const { fence, ...summary } = await cache(`scan ${run.id}`, () => summarizeScan(state, run));
    return (await hasRunSince(state, run, fence))
      ? { ...summary, badges: [...summary.badges, { text: 'older than the last run', tone: 'neutral' }] }
      : summary;
  });
}

async function summarizeScan(
  { store }: State,
  run: Run,
): Promise<ScanSummary & { readonly fence: number | undefined }> {
  const findings = await readFindings(store, run);
  const scan = { ...placeOf(runAddress(run)), run: run.id, at: run.request.startedAt, fence: findings?.asOf.fence };
  if (!findings || findings.problem)
    return { ...scan, hasDrift: false, badges: [{ text: 'scan failed', tone: 'bad' }] };
  const { counts } = scanDocument(findings);
  const badges = rollUpOrder
    .filter((status) => counts[status] > 0)
    .map((status) => ({ text: `${counts[status]} ${driftBadge(status).text}`, ...styles[status] }));
  const shown: Badge[] = findings.partial ? [...badges, { text: 'partial scan', tone: 'neutral' }] : badges;
  return { ...scan, hasDrift: hasDrift({ counts }), badges: shown };
}

async function hasRunSince({ store }: State, scan: Run, fence: number | undefined): Promise<boolean> {
  return fence !== undefined && ((await readHead(store.table, runScope(scan)))?.settled?.fence ?? 0) > fence;
}

/** @throws LockkeeperError NOT_FOUND, or the scan's own error. */
export async function scanView(state: State, wanted: string): Promise<DriftView> {
  const run = await findRun(state.store, state.repository.id, wanted);
  const findings = await readFindings(state.store, run);
  const missing = { code: 'NOT_FOUND', message: `Run ${run.id.slice(0, 12)} is not a finished drift scan.` } as const;
  if (!findings) throw new LockkeeperError(run.progress.problem ?? missing);
  const warnings = [
    ...(findings.problem ? [`The scan failed. ${findings.problem.message}`] : []),
    ...(findings.partial ? ['This scan read only some lines.'] : []),
    ...((await hasRunSince(state, run, findings.asOf.fence))
      ? ['A run has finished since this scan, so the results may be out of date.']
      : []),
  ];
  const title = `${run.environment} · ${placeOf(findings).title}`;
  return { title, at: findings.endedAt, warnings, blocks: blocksOf(scanDocument(findings).records) };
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

function attributeView({ path, before, after, sensitive }: Attribute): FieldView {
  const text = (value: unknown): string => (sensitive ? '(sensitive)' : (JSON.stringify(value) ?? '(not shown)'));
  return { path, before: text(before), after: text(after) };
}
