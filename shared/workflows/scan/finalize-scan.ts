import { LockkeeperError, type Problem } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import { endRun } from '../../lifecycle/finish/end-run.ts';
import { loadMaskedLines } from '../../lifecycle/finish/finalize.ts';
import { sortEffects } from '../../model/approval/effect.ts';
import { planFileKey, storeEffects } from '../../model/approval/plan-document.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import { wholeKeyOf } from '../../model/run/lines/line-result.ts';
import { type RunLine, uncommittedDigest } from '../../model/run/lines/run-line.ts';
import { modeOf } from '../../model/run/mode.ts';
import { scanOf } from '../../model/run/purpose/purpose.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { rulesWithResources, unmatchedResourceNames } from '../../model/scan/ignored.ts';
import { planFileAt } from '../../plan/plan-path.ts';
import { mainScope } from '../../plan/scope.ts';
import { buildLineFinding } from '../../reporting/drift/line-finding.ts';
import { publishFindings } from '../../reporting/drift/publish-findings.ts';
import { buildReport, roundStatus } from '../../reporting/report/build-report.ts';
import { findOrphans } from '../../reporting/report/orphans.ts';
import { withPartsOfScan } from '../../reporting/report/parts-of-run.ts';
import { planInputs } from '../../reporting/report/plan-inputs.ts';
import { blockConflictingLines } from '../../reporting/report/resource-conflicts.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { isLive, readLease } from '../../store/lease/lease.ts';
import { readHead, readIntactHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { otherOpenRuns } from '../../store/runs/open-runs.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { readIntactLinesOfRound } from '../../store/runs/run-store.ts';
import { readDriftStates } from '../../store/scans/drift-state.ts';
import type { Findings, LineFinding } from '../../store/scans/findings.ts';
import { readFindings, storeFindings } from '../../store/scans/store-findings.ts';
import { isoNow } from '../../time/timestamps.ts';

/**
 * Stores and publishes a scan's report and findings. Takes no lease and changes neither the ledger nor the receipt chain (I4). Safe to repeat:
 * the first stored findings are the ones published.
 */
export async function finalizeScan(ports: Ports, run: Run): Promise<void> {
  const { lines: planned } = await loadMaskedLines(ports, run);
  const lines = withPartsOfScan(blockConflictingLines(planned));
  const orphanDrift = await readOrphanDrift(ports, run, lines);
  const status = roundStatus(run, lines);
  const finishedAt = isoNow(ports.clock);
  const report = ports.redactor.maskJson(
    buildReport(run, { status, lines, inputs: planInputs(ports, lines), managed: 0, finishedAt, drift: orphanDrift }),
  );
  const findings =
    (await readFindings(ports, run)) ??
    (await storeFindings(ports, await buildFindings(ports, run, lines, finishedAt, report.drift)));
  await publishFindings(ports, run, findings);
  const key = await storeReport(ports, report);
  await endRun(ports, run, report, key);
}

/** Publishes the error of a scan that could not start. Earlier findings are kept. */
export async function publishScanFailure(ports: Ports, run: Run, problem: Problem): Promise<void> {
  const findings = { ...scanMetadata(run, isoNow(ports.clock)), lines: [], beside: [], problem };
  await publishFindings(ports, run, (await readFindings(ports, run)) ?? (await storeFindings(ports, findings)));
}

/** Skipped for partial scans and scans that overlapped a run, where managed resources would look like orphans. */
async function readOrphanDrift(
  ports: BasePorts & Pick<Ports, 'objects' | 'keys' | 'tools' | 'registry'>,
  run: Run,
  lines: readonly RunLine[],
): Promise<readonly DriftItem[]> {
  const scope = runScope(run);
  if (isPartial(run)) return [];
  const ledger = await readLedger(ports.table, scope);
  const lease = await readLease(ports, scope);
  const settled = (await readHead(ports.table, scope))?.settled?.fence ?? 0;
  if (isLive(lease, ports.clock.now() - 2 * ports.timing.skew) || settled !== (run.scan.asOf?.fence ?? 0)) return [];
  return findOrphans(ports, run, ledger, lines).drift;
}

const isPartial = ({ request }: Run): boolean => scanOf({ request })?.lines !== undefined;

function scanMetadata(run: Run, endedAt: string): Omit<Findings, 'lines' | 'beside'> {
  const { id, repository, plan, environment, scope, commit, request } = run;
  return {
    run: id,
    repository,
    plan: plan.name,
    environment,
    scope,
    commit,
    by: scanOf({ request })?.by ?? 'person',
    startedAt: request.startedAt,
    endedAt,
    asOf: run.scan.asOf ?? { fence: 0, at: request.startedAt },
    ...(isPartial(run) ? { partial: true as const } : {}),
  };
}

async function buildFindings(
  ports: Pick<Ports, 'objects' | 'table' | 'codeHost' | 'mode'>,
  run: Run,
  scannedLines: readonly RunLine[],
  endedAt: string,
  orphanDrift: readonly DriftItem[],
): Promise<Findings> {
  const scope = runScope(run);
  const known = await readDriftStates(ports, scope);
  const ledger = new Map((await readLedger(ports.table, scope)).map((line) => [line.line, line]));
  const selection = scanOf(run)?.lines;
  const drafts = await findDraftLines(ports, run, scannedLines);
  const found = scannedLines
    .filter(({ spec }) => selection === undefined || selection.includes(spec.id))
    .map((line) => buildLineFinding({ run, line, known: known.get(line.spec.id), ledger: ledger.get(line.spec.id) }))
    .map((line) => (drafts.has(line.id) ? { ...line, draft: true as const } : line));
  const native = found.filter(({ stack }) => stack === undefined);
  const pending = await storeCheckboxEffects(ports, native, (one) => one.pending === true, true);
  const drifted = await storeCheckboxEffects(
    ports,
    native,
    (one) => one.drifted !== undefined && one.pending !== true,
    false,
  );
  const unmatched = isPartial(run)
    ? []
    : unmatchedResourceNames(
        scannedLines.map(({ spec, result }) =>
          rulesWithResources(spec.ignores ?? [], result?.scanned, wholeKeyOf(result)),
        ),
      );
  const outside = orphanDrift.filter(({ kind }) => kind === 'unmanaged' || kind === 'orphan');
  return {
    ...scanMetadata(run, endedAt),
    lines: await Promise.all(found.map((line) => withStackCheckbox(ports, line))),
    ...(pending ? { apply: pending } : {}),
    ...(drifted ? { repair: drifted } : {}),
    ...(unmatched.length > 0 ? { unmatched } : {}),
    beside: outside,
  };
}

type ResourceFilter = (resource: LineFinding['resources'][number]) => boolean;

/** Stores the effects behind one dashboard checkbox. */
async function storeCheckboxEffects(
  { objects }: Pick<Ports, 'objects'>,
  found: readonly LineFinding[],
  include: ResourceFilter,
  includeActions: boolean,
): Promise<Findings['apply']> {
  const lines = found
    .map(({ id, resources, ...line }) => ({
      id,
      effects: [
        ...resources.filter(include).flatMap(({ effect }) => effect ?? []),
        ...(includeActions ? line.deeds : []),
      ],
    }))
    .filter(({ effects }) => effects.length > 0);
  const digest = await storeEffects(objects, lines);
  return digest === undefined ? undefined : { digest, lines };
}

/** A stack's checkbox covers all its effects, because the tool cannot apply a subset. The stack-level effect is not tied to a saved plan. */
async function withStackCheckbox({ objects }: Pick<Ports, 'objects'>, line: LineFinding): Promise<LineFinding> {
  const { id, stack, resources } = line;
  const head = stack?.toolScan?.head;
  if (!stack || !head || line.looked !== 'yes') return line;
  const lines = [{ id, effects: sortEffects([head, ...resources.flatMap(({ effect }) => effect ?? [])]) }];
  const digest = await storeEffects(objects, lines);
  return digest === undefined ? line : { ...line, stack: { ...stack, box: { digest, lines } } };
}

type DraftPorts = Pick<Ports, 'table' | 'codeHost' | 'mode'>;

/**
 * The ids of the lines that were scanned with code that is neither merged nor that of an open release. A local scan runs whatever is checked
 * out, and what it finds with other code must not decide about a release.
 */
async function findDraftLines(ports: DraftPorts, run: Run, lines: readonly RunLine[]): Promise<Set<string>> {
  if (!modeOf(ports).readsCheckout) return new Set();
  const isMerged = await scansMergedPlan(ports, run);
  const drafts = new Map(lines.map(({ spec }) => [spec.id, uncommittedDigest(spec)]));
  for (const [id, files] of drafts) if (isMerged && files === undefined) drafts.delete(id);
  const head = drafts.size > 0 ? await readIntactHead(ports.table, runScope(run)) : undefined;
  for (const release of await otherOpenRuns(ports, run, head?.openRuns ?? [])) {
    if (release.commit !== run.commit || release.plan.hash !== run.plan.hash) continue;
    for (const { spec } of await readIntactLinesOfRound(ports.table, release))
      if (drafts.get(spec.id) === uncommittedDigest(spec)) drafts.delete(spec.id);
  }
  return new Set(drafts.keys());
}

/** False too if git cannot tell. */
async function scansMergedPlan(ports: DraftPorts, run: Run): Promise<boolean> {
  const { repository, plan, commit, scope } = run;
  try {
    const tip = scope === mainScope ? await ports.codeHost.defaultTip(repository) : undefined;
    if (tip === undefined || !(await isOnBranch(ports, run, commit, tip))) return false;
    if (plan.object === undefined) return true;
    const committed = await planFileAt(ports.codeHost, repository, plan.path, commit);
    return committed instanceof Uint8Array && planFileKey(sha256(committed)) === plan.object;
  } catch (error) {
    if (error instanceof LockkeeperError) return false;
    throw error;
  }
}
