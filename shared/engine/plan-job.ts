import { enterLease } from '../lease/lease.ts';
import { largestLine, readLedgerLine } from '../ledger/ledger-line.ts';
import { splitReference } from '../plan/references.ts';
import { withPlannedRedeploy } from '../redeploys/promotions.ts';
import { rollbackNotes } from '../restore/keep-previous.ts';
import { isRechecking, type JobAnswer, type LineResult, namesEffects, type Run, type RunLine } from '../run/items.ts';
import type { PlannedStatus } from '../run/report.ts';
import { runScope } from '../run/run-scope.ts';
import type { World } from '../run/world.ts';
import { acceptedNote, driftOf } from './apply-line.ts';
import { type Awaited, awaitOutputs } from './await-external.ts';
import type { WriteGuard } from './bind.ts';
import { acceptedOf, effectsOf, seenOf } from './effects.ts';
import { ignoredNote, notLookedAt } from './ignored.ts';
import { failedInput, readNeeds, resolveLine } from './inputs.ts';
import { inspect, secretInKey, shownChanges, withBegun } from './inspect.ts';
import type { Inspecting, Inspection } from './inspecting.ts';
import { unrestorable } from './judge.ts';
import { callFor } from './line-call.ts';
import { namesOf, namesOfUnnamed } from './names.ts';
import { onceCarried } from './once.ts';
import { storeOutputs } from './outputs.ts';
import { parentOf } from './parent.ts';
import { planAction, planStep } from './plan-deed.ts';
import { leaves } from './resolve.ts';
import { rotationNote } from './rotation.ts';
import type { RunSecrets } from './run-secrets.ts';
import { asRepaired, scannedOf } from './scanned.ts';
import { withheldOutputs } from './secret-in-identity.ts';
import { stackBeside } from './stack-beside.ts';
import { isAtWork, planStack, waitingStack } from './stack-plan.ts';
import { isBeside, leftBeside, leftNote } from './ticked-line.ts';
import { keepEdited, nothingToAccept } from './to-accept.ts';
import { keepShown, nothingToAdopt, takesOver } from './to-adopt.ts';
import { unmanaged } from './unmanaged.ts';
import { unnamedChanges, unnamedEffects } from './unnamed.ts';
import { pendingIn } from './value.ts';

const nothing = { changes: [], outputs: {} } as const;

/** Planning must not write to a provider. An attempt to do so is a bug in the op. */
export const writesNothing: WriteGuard = {
  beforeWrite() {
    throw new Error('An op tried to write to its provider during planning');
  },
};

/** Called after a scan's reads. False if a concurrent run may have invalidated them. */
export type Counts = () => Promise<boolean>;

/** Plans one line with the same evaluation that apply uses. Needs no claim, because it is safe to run twice (P1). @param isReadValid passed by scans only. */
export async function planPhaseLine(world: World, run: Run, line: RunLine, secrets: RunSecrets, counts?: Counts): Promise<JobAnswer> {
  if (run.stopping && !isAtWork(line)) return { result: { ...nothing, status: 'skipped' } };
  const { deferred, refusal } = line.spec;
  if (refusal) return { result: { ...nothing, status: 'blocked', problem: refusal } };
  if (deferred !== undefined) return { result: { ...nothing, status: 'pending', waitingFor: 'the merge', notes: { 'planned after merge': deferred } } };
  // Every job renews the lease, as in an apply. If it was lost, the approval check notices before anything is applied.
  if (isRechecking(run)) await enterLease(world, runScope(run), run.id);
  const needs = await readNeeds(world, run, line);
  if (needs.state === 'dead') return { result: { ...nothing, status: 'blocked', problem: needs.problem } };
  const params = resolveLine(world, run, line, needs.state === 'ready' ? needs.lines : [], secrets);
  const { op, call } = await callFor(world, run, line, secrets, writesNothing);
  const pending = leaves(params).filter((leaf) => leaf.value.kind === 'pending');
  const aside = isBeside(run, line);
  const scope = runScope(run);
  if (aside && op.stack) return stackBeside({ world, run, scope, line, op, call, params, ledger: undefined, parent: undefined, secrets }, op.stack);
  if (aside && (op.manual || op.action || pending.length > 0)) return { result: leftBeside };
  const keyPending = pending.find((leaf) => op.keyParams.includes(leaf.path.split('.')[0] as string));
  const missing = leaves(params).find((leaf) => leaf.value.kind === 'unresolved');
  if (missing?.value.kind === 'unresolved') {
    const why = secrets.failures[missing.value.ref] ?? `${missing.value.ref} has no value`;
    return { result: { ...nothing, status: 'blocked', problem: { code: 'SECRET_UNRESOLVED', message: `${missing.path}: ${why}.` } } };
  }
  const failed = failedInput(params, needs.state === 'ready' ? needs.lines : []);
  if (failed) return { result: { ...nothing, status: 'blocked', problem: failed } };
  if (op.stack && pending[0]) {
    const refs = pending.flatMap((leaf) => pendingIn(leaf.value));
    return { result: withoutLook(run, { ...(await waitingStack({ world, op, call, params, run, line }, op.stack, refs)), ...waitOf(refs[0] as string) }) };
  }
  const unready = op.manual || op.action ? pending[0] : keyPending;
  if (unready) return unnamed({ world, op, call, params }, run, line, pendingIn(unready.value)[0] as string);

  const ledger = await readLedgerLine(world.table, scope, line.spec.id);
  const begun = withPlannedRedeploy(world, run, line.spec, needs, withBegun(call, ledger));
  const job: Inspecting = { world, run, scope, line, op, call: begun, params, ledger, parent: parentOf(world, op, params, begun) };
  const noResource = op.manual || op.action || op.stack ? (nothingToAdopt(job, []) ?? nothingToAccept(job)) : undefined;
  if (noResource) return { result: { ...nothing, status: 'blocked', problem: noResource } };
  if (op.manual) return { result: fittingIn(run, line, withoutLook(run, await planStep(job, op.manual))) };
  if (op.action) return { result: fittingIn(run, line, withoutLook(run, await planAction(job, op.action))) };
  if (op.stack) return planStack({ ...job, line, secrets }, op.stack, counts);
  const inspection = await inspect(job);
  return answerOf(
    job,
    inspection,
    pending.flatMap((leaf) => pendingIn(leaf.value)),
    await (counts?.() ?? true),
  );
}

/** Plans a line whose resource names depend on pending outputs, so live state cannot be read. Approvers see creates with placeholders in the names. */
function unnamed(job: Pick<Inspecting, 'world' | 'op' | 'call' | 'params'>, run: Run, line: RunLine, ref: string): JobAnswer {
  if (!namesEffects(run)) return { result: { ...nothing, status: 'pending', ...waitOf(ref) } };
  const changes = unnamedChanges(job);
  const problem = secretInKey(job.world, changes);
  if (problem) return { result: { ...nothing, status: 'blocked', problem } };
  const shown = { changes: shownChanges(changes.map((change) => ({ change }))), effects: unnamedEffects(job, changes), names: namesOfUnnamed(job, changes) };
  return { result: fitting(line, withoutLook(run, { ...nothing, ...shown, status: 'pending', ...waitOf(ref) }, ref)) };
}

const fittingIn = (run: Run, line: Pick<RunLine, 'spec'>, result: LineResult): LineResult => (namesEffects(run) ? fitting(line, result) : result);

/** In a scan, reports the line as impossible to check, with its pending work, so that it never appears to be in sync. */
const withoutLook = (run: Run, result: LineResult, waits?: string): LineResult =>
  run.kind === 'drift' && !result.problem
    ? { ...result, scanned: { looked: 'cannot', resources: [], deeds: result.effects ?? [], ...(waits === undefined ? {} : { waits }) } }
    : result;

/** Blocks a result too large for the line's item, which keeps the approved effects throughout the apply. */
function fitting({ spec }: Pick<RunLine, 'spec'>, result: LineResult): LineResult {
  const size = Buffer.byteLength(JSON.stringify([spec.params, result.changes, result.effects, result.seen, result.scanned]));
  if (size <= largestLine) return result;
  const message = `The planned changes for line ${spec.id} take ${Math.ceil(size / 1024)} KB. The limit is ${largestLine / 1024} KB per line.`;
  return { ...nothing, status: 'blocked', problem: { code: 'LINE_TOO_LARGE', message } };
}

const waitOf = (ref: string) => ({ waitingOn: splitReference(ref).line, waitingFor: ref });

async function answerOf(job: Inspecting, found: Inspection, pending: readonly string[], counts: boolean): Promise<JobAnswer> {
  const { world, run, line, op } = job;
  // Previews of unmerged code and invalidated scans must not become the basis for a later accept or adopt.
  if (!run.options.afterMerge && counts) {
    await keepShown(job, found);
    await keepEdited(job, found);
  }
  const inspection = run.kind === 'drift' ? asRepaired(found) : found;
  const awaited = await awaitedBy(job, inspection);
  const stored = storeOutputs(world, line.spec, op, awaited.outputs);
  const drift = [...driftOf(inspection.resources), ...(await unmanaged(job, inspection))];
  const wait = pending[0] === undefined ? {} : waitOf(pending[0]);
  const result: LineResult = {
    status: statusOf(inspection, pending.length > 0),
    changes: shownChanges(inspection.resources),
    ...(inspection.refusal ? {} : gatedEffects(job, inspection)),
    outputs: stored.outputs,
    ...(line.spec.account ? {} : { account: job.call.identity }),
    ...(inspection.refusal ? {} : { names: namesOf(inspection.resources) }),
    drift,
    ...(run.kind === 'drift' && !inspection.refusal ? { scanned: scannedOf(job, inspection) } : {}),
    ...(inspection.refusal ? { problem: inspection.refusal } : {}),
    ...(awaited.failed ? { externalFailed: awaited.failed } : {}),
    ...carriedOnce(inspection),
    ...(inspection.reading.warnings ? { warnings: inspection.reading.warnings } : {}),
    ...notesOf({
      ...rotationNote(world, inspection.resources),
      ...withheldOutputs(stored.withheld),
      ...acceptedNote(inspection),
      ...ignoredNote(inspection.resources),
      ...reconciledNote(inspection),
      ...rollbackNotes(job, inspection),
      ...adoptedNote(job, inspection),
      ...leftNote(job, inspection.resources),
    }),
    ...wait,
  };
  return { result: counts ? fittingIn(run, line, result) : notSeen(result), secret: stored.secret };
}

/** Drops findings and refusals that may reflect another run's unfinished writes. Keeps the outputs for dependent lines. */
function notSeen({ effects: _effects, seen: _seen, drift: _drift, problem, status, ...result }: LineResult): LineResult {
  return { ...result, status: problem ? 'pending' : status, scanned: { looked: 'busy', resources: [] } };
}

const notesOf = (notes: Readonly<Record<string, string>>): Pick<LineResult, 'notes'> => (Object.keys(notes).length === 0 ? {} : { notes });

/** The effects to store for approval. Never called for a refused line, whose resource names may contain secrets. */
function gatedEffects(job: Inspecting, inspection: Inspection): Pick<LineResult, 'effects' | 'seen' | 'accepted' | 'ignored'> {
  if (!namesEffects(job.run)) return {};
  const { resources } = inspection;
  const [seen, accepted, ignored] = [seenOf(job, resources), acceptedOf(job, inspection), notLookedAt(job, resources)];
  return {
    effects: effectsOf(job, resources),
    ...(seen.length > 0 ? { seen } : {}),
    ...(accepted.length > 0 ? { accepted } : {}),
    ...(ignored.length > 0 ? { ignored } : {}),
  };
}

/** Includes external outputs only if the line would not write. Otherwise a new event will replace them, and the approval would cover outdated values. */
async function awaitedBy(job: Inspecting, { reading, resources, refusal }: Inspection): Promise<Awaited> {
  const writes = resources.some(({ verdict }) => verdict.do === 'create' || verdict.do === 'update' || verdict.do === 'replace');
  return writes || refusal ? { outputs: reading.outputs } : awaitOutputs(job, reading.outputs);
}

/** Passes the fingerprints of the line's once-only outputs to its dependents. */
function carriedOnce({ resources }: Inspection): Pick<LineResult, 'once'> {
  const once = onceCarried(resources);
  return Object.keys(once).length > 0 ? { once } : {};
}

/** Tells approvers which resources would be adopted, and which of them could not be restored. */
function adoptedNote({ op, params }: Inspecting, { resources, reading, refusal }: Inspection): Readonly<Record<string, string>> {
  const taken = resources.filter(({ verdict }) => takesOver(verdict));
  if (refusal || taken.length === 0) return {};
  const lost = taken.filter(({ change }) => op.capture?.(change.key, reading, params) === undefined);
  const labels = (some: typeof taken) => some.map(({ change }) => change.label).join(', ');
  const warning = lost.length === 0 ? '' : `. ${labels(lost)}: ${unrestorable(op.adapter)}`;
  return { adopts: `${labels(taken)}, not created by Lockkeeper${warning}` };
}

/** Flags updates that overwrite outside changes, since they look like ordinary updates in the diff. */
function reconciledNote({ resources }: Inspection): Readonly<Record<string, string>> {
  const back = resources.filter(({ verdict }) => verdict.do === 'update' && verdict.drift?.kind === 'changed').map(({ change }) => change.label);
  return back.length === 0 ? {} : { reconciles: `${back.join(', ')}: changed outside Lockkeeper and would be overwritten` };
}

/** Blocked takes precedence over pending, and pending over any write. */
function statusOf(inspection: Inspection, pending: boolean): PlannedStatus {
  if (inspection.refusal) return 'blocked';
  if (pending) return 'pending';
  const verdicts = inspection.resources.map((resource) => resource.verdict.do);
  if (inspection.resources.some(({ verdict }) => verdict.do === 'update' && verdict.adopts)) return 'adopt';
  if (verdicts.includes('create') || verdicts.includes('replace')) return 'create';
  return verdicts.includes('update') ? 'update' : 'unchanged';
}
