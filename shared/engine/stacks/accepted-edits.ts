/**
 * `drift accept` for a line in a cluster. Helm and kubectl cannot leave one field out of an apply, so the whole line stays
 * as it is while its edits are accepted, as a line of resources does.
 */

import { hasDrifted } from '../../drift/format/record.ts';
import type { Problem } from '../../errors/error.ts';
import { editOf } from '../../iac/kubernetes/blocking.ts';
import { sha256 } from '../../json/sha256.ts';
import type { StackPlan } from '../../model/iac/tool-work.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import { stepScope } from '../../model/run/advice/run-steps.ts';
import type { JobOutcome, LineResult, StackPart } from '../../model/run/lines/line-result.ts';
import { isScan } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isDashboardRun, needsEffects, reconciles } from '../../model/run/run.ts';
import { withoutIgnored } from '../../model/scan/ignored.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { acceptanceCovers, bindAcceptance, endAcceptance, isAcceptRun } from '../../store/overrides/acceptance.ts';
import { type ObservedResources, storeObserved } from '../../store/overrides/observed.ts';
import { isOverrideActive, type Override, readOverride } from '../../store/overrides/override.ts';
import { runTtl } from '../../store/runs/run-log.ts';
import { foreignText } from '../../text/quoted.ts';
import { formatUtc } from '../../time/timestamps.ts';
import { acceptanceNote } from '../inspect/overrides.ts';
import type { InspectContext } from '../inspect/ownership/context.ts';
import { blockedBy, emptyResult } from '../values/job-outcomes.ts';
import { addressInStack, inStack } from './changes/effects.ts';
import { acceptedStack } from './changes/scan-result.ts';
import { driftChanged } from './job/cluster-refusal.ts';
import type { ResolvedStack } from './job/job.ts';
import { currentOutputs } from './job/outputs.ts';
import { listAddresses } from './job/problem.ts';
import { blockedChanges, stackDrift, stackNames } from './job/result.ts';

type Context = Pick<InspectContext, 'ports' | 'run' | 'scope' | 'line' | 'op'>;

/** The line's acceptance, unless it has been ended. It may have expired. */
export async function openAcceptance({ ports, scope, line }: Context): Promise<Override | undefined> {
  const acceptance = await readOverride(ports.table, scope, 'accept', line.spec.id);
  return acceptance?.usedBy === undefined ? acceptance : undefined;
}

/** One for each edited field with its value, and for each deleted object. The rest stays accepted if one of them is undone or released. */
const statesOf = ({ ports }: Context, drift: readonly DriftItem[]): ObservedResources =>
  drift.flatMap(({ resource, kind, edited }) =>
    (edited ?? [{ fingerprint: kind }]).map((edit) => ({
      identity: sha256(resource.key),
      held: fingerprint(ports.keys.fingerprint, edit.fingerprint),
    })),
  );

/** They share one item. More edits than this cannot be accepted. */
const maxStates = 1000;

/** Stores the edits that a run reports, so that a later acceptance covers exactly those. */
export function recordEdits(job: Context, drift: readonly DriftItem[]): Promise<void> {
  const { ports, scope, run, line } = job;
  const resources = statesOf(job, drift).slice(0, maxStates);
  return storeObserved(ports, scope, line.spec.id, 'accept', {
    run: run.id,
    resources,
    until: runTtl(ports.clock.now()),
  });
}

/** Every edit and deletion, also those that `drift.ignore` lists. */
const editsIn = ({ line }: Context, stack: string, plan: StackPlan): DriftItem[] =>
  stackDrift({ ...line.spec, ignores: [] }, stack, plan);

interface Coverage {
  /** Applying the plan would overwrite an accepted edit, or delete its object. */
  readonly losesEdit: boolean;
  /** The drifted objects with an edit that is neither accepted nor ignored. */
  readonly others: StackPlan['drift'];
}

function coverageOf(job: Context, stack: string, plan: StackPlan, acceptance: Override): Coverage {
  const isActive = isOverrideActive(acceptance, job.ports);
  const covered = (drift: StackPlan['drift']): boolean[] =>
    statesOf(job, editsIn(job, stack, { ...plan, drift })).map(
      (state) => isActive && acceptanceCovers(acceptance, job.run, state),
    );
  const edited = new Set(isActive ? acceptance.found?.map(({ identity }) => identity) : []);
  const deletesEdit = plan.changes.some(
    ({ address, actions }) => actions.includes('delete') && edited.has(sha256(inStack(stack, address))),
  );
  const others = plan.drift
    .map((found) => withoutIgnored(found, stack, job.line.spec.ignores ?? []).record)
    .filter((record) => hasDrifted(record) && covered([record]).includes(false));
  return { losesEdit: deletesEdit || covered(plan.drift).includes(true), others };
}

/**
 * Judges a plan's edits by the line's acceptance.
 * @returns the result of a line that stays as it is or is blocked, or undefined if no acceptance decides.
 */
export async function judgeAcceptance(
  job: Context,
  resolved: ResolvedStack,
  plan: StackPlan,
  toolResult: StackPart,
): Promise<JobOutcome | undefined> {
  const { ports, run, scope, line } = job;
  const { id } = line.spec;
  const edits = editsIn(job, resolved.identity.key, plan);
  // A preview of unmerged code must not become the basis of an acceptance.
  const isBinding = !traitsOf(run).isUnmerged;
  if (isBinding && edits.length > 0) await recordEdits(job, edits);
  const isAccepting = isAcceptRun(run, id) && run.round === 1;
  if (isAccepting && edits.length === 0) {
    await endAcceptance(ports, scope, run.id, id);
    const message = `Line ${id} has no edited or deleted object, so there is nothing to accept.`;
    return blockedBy({ code: 'NOTHING_TO_ACCEPT', message });
  }
  const acceptance = reconciles(run, id) ? undefined : await openAcceptance(job);
  if (!acceptance) return undefined;
  const { losesEdit, others } = coverageOf(job, resolved.identity.key, plan, acceptance);
  if (losesEdit && others.length === 0) {
    if (isBinding) await bindAcceptance(ports, scope, acceptance, statesOf(job, edits).slice(0, maxStates));
    return keptResult(job, resolved, plan, { acceptance, edits }, toolResult);
  }
  const refused = isAccepting && others.length === 0 ? plan.drift.filter(hasDrifted) : others;
  // A dashboard request is approved with the drift that it reverts.
  if (refused.length === 0 || isScan(run.kind) || isDashboardRun(run)) return undefined;
  const problem = notAccepted(job, driftChanged(job, resolved, refused.map(editOf)), acceptance);
  const shown = blockedChanges(line.spec, resolved, plan, problem);
  return { result: { ...emptyResult, status: 'blocked', problem, ...shown, ...toolResult } };
}

function notAccepted({ ports }: Context, problem: Problem, acceptance: Override): Problem {
  const { by, until = '' } = acceptance;
  const why = isOverrideActive(acceptance, ports)
    ? `This differs from the drift that ${by.name} accepted.`
    : `The acceptance by ${by.name} ended at ${formatUtc(until)}.`;
  return { ...problem, message: `${problem.message} ${why}` };
}

interface Accepted {
  readonly acceptance: Override;
  readonly edits: readonly DriftItem[];
}

function keptResult(
  job: Context,
  resolved: ResolvedStack,
  plan: StackPlan,
  { acceptance, edits }: Accepted,
  { record: { diff: _unapplied, ...record } }: StackPart,
): JobOutcome {
  const { run } = job;
  const { identity } = resolved;
  const { until = '', by, reason = '' } = acceptance;
  const accepted = { until, by: by.name, reason };
  const waiting = [...plan.changes.filter(({ putsBack }) => !putsBack), ...(plan.hookChanges ?? [])].map(
    ({ address }) => address,
  );
  const outputs = currentOutputs(job, plan.current ?? plan.outputs, {
    why: 'left unchanged while its drift is accepted',
    hint: 'Reconcile that line, or remove the reference to this output.',
  });
  const covered = plan.drift
    .filter(hasDrifted)
    .map(editOf)
    .map(({ address, paths }) => ({ address: addressInStack(identity, address), paths: paths.toSorted(), until }));
  const result: LineResult = {
    ...emptyResult,
    status: 'unchanged',
    ...outputs.result,
    notes: acceptanceNote(acceptance, waiting.length > 0 ? listAddresses(waiting) : ''),
    drift: edits.map((one) => ({
      ...one,
      accepted,
      message: `${one.message} Accepted by ${by.name} until ${formatUtc(until)}: ${foreignText(reason)}`,
    })),
    ...(waiting.length > 0 && !isScan(run.kind) && { warnings: [notReleased(job, waiting)] }),
    ...(needsEffects(run) && { effects: [], ...(covered.length > 0 && { accepted: covered }) }),
    ...(isScan(run.kind) && { scanned: acceptedStack(identity, plan, accepted) }),
    names: stackNames(resolved, false, true),
    kind: 'stack',
    record,
  };
  return { result, secret: outputs.secret };
}

const notReleased = ({ run, line: { spec } }: Context, addresses: readonly string[]): Problem => ({
  code: 'DRIFT_CHANGED',
  message: `Line ${spec.id} keeps an accepted edit, so its changes are not applied: ${listAddresses(addresses)}.`,
  next: [
    {
      verb: 'reconcile',
      line: spec.id,
      scope: stepScope(run),
      to: `overwrite the edit and release line ${spec.id}`,
      note: 'Or set the edited values in the repository.',
    },
  ],
});
