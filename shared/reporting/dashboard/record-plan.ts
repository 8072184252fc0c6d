import { resourceOf } from '../../model/approval/differences.ts';
import { type Effect, isWrite } from '../../model/approval/effect.ts';
import { storeEffects } from '../../model/approval/plan-document.ts';
import type { ShownChange } from '../../model/op/resource.ts';
import { isAppliedWhole } from '../../model/run/lines/line-spec.ts';
import { overwritesOf } from '../../model/run/lines/overwrites.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { firstCause, isLeftOut } from '../../model/run/on-failure.ts';
import { isDashboardRun, type Run, runScope } from '../../model/run/run.ts';
import { overwriteText } from '../../render/text/approval/overwrite-text.ts';
import { isOutput } from '../../render/text/group-changes.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { type FailedPreview, isOlder, type Pending, type Row, type Source } from '../../store/dashboard/row.ts';
import { type RowAddress, updateRow, withoutUndefined } from '../../store/dashboard/row-store.ts';
import { readHead } from '../../store/ledger/head.ts';
import { afterNewPlan } from './drift-after-run.ts';
import { migrationWarning } from './migration-warning.ts';
import { isNewerOpen, isShownOnDashboard, recordOpenRun, rowAddressOf, toOpenRun } from './record-run.ts';
import { countByKind, countedAs, groupPending, stableSource, truncateChanges, withoutCheckbox } from './row-changes.ts';
import { rowProblem } from './row-problem.ts';

/** Shows a plan that awaits approval as pending changes. For a run started from the dashboard, the row already has them. `lines` must be masked. */
export async function recordPlanOnDashboard(
  ports: BasePorts & Pick<Ports, 'objects'>,
  run: Run,
  lines: readonly RunLine[],
): Promise<void> {
  if (!isShownOnDashboard(run)) return;
  const fence = (await readHead(ports.table, runScope(run)))?.settled?.fence ?? 0;
  const source = { run: run.id, commit: run.commit, asOf: { fence, at: run.request.startedAt } };
  if (isDashboardRun(run)) return recordOpenRun(ports, run, 'asking');
  const native = lines.filter(({ spec }) => !isAppliedWhole(spec));
  await putPlanned(ports, run, rowAddressOf(run), native, source);
  for (const line of lines)
    if (isAppliedWhole(line.spec))
      await putPlanned(ports, run, { ...rowAddressOf(run), line: line.spec.id }, [line], source);
}

async function putPlanned(
  ports: BasePorts & Pick<Ports, 'objects'>,
  run: Run,
  at: RowAddress,
  lines: readonly RunLine[],
  source: Source,
): Promise<void> {
  const digest = await storeEffects(ports.objects, effectsOf(lines));
  const open = toOpenRun(run, 'asking');
  const migrations = migrationWarning(digest, lines);
  const overwrites = overwriteWarning(run, lines);
  await updateRow(ports, at, (before) => {
    if (isNewerOpen(before.open, open)) return undefined;
    if (isOlder(source.asOf, before.lastRead?.asOf))
      return withoutUndefined({ ...before, open, migrations, overwrites });
    const pending =
      digest === undefined ? undefined : { ...stableSource(before.pending, digest, source), digest, ...listOf(lines) };
    const row = { ...before, ...afterNewPlan(before, pending, source) };
    // A stack has only one checkbox, because applying its pending changes also repairs its drift.
    const drift = at.line === undefined || !pending ? {} : { drift: row.drift && withoutCheckbox(row.drift) };
    return withoutUndefined({
      ...row,
      open,
      migrations,
      overwrites,
      failed: failureIn(lines, source),
      ...drift,
      lastRead: source,
    });
  });
}

const maxOverwrites = 3;

function overwriteWarning(run: Run, lines: readonly RunLine[]): Row['overwrites'] {
  const all = overwritesOf(lines);
  const more = all.length > maxOverwrites ? [`…and ${all.length - maxOverwrites} more.`] : [];
  const texts = [...all.slice(0, maxOverwrites).map(overwriteText), ...more];
  return all.length === 0 ? undefined : { run: run.id, count: all.length, texts };
}

/** With `on_failure: continue`, a request can leave lines out. Their rows must not look up to date. */
function failureIn(lines: readonly RunLine[], source: Source): FailedPreview | undefined {
  const leftOut = lines.filter((line) => line.result && isLeftOut(line.result));
  const { spec, result } = firstCause(leftOut, (line) => line.result?.problem) ?? {};
  if (!spec || !result?.problem) return undefined;
  return { ...source, ...rowProblem(result.problem), line: spec.id };
}

const effectsOf = (lines: readonly RunLine[]) =>
  lines.map(({ spec, result }) => ({ id: spec.id, effects: result?.effects ?? [] }));

function listOf(lines: readonly RunLine[]): Pick<Pending, 'counts' | 'changes' | 'more'> {
  const changes = lines.flatMap(({ spec, result }) =>
    (result?.changes ?? []).filter(({ kind }) => kind !== 'unchanged').map((change) => ({ line: spec.id, change })),
  );
  const effects = lines.flatMap(({ spec, result }) =>
    counted(isAppliedWhole(spec), (result?.effects ?? []).filter(isWrite), result?.changes ?? []),
  );
  const { listed, more } = truncateChanges(
    lines.some(({ spec }) => isAppliedWhole(spec)) ? groupPending(changes) : changes,
  );
  return { counts: countByKind(effects.map(countedAs)), changes: listed, ...more };
}

/** Counts a stack's resources, or the tool run itself if the resources are not known yet. */
function counted(isStack: boolean, effects: readonly Effect[], changes: readonly ShownChange[]): readonly Effect[] {
  const outputs = new Set(changes.filter(isOutput).map(({ key }) => key));
  const resources = isStack
    ? effects.filter((effect) => effect.action !== 'run' && !outputs.has(resourceOf(effect)))
    : effects;
  return resources.length === 0 ? effects : resources;
}
