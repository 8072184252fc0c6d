import { definedFields } from '../../json/defined-fields.ts';
import { type Effect, isWrite } from '../../model/approval/effect.ts';
import { firstCause } from '../../model/run/on-failure.ts';
import type { Run } from '../../model/run/run.ts';
import type { KnownResource } from '../../model/scan/scanned-line.ts';
import { isOutput } from '../../render/text/group-changes.ts';
import type { DashboardPorts } from '../../store/dashboard/issue-item.ts';
import {
  type Drift,
  type DriftedResource,
  isOlder,
  type Pending,
  type PendingChange,
  type Source,
} from '../../store/dashboard/row.ts';
import {
  deleteRow,
  type RowAddress,
  type RowContent,
  type RowPatch,
  readStackRows,
  updateRow,
  withoutUndefined,
} from '../../store/dashboard/row-store.ts';
import type { Findings, LineFinding } from '../../store/scans/findings.ts';
import { issueKey } from '../../table/keys.ts';
import { repairAfterRead, withDriftOf } from './drift-after-run.ts';
import {
  countByKind,
  countedAs,
  groupDrifted,
  groupPending,
  stableSource,
  truncateChanges,
  truncateToFit,
} from './row-changes.ts';
import { rowProblem } from './row-problem.ts';
import { acceptedEditsOf, ignoredEditsOf } from './tolerated-edits.ts';

/**
 * Updates dashboard rows from a scan. Older results never replace newer ones, and a failed scan keeps the existing data. A partial scan does
 * not update pending changes, and updates drift only if it covered all lines known to have drifted.
 */
export async function recordScanOnDashboard(
  ports: DashboardPorts,
  { scan }: Pick<Run, 'scan'>,
  findings: Findings,
): Promise<void> {
  if (!scan.onDashboard && !(findings.problem && (await ports.table.get(issueKey(findings.repository.id))))) return;
  const { repository, plan, environment, lines } = findings;
  const at = { repository, plan, environment };
  const put = (where: RowAddress, of: Findings): Promise<void> =>
    updateRow(ports, where, (before) => (isOlder(of.asOf, before.lastRead?.asOf) ? undefined : after(before, of)));
  await put(at, { ...findings, lines: lines.filter(({ stack }) => stack === undefined) });
  for (const line of lines) if (line.stack) await put({ ...at, line: line.id }, findingsForStack(findings, line));
  if (!findings.partial && !findings.problem) await deleteRemovedStacks(ports, at, findings);
}

/** Deletes rows of stacks removed from the plan. Their remaining resources appear as orphans in the plan's row. */
async function deleteRemovedStacks(
  ports: DashboardPorts,
  at: RowAddress,
  { repository, asOf, lines }: Findings,
): Promise<void> {
  const here = new Set(lines.map(({ id }) => id));
  for (const row of await readStackRows(ports.table, at)) {
    if (!here.has(row.line) && row.open === undefined && !isOlder(asOf, row.lastRead?.asOf))
      await deleteRow(ports, repository, row);
  }
}

/** Narrows the findings to one stack. A tool applies its whole plan, so the row gets one checkbox: apply if changes are pending, otherwise repair. */
function findingsForStack(
  { apply: _apply, repair: _repair, partial: _partial, ...findings }: Findings,
  line: LineFinding,
): Findings {
  const { stack, resources } = line;
  const box = stack?.box;
  const isPending = resources.some(({ pending }) => pending === true);
  return {
    ...findings,
    commit: line.commit ?? findings.commit,
    lines: [line],
    beside: [],
    ...(box === undefined ? {} : isPending ? { apply: box } : { repair: box }),
  };
}

function after(before: RowContent, findings: Findings): RowContent {
  const { run, commit, asOf, problem, lines, partial } = findings;
  const source: Source = { run, commit, asOf };
  if (problem) return { ...before, failed: { ...source, ...rowProblem(problem) } };
  const unscanned = new Set(lines.filter(isUnscanned).map(({ id }) => id));
  return withoutUndefined({
    ...before,
    ...(partial ? {} : fullScanPatch(before, findings, source, unscanned)),
    ...previewOf(before, findings, source, unscanned),
    ...driftAndCheckOf(before, findings, source, unscanned),
  });
}

/** A stack that answers `cannot` with records of its own is excluded, and must not look in sync. */
const isUnscanned = ({ looked, stack }: LineFinding): boolean =>
  looked === 'failed' || looked === 'busy' || (looked === 'cannot' && stack?.toolScan !== undefined);

const isOfStack = (lines: readonly LineFinding[]): boolean => lines.some(({ stack }) => stack);

type UnscannedLines = ReadonlySet<string>;

/** Updates pending changes from a full scan. The row counts as scanned only if every line could be read. */
function fullScanPatch(before: RowContent, findings: Findings, source: Source, unscanned: UnscannedLines): RowPatch {
  const pending = involvesUnscannedLine(before.pending, unscanned)
    ? before.pending
    : pendingOf(before.pending, findings, source);
  if (unscanned.size > 0) return { pending };
  const orphans = findings.beside.filter(({ kind }) => kind === 'orphan').length;
  return {
    pending,
    lastRead: source,
    unsure: undefined,
    orphans: orphans === 0 ? undefined : orphans,
    ignored: ignoredEditsOf(findings.lines),
    accepted: acceptedEditsOf(findings.lines),
  };
}

/**
 * Whether the pending changes may involve an unscanned line. If so, all are kept, because they share a checkbox. Older rows only count
 * manual steps and one-time requests, so those could belong to any line.
 */
const involvesUnscannedLine = (pending: Pending | undefined, unscanned: UnscannedLines): boolean =>
  pending !== undefined &&
  unscanned.size > 0 &&
  (pending.more === true ||
    (pending.counts.todo ?? 0) + (pending.counts.run ?? 0) > 0 ||
    pending.changes.some(({ line }) => unscanned.has(line)));

/** Clears an earlier plan failure only if every line was scanned. */
function previewOf(
  before: RowContent,
  { lines, partial }: Findings,
  source: Source,
  unscanned: UnscannedLines,
): RowPatch {
  const failing = lines.filter(({ looked }) => looked === 'failed');
  const unplanned = failing.filter(({ failed }) => failed?.step === 'preview');
  const line =
    unplanned.length > 0 ? firstCause([...unplanned, ...failing], ({ failed }) => failed?.problem) : undefined;
  const problem = line?.failed?.problem;
  if (problem) return { failed: { ...source, line: line.id, ...rowProblem(problem) } };
  return { failed: partial || unscanned.size > 0 ? before.failed : undefined };
}

function driftAndCheckOf(before: RowContent, findings: Findings, source: Source, unscanned: UnscannedLines): RowPatch {
  const { lines, partial } = findings;
  const known = before.drift?.resources ?? [];
  const scannedIds = new Set(lines.map(({ id }) => id));
  if (partial && !known.every(({ line }) => scannedIds.has(line))) return {};
  const check = checkOf(lines, source) ?? (unscanned.size > 0 ? before.check : undefined);
  // With scheduled scans off, the row is the only record of earlier drift.
  const remembered = new Set(
    lines.filter(({ resources }) => resources.some(({ drifted }) => drifted !== undefined)).map(({ id }) => id),
  );
  // A stack's checkbox needs the tool's whole plan, which only the row still has.
  if (known.some(({ line }) => unscanned.has(line) && (isOfStack(lines) || !remembered.has(line)))) return { check };
  const drift = driftOf(before.drift, findings, source);
  return {
    drift,
    check,
    ...(known.every(({ line }) => !unscanned.has(line)) && { repaired: repairAfterRead(before, drift) }),
    ...(partial ? mergePendingDrift(before, lines) : {}),
    ...(partial ? withUnlistedDrift(before.pending, drift, lines, source) : {}),
  };
}

/** Adds drift from a partial scan to the matching pending changes. Marks the row as uncertain if such a change is not listed. */
function mergePendingDrift({ pending }: RowContent, lines: readonly LineFinding[]): RowPatch {
  const both = new Map(
    lines.flatMap(({ id, resources }) =>
      resources.filter(isPendingAndDrifted).map((one) => [nameOf(id, one.label), driftedToo(one)] as const),
    ),
  );
  const scannedIds = new Set(lines.map(({ id }) => id));
  const listed = new Set((pending?.changes ?? []).map(({ line, change }) => nameOf(line, change.label)));
  const changes = (pending?.changes ?? []).map(({ drifted, cause, firstSeen, ...one }): PendingChange => {
    if (!scannedIds.has(one.line)) return { ...one, ...definedFields({ drifted, cause, firstSeen }) };
    return { ...one, ...both.get(nameOf(one.line, one.change.label)) };
  });
  const unlisted = pending?.more !== true && [...both.keys()].some((name) => !listed.has(name));
  return { ...(pending ? { pending: { ...pending, changes } } : {}), ...(unlisted ? { unsure: true as const } : {}) };
}

/** A partial scan adds no pending changes, so a drifted resource that has an unlisted one stays under drift. No checkbox promises it. */
function withUnlistedDrift(
  pending: Pending | undefined,
  drift: Drift | undefined,
  lines: readonly LineFinding[],
  source: Source,
): RowPatch {
  const listed = new Set((pending?.changes ?? []).map(({ line, change }) => nameOf(line, change.label)));
  const changes = lines
    .flatMap(({ id, resources }) => resources.filter(isPendingAndDrifted).flatMap((one) => changeOf(id, one)))
    .filter(({ line, change }) => !listed.has(nameOf(line, change.label)));
  return pending?.more ? {} : withDriftOf(changes, drift, source);
}

const nameOf = (line: string, label: string): string => JSON.stringify([line, label]);

function pendingOf(before: Pending | undefined, { lines, apply }: Findings, source: Source): Pending | undefined {
  const changes = lines.flatMap((line) => [
    ...line.resources.filter(({ pending }) => pending).flatMap((one) => changeOf(line.id, one)),
    ...workOf(line),
  ]);
  const writesOf = (isCounted: (one: { readonly label: string }) => boolean): Effect[] =>
    lines
      .flatMap(({ resources, deeds }) => [
        ...resources.flatMap((one) => (one.pending && one.effect && isCounted(one) ? [one.effect] : [])),
        ...deeds,
      ])
      .filter(isWrite);
  const ofResources = writesOf((one) => !isOutput(one));
  const counts = countByKind((ofResources.length > 0 ? ofResources : writesOf(isOutput)).map(countedAs));
  if (changes.length === 0 && Object.keys(counts).length === 0) return undefined;
  const { listed, more } = truncateChanges(isOfStack(lines) ? groupPending(changes) : changes);
  return {
    ...stableSource(before, apply?.digest, source),
    ...(apply ? { digest: apply.digest } : {}),
    counts,
    changes: listed,
    ...more,
  };
}

/** A scan cannot read a command, a request or a manual step, but the checkbox runs it, so the row must list it. */
function workOf({ id, adapter, op, deeds }: Findings['lines'][number]): PendingChange[] {
  const change = { key: id, label: `${adapter}.${op}`, kind: 'update', as: 'run', fields: [] } as const;
  return deeds.some(isWrite) ? [{ line: id, change }] : [];
}

const changeOf = (line: string, { change, ...one }: KnownResource): PendingChange[] =>
  change ? [{ line, change, ...driftedToo(one) }] : [];

const driftedToo = ({
  drifted,
  cause,
  firstSeen,
}: KnownResource): Pick<PendingChange, 'drifted' | 'cause' | 'firstSeen'> =>
  drifted ? { drifted: kindOf(drifted), ...definedFields({ cause, firstSeen }) } : {};

const isPendingAndDrifted = ({ drifted, pending }: KnownResource): boolean => drifted !== undefined && pending === true;

/** The drift that the repair checkbox covers. Resources that also have pending changes belong to the apply checkbox. */
function driftOf(before: Drift | undefined, { lines, repair }: Findings, source: Source): Drift | undefined {
  const resources = lines.flatMap((line) =>
    line.resources
      .filter((one) => one.drifted !== undefined && !isPendingAndDrifted(one))
      .map((one) => driftedOf(line, one)),
  );
  if (resources.length === 0) return undefined;
  const { listed, more } = truncateToFit(isOfStack(lines) ? groupDrifted(resources) : resources);
  const reverted = resources.filter(({ stays }) => stays !== 'all');
  const digest = reverted.length > 0 ? repair?.digest : undefined;
  return {
    ...stableSource(before, digest, source),
    ...definedFields({ digest }),
    counts: countByKind(resources.map(({ kind }) => kind)),
    ...(reverted.length < resources.length && { repairs: countByKind(reverted.map(({ kind }) => kind)) }),
    ...(repair && isOfStack(lines) && destroysOf(lines)),
    resources: listed,
    ...more,
  };
}

function destroysOf(lines: readonly LineFinding[]): Pick<Drift, 'destroys'> {
  const actions = lines.flatMap(({ resources }) => resources.map(({ effect }) => effect?.action));
  const destructive = actions.filter((action) => action === 'delete' || action === 'replace');
  return destructive.length === 0 ? {} : { destroys: countByKind(destructive) };
}

/** Swaps `before` and `after`: a plan goes from live to desired, but drift is shown from desired to live. */
function driftedOf(
  { id, cleanAt, lastRun }: LineFinding,
  { label, drifted, cause, change, firstSeen, hasParts, stays }: KnownResource,
): DriftedResource {
  const fields = (change?.fields ?? []).map(({ path, before, after }) => ({
    path,
    ...(after.state === 'literal' ? { before: String(after.value) } : {}),
    ...(before.state === 'literal' ? { after: String(before.value) } : {}),
  }));
  return {
    line: id,
    label,
    kind: kindOf(drifted as NonNullable<KnownResource['drifted']>),
    fields,
    ...definedFields({ cause, hasParts, stays, firstSeen, lastClean: cleanAt, lastRun }),
  };
}

const kindOf = (drifted: NonNullable<KnownResource['drifted']>): DriftedResource['kind'] =>
  drifted === 'missing' ? 'gone' : drifted;

/** Summarizes failed drift checks using the line with the most consecutive failures. */
function checkOf(lines: readonly LineFinding[], source: Source): RowContent['check'] {
  const [worst] = lines
    .flatMap(({ looked, failed }) => (looked === 'failed' && failed ? [failed] : []))
    .toSorted((a, b) => b.times - a.times);
  return worst && { ...source, code: worst.problem.code, times: worst.times, since: worst.since };
}
