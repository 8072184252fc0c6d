import { commandOf } from '../../advice/command.ts';
import { type Step as AdviceStep, advised } from '../../errors/advice.ts';
import { LockkeeperError, type Problem } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import type { ManualEntry } from '../../model/ledger/manual-entry.ts';
import type { ManualOp, Step } from '../../model/op/kinds.ts';
import type { ResourceChange } from '../../model/op/resource.ts';
import { stepScope } from '../../model/run/advice/run-steps.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { ManualTodo } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { compareFingerprints, type Fingerprint, fingerprint } from '../../secrets/fingerprint.ts';
import { isUnused, type Override, readOverride } from '../../store/overrides/override.ts';
import { findOneTimeEntry } from '../apply/one-time-entry.ts';
import { emptyReading, type InspectContext } from '../inspect/ownership/context.ts';

export interface StepEvaluation {
  readonly step: Step;
  readonly change: ResourceChange;
  readonly identity: Identity;
  readonly entry: ManualEntry | undefined;
  /** The removed line that holds the entry, if this line was renamed. */
  readonly from?: LedgerLine;
  /** Fingerprint of the current title and instructions. */
  readonly shown: Fingerprint;
  readonly observable: boolean;
  /** The line's unused confirmation, which may be for different instructions. */
  readonly confirmation?: Override;
  readonly is: 'recorded' | 'confirmed' | 'verified' | 'todo';
  readonly drift?: DriftItem;
}

/** Includes the action, so doing and undoing a step need separate confirmations even with identical text. */
export const fingerprintOfStep = (
  ports: Pick<WorkerPorts, 'keys'>,
  action: 'do' | 'undo',
  title: string,
  text: string,
): Fingerprint => fingerprint(ports.keys.fingerprint, sha256(JSON.stringify([action, title, text])));

/**
 * Decides whether a manual step is done. A user's confirmation is final, even if the provider disagrees. A step verified only at the provider
 * is checked on every run. Changing the instructions resets the step.
 */
export async function evaluateStep(job: InspectContext, manual: ManualOp): Promise<StepEvaluation> {
  const { ports, op, call, params, scope, line } = job;
  const step = manual.step(params);
  refuseSecrets(ports, step);
  const [change] = op.diff(params, emptyReading(op), call.context) as [ResourceChange];
  const identity: Identity = { adapter: op.adapter, account: call.identity, key: change.key };
  const found = await findOneTimeEntry('manual', job, identity);
  const shown = fingerprintOfStep(ports, 'do', step.title, step.instructions);
  const confirmation = await readConfirmation(ports, scope, job.run.id, line.spec.id);
  const observable = manual.seen !== undefined;
  const known = { step, change, identity, ...found, shown, observable, ...(confirmation && { confirmation }) };
  const recorded = isRecorded(ports, found.entry, shown, confirmation) ? found.entry : undefined;
  if (recorded?.record.how === 'confirmed') return { ...known, is: 'recorded' };
  if (confirmsText(confirmation, shown)) return { ...known, is: 'confirmed' };
  const isDone = await manual.seen?.(params, call);
  const todo = { ...known, observable: isDone !== undefined };
  // A verified step stays done if its check has been removed.
  if (isDone || (isDone === undefined && recorded)) return { ...todo, is: recorded ? 'recorded' : 'verified' };
  return { ...todo, is: 'todo', ...(recorded ? { drift: undoneStepDrift(job, change) } : {}) };
}

/** Whether these exact instructions were completed and not undone. An abandoned removal can leave an undo confirmation behind. */
function isRecorded(
  ports: Pick<WorkerPorts, 'keys'>,
  entry: ManualEntry | undefined,
  shown: Fingerprint,
  confirmation: Override | undefined,
): boolean {
  if (!entry?.fingerprint || compareFingerprints(entry.fingerprint, shown) === 'different') return false;
  const { title, undo } = entry.record;
  return undo === undefined || !confirmsText(confirmation, fingerprintOfStep(ports, 'undo', title, undo));
}

/** Reads a line's confirmation, unless another run has consumed it. */
export async function readConfirmation(
  { table }: Pick<WorkerPorts, 'table'>,
  scope: string,
  run: string,
  line: string,
): Promise<Override | undefined> {
  const confirmation = await readOverride(table, scope, 'confirm', line);
  return confirmation && isUnused(confirmation, run) ? confirmation : undefined;
}

export const confirmsText = (confirmation: Override | undefined, shown: Fingerprint): boolean =>
  confirmation?.shown !== undefined && compareFingerprints(confirmation.shown, shown) === 'same';

/** Instructions are visible to everyone who can read the pull request, so they must not contain secrets. */
function refuseSecrets({ redactor }: Pick<WorkerPorts, 'redactor'>, { title, instructions, undo = '' }: Step): void {
  if (![title, instructions, undo].some((text) => redactor.contains(text))) return;
  throw new LockkeeperError({
    code: 'PARAM_INVALID',
    message:
      'The title, instructions or `undo` of a manual step contain a secret. Remove the secret: this text is shown to users.',
  });
}

function undoneStepDrift({ op, line }: InspectContext, { key, label }: ResourceChange): DriftItem {
  const message = `${label} no longer passes its check and must be done again.`;
  return { kind: 'missing', adapter: op.adapter, op: op.name, line: line.spec.id, resource: { key, label }, message };
}

/** Line result fields for a pending manual step. */
export function todoOf(
  { run, line }: Pick<InspectContext, 'run' | 'line'>,
  { step, shown, observable, drift }: StepEvaluation,
): Required<Pick<LineResult, 'manual'>> & Pick<LineResult, 'drift'> {
  const { title, instructions } = step;
  const confirm = commandOf(confirmStep(line.spec.id, run));
  const manual = { title, action: 'do' as const, instructions, observable, confirm, shown };
  return { manual, ...(drift ? { drift: [drift] } : {}) };
}

export const confirmStep = (line: string, run: Run): AdviceStep => ({ verb: 'confirm', line, scope: stepScope(run) });

/** The problem reported while a line or its removal waits for a manual step. */
export const pendingStep = (line: string, run: Run, { title, action }: ManualTodo): Problem => ({
  code: 'MANUAL_STEP_PENDING',
  message:
    action === 'undo'
      ? `The manual step "${title}" must be undone before line ${line} can be removed.`
      : `Line ${line} is waiting for the manual step "${title}".`,
  ...advised({ ...confirmStep(line, run), first: 'follow the instructions', note: 'The run continues automatically.' }),
});

/** A user may follow other instructions, or the undo, without confirming them. An apply of the confirmed step must then warn. */
export function withOtherShown(entry: ManualEntry): ManualEntry {
  const { record } = entry;
  const isMarked = record.otherShown !== undefined && record.otherShown.warnedIn === undefined;
  return record.how !== 'confirmed' || isMarked ? entry : { ...entry, record: { ...record, otherShown: {} } };
}
