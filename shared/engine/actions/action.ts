import { failedRequest } from '../../errors/details.ts';
import { hasCode, LockkeeperError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { sha256 } from '../../json/sha256.ts';
import { areEffectsApproved } from '../../model/approval/effect.ts';
import { type ActionEntry, type ActionRecord, undoRequestsOf } from '../../model/ledger/action-entry.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import { FailedCheck } from '../../model/op/failed-check.ts';
import type { ActionOp, StoredRequest } from '../../model/op/kinds.ts';
import { declaredOutputs } from '../../model/op/op.ts';
import type { Outputs, ResourceChange } from '../../model/op/resource.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import { compareFingerprints, type Fingerprint, fingerprint } from '../../secrets/fingerprint.ts';
import { saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { listed } from '../../text/quoted.ts';
import { isoNow } from '../../time/timestamps.ts';
import { findOneTimeEntry, oneTimeFields, recordOneTimeEntry } from '../apply/one-time-entry.ts';
import { isUnselectedLine, unselectedResult } from '../inspect/dashboard-selection.ts';
import { effectOf, givenOutputs } from '../inspect/effects.ts';
import { hideSecrets, secretInKey, shownChanges } from '../inspect/inspect.ts';
import { type ApplyContext, emptyReading, type InspectContext } from '../inspect/ownership/context.ts';
import { afterEdit, afterRequest, droppedNote, type OwedUndos, withoutUndo } from './owed-undos.ts';

/** The state of a one-time action, taken from the ledger without calling the provider. */
export interface ActionEvaluation {
  readonly change: ResourceChange;
  readonly identity: Identity;
  readonly entry: ActionEntry | undefined;
  readonly from?: LedgerLine;
  readonly trigger: Fingerprint;
  /** The undo request. Undefined if the line has no `undo`, or an output that it needs is not recorded. */
  readonly undo: StoredRequest | undefined;
  /** The outputs recorded for the current trigger. */
  readonly outputs: Outputs;
  readonly is: 'sent' | 'due';
}

/**
 * Checks whether the action has run in this scope with its current trigger. A fingerprint made with another key counts as unchanged, so that
 * key rotation does not resend every action.
 */
export async function evaluateAction(job: InspectContext, action: ActionOp): Promise<ActionEvaluation> {
  const { ports, op, call, params } = job;
  const [bare] = op.diff(params, emptyReading(op), call.context) as [ResourceChange];
  const operation = action.operation?.(params, call.provider);
  const change = hideSecrets(job, operation ? { ...bare, hash: sha256(`${bare.hash} ${operation}`) } : bare);
  const identity: Identity = { adapter: op.adapter, account: call.identity, key: change.key };
  const found = await findOneTimeEntry('action', job, identity);
  const trigger = fingerprint(ports.keys.fingerprint, change.hash as string);
  const isRepeated = job.line.spec.verifies === true && found.entry?.record.run !== job.run.id;
  const sent =
    !isRepeated &&
    found.entry?.fingerprint !== undefined &&
    compareFingerprints(found.entry.fingerprint, trigger) !== 'different';
  const outputs = (sent && found.entry?.record.outputs) || {};
  const undo = action.undo(params, outputs);
  return { change, identity, ...found, trigger, outputs, undo, is: sent ? 'sent' : 'due' };
}

const missingOutputs = ({ op, line }: InspectContext, outputs: Outputs): string[] =>
  Object.keys(declaredOutputs(op, line.spec.params)).filter((name) => !Object.hasOwn(outputs, name));

const withoutSecrets = ({ ports }: InspectContext, outputs: Outputs): Outputs =>
  Object.fromEntries(Object.entries(outputs).filter(([, value]) => !ports.redactor.contains(String(value))));

/** The outputs of a sent action. An output that was not recorded will never arrive, so lines that need it fail at once. */
export function actionOutputs(
  job: InspectContext,
  recorded: Outputs,
): Pick<LineResult, 'outputs' | 'externalFailed' | 'warnings'> {
  const outputs = withoutSecrets(job, recorded);
  const missing = missingOutputs(job, outputs);
  if (missing.length === 0) return { outputs };
  const message = `Line \`${job.line.spec.id}\` has no recorded value for ${listed(missing)}: the output was added after the request was sent, contained a secret, or the response had an \`ok_status\`. Change \`trigger\` to send the request again.`;
  const problem = { code: 'OUTPUT_UNAVAILABLE', message } as const;
  return { outputs, externalFailed: problem, warnings: [problem] };
}

/**
 * Sends a one-time action and then records it. After a crash between the two steps, the action is resent with the same idempotency key.
 * Actions are never rolled back.
 */
export async function applyAction(job: ApplyContext, action: ActionOp): Promise<LineResult | 'moved'> {
  const evaluation = await evaluateAction(job, action);
  const { key, label } = evaluation.change;
  const problem = secretInKey(job.ports, [evaluation.change]);
  const { approved } = job.line.spec;
  if (evaluation.is === 'sent') {
    const owed = await refreshEntry(job, evaluation);
    return {
      ...droppedNote(owed),
      status: 'unchanged',
      changes: [{ key, label, kind: 'unchanged', fields: [] }],
      ...actionOutputs(job, evaluation.outputs),
    };
  }
  if (isUnselectedLine(job.run, job.line)) return unselectedResult;
  const isApproved = () =>
    !approved || areEffectsApproved([effectOf(job, evaluation.change, 'run')], approved, givenOutputs(job));
  if (approved && (problem || !isApproved())) return 'moved';
  if (problem) return { status: 'blocked', changes: [], outputs: {}, problem };
  refuseSecretUndo(job, evaluation.undo);
  const attempt = await recordAttempt(job, action, evaluation);
  const returned = await send(attempt, action);
  const outputs = withoutSecrets(job, returned);
  // A response with an `ok_status` has no outputs, and made nothing new.
  const undo = action.undo(job.params, outputs) ?? (Object.keys(returned).length > 0 ? 'unbuilt' : undefined);
  const owed = owedAfterRequest(job, evaluation, undo);
  // No deadline check: a request that the provider accepted must always be recorded.
  await save(attempt.job, { ...attempt.evaluation, outputs }, { at: isoNow(job.ports.clock), run: job.run.id }, owed);
  return {
    status: 'applied',
    changes: shownChanges([evaluation]),
    ...actionOutputs(job, outputs),
    ...droppedNote(owed),
  };
}

function owedAfterRequest(
  job: ApplyContext,
  evaluation: ActionEvaluation,
  undo: StoredRequest | 'unbuilt' | undefined,
): OwedUndos {
  const before = evaluation.entry?.record ?? {};
  if (!hasUndo(job)) return withoutUndo(before);
  if (undo !== 'unbuilt') refuseSecretUndo(job, undo);
  return afterRequest(before, fingerprint(job.ports.keys.fingerprint, idempotencyKey(job, evaluation)), undo);
}

const hasUndo = ({ params }: ApplyContext): boolean => params['undo'] !== undefined;

/** A request that is about to be sent. `evaluation.entry` is still the entry from before it. */
interface Attempt {
  readonly job: ApplyContext;
  readonly evaluation: ActionEvaluation;
  /** The line's entries if the provider refuses the request. Absent if nothing was recorded. */
  readonly ifRefused?: readonly Entry[];
}

/**
 * Records that the request may have run, in case its outcome is never recorded. It may replace the effect of the line's
 * previous request, even with another method or path. So all stored triggers are dropped, and a revert sends the previous
 * request again. Also stores the undo request, or that it cannot be built yet. Neither changes the idempotency key.
 */
async function recordAttempt(job: ApplyContext, action: ActionOp, evaluation: ActionEvaluation): Promise<Attempt> {
  const { from: _moved, ...inThisLine } = evaluation;
  const own = evaluation.entry;
  const before = own && !job.ledger.entries.includes(own) ? [...job.ledger.entries, own] : job.ledger.entries;
  if (!hasUndo(job) && !before.some((entry) => entry.kind === 'action' && entry.fingerprint))
    return { job, evaluation };
  const owed = owedAfterRequest(job, evaluation, action.undo(job.params, {}) ?? 'unbuilt');
  const untriggered = { ...job, ledger: { ...job.ledger, entries: job.ledger.entries.map(withoutTrigger) } };
  job.guard.beforeWrite(job.ports.timing.storeTimeout * 2);
  const ledger = await save(untriggered, unfinished(evaluation), own?.record ?? { run: job.run.id }, owed);
  return { job: { ...job, ledger }, evaluation: inThisLine, ifRefused: before };
}

function withoutTrigger(entry: Entry): Entry {
  const { fingerprint: _trigger, ...rest } = entry;
  return entry.kind === 'action' ? rest : entry;
}

const unfinished = (evaluation: ActionEvaluation): Parameters<typeof save>[1] => ({
  ...evaluation,
  trigger: undefined,
  outputs: {},
});

async function send({ job, evaluation, ifRefused }: Attempt, action: ActionOp): Promise<Outputs> {
  try {
    return (await action.send(job.params, job.call, idempotencyKey(job, evaluation))) ?? {};
  } catch (thrown) {
    if (thrown instanceof FailedCheck) {
      const undo = action.undo(job.params, withoutSecrets(job, thrown.outputs)) ?? 'unbuilt';
      const ran = { ...evaluation.entry?.record, run: job.run.id };
      await save(job, unfinished(evaluation), ran, owedAfterRequest(job, evaluation, undo));
    } else if (ifRefused && !mayHaveRun(thrown))
      await saveLedgerLine(job.ports, job.scope, job.lease, job.run.id, job.ledger, { entries: ifRefused });
    throw thrown;
  }
}

function mayHaveRun(thrown: unknown): boolean {
  const { status = 0 } = failedRequest(thrown);
  const unknownOutcomes = ['PROVIDER_TRANSIENT', 'PROVIDER_AGAIN', 'PROVIDER_RESPONSE'] as const;
  return (status < 400 || status >= 500) && unknownOutcomes.some((code) => hasCode(thrown, code));
}

/**
 * The key is stable across retries. It includes the previous send time and the ledger line's creation id, so a trigger that returns to an old
 * value, or an apply after a destroy, gets a new key. 40 hex digits fit the length limits of provider APIs.
 */
function idempotencyKey({ scope, line, ledger }: ApplyContext, { entry, identity, change }: ActionEvaluation): string {
  const parts = [scope, line.spec.id, identity.key, change.hash, entry?.record.at ?? '', ledger.born ?? ''];
  return `lockkeeper-${sha256(JSON.stringify(parts)).slice(0, 40)}`;
}

/** Idempotency key for one of an action's undo requests. Stable until the entry is removed. An only request keeps the key that 0.2.0 gave it. */
export function undoIdempotencyKey(scope: string, { key, record }: ActionEntry, request: StoredRequest): string {
  const parts = ['undo', scope, key, record.at ?? '', ...(record.earlier ? [request] : [])];
  return `lockkeeper-${sha256(JSON.stringify(parts)).slice(0, 40)}`;
}

/** Rewrites the entry of an already sent action only if its undo requests, owning line or fingerprint key changed. */
async function refreshEntry(job: ApplyContext, evaluation: ActionEvaluation): Promise<OwedUndos> {
  const { entry, from, trigger, undo } = evaluation;
  const ran = entry?.record as ActionRecord;
  const owed = hasUndo(job) ? afterEdit(ran, undo) : withoutUndo(ran);
  const same =
    entry?.fingerprint &&
    compareFingerprints(entry.fingerprint, trigger) === 'same' &&
    JSON.stringify(undoRequestsOf(ran)) === JSON.stringify(undoRequestsOf(owed.undos));
  if (same && !entry.orphan && !from && !ran.removal) return owed;
  refuseSecretUndo(job, undo);
  job.guard.beforeWrite(job.ports.timing.storeTimeout * 2);
  await save(job, evaluation, ran, owed);
  return owed;
}

async function save(
  job: ApplyContext,
  evaluation: Omit<ActionEvaluation, 'trigger'> & { readonly trigger: Fingerprint | undefined },
  ran: Pick<ActionRecord, 'at' | 'run'>,
  { undos }: OwedUndos,
): Promise<LedgerLine> {
  const { identity, change, trigger, outputs, entry, from } = evaluation;
  const action = {
    ...definedFields({ at: ran.at }),
    run: ran.run,
    ...undos,
    ...(Object.keys(outputs).length > 0 && { outputs }),
  };
  const { label } = change;
  const fields = oneTimeFields(job, { identity, label, fingerprint: trigger, before: entry });
  const updated: ActionEntry = { ...fields, kind: 'action', record: action };
  return recordOneTimeEntry(job, updated, from);
}

/** The undo request is stored unencrypted, so it must not contain a known secret, even if the op allowed it. */
function refuseSecretUndo({ ports }: ApplyContext, undo: StoredRequest | undefined): void {
  if (!undo || !ports.redactor.contains(JSON.stringify(undo))) return;
  throw new LockkeeperError({
    code: 'PARAM_INVALID',
    message:
      'The `undo` request of a one-time action contains a secret. Remove the secret: this request is stored unencrypted.',
  });
}
