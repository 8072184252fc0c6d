import { createHash } from 'node:crypto';
import { amongApproved } from '../approvals/effect.ts';
import { LockkeeperError } from '../errors/error.ts';
import { recordDeed } from '../ledger/deed.ts';
import type { Entry, LedgerLine } from '../ledger/entry.ts';
import type { Identity } from '../ledger/identity.ts';
import type { LineResult } from '../run/items.ts';
import { compare, type Fingerprint, fingerprint } from '../secrets/fingerprint.ts';
import type { Applying } from './applying.ts';
import { deedEntry } from './deed-entry.ts';
import { effectOf, givenOutputs } from './effects.ts';
import { hideSecrets, secretInKey, shownChanges } from './inspect.ts';
import type { Inspecting } from './inspecting.ts';
import type { ActionOp, ResourceChange, StoredRequest } from './op.ts';
import { findDeed } from './step.ts';

/** The state of a one-time action, taken from the ledger without calling the provider. */
export interface JudgedAction {
  readonly change: ResourceChange;
  readonly identity: Identity;
  readonly entry: Entry | undefined;
  readonly from?: LedgerLine;
  /** Fingerprint of the current trigger. */
  readonly trigger: Fingerprint;
  readonly undo: StoredRequest | undefined;
  readonly is: 'sent' | 'due';
}

/**
 * Checks whether the action has run in this scope with its current trigger. A fingerprint made with another key counts as unchanged, so that
 * key rotation does not resend every action.
 */
export async function judgeAction(job: Inspecting, action: ActionOp): Promise<JudgedAction> {
  const { world, op, call, params } = job;
  const [bare] = op.diff(params, { resources: [], outputs: {}, live: op.nothingLive }, call.context) as [ResourceChange];
  const change = hideSecrets(world, bare);
  const identity: Identity = { adapter: op.adapter, account: call.identity, key: change.key };
  const found = await findDeed(job, identity);
  const trigger = fingerprint(world.keys.fingerprint, change.hash as string);
  const sent = found.entry?.fingerprint !== undefined && compare(found.entry.fingerprint, trigger) !== 'different';
  return { change, identity, ...found, trigger, undo: action.undo(params), is: sent ? 'sent' : 'due' };
}

/**
 * Sends a one-time action and then records it, with no intent beforehand. After a crash between the two steps, the action is resent with the
 * same idempotency key. Actions are never rolled back.
 */
export async function applyAction(job: Applying, action: ActionOp): Promise<LineResult | 'moved'> {
  const judged = await judgeAction(job, action);
  const { key, label } = judged.change;
  const problem = secretInKey(job.world, [judged.change]);
  const { approved } = job.line.spec;
  if (judged.is === 'sent') {
    await renew(job, judged);
    return { status: 'unchanged', changes: [{ key, label, kind: 'unchanged', fields: [] }], outputs: {} };
  }
  if (approved && (problem || !amongApproved([effectOf(job, judged.change, 'run')], approved, givenOutputs(job)))) return 'moved';
  if (problem) return { status: 'blocked', changes: [], outputs: {}, problem };
  refuseSecretUndo(job, judged.undo);
  await action.send(job.params, job.call, sendingKey(job, judged));
  await record(job, judged);
  return { status: 'applied', changes: shownChanges([judged]), outputs: {} };
}

/**
 * The key is stable across retries. It includes the previous send time and the ledger line's creation id, so a trigger that returns to an old
 * value, or an apply after a destroy, gets a new key. 40 hex digits fit the length limits of provider APIs.
 */
function sendingKey({ scope, line, ledger }: Applying, { entry, identity, change }: JudgedAction): string {
  const parts = [scope, line.spec.id, identity.key, change.hash, entry?.action?.at ?? '', ledger.born ?? ''];
  return `lockkeeper-${sha256(JSON.stringify(parts)).slice(0, 40)}`;
}

/** Idempotency key for an action's undo request. Stable until the entry is removed. */
export const undoKey = (scope: string, entry: Entry): string =>
  `lockkeeper-${sha256(JSON.stringify(['undo', scope, entry.key, entry.action?.at ?? ''])).slice(0, 40)}`;

const sha256 = (text: string): string => createHash('sha256').update(text, 'utf8').digest('hex');

/** Skips the deadline check: a request that the provider accepted must always be recorded. */
async function record(job: Applying, judged: JudgedAction): Promise<void> {
  await save(job, judged, { at: new Date(job.world.clock.now()).toISOString(), run: job.run.id });
}

/** Rewrites the entry of an already sent action only if its undo request, owning line or fingerprint key changed. */
async function renew(job: Applying, judged: JudgedAction): Promise<void> {
  const { entry, from, trigger, undo } = judged;
  const ran = entry?.action as NonNullable<Entry['action']>;
  const same = entry?.fingerprint && compare(entry.fingerprint, trigger) === 'same' && JSON.stringify(ran.undo) === JSON.stringify(undo);
  if (same && !entry.orphan && !from) return;
  refuseSecretUndo(job, undo);
  job.guard.beforeWrite(job.world.timing.storeTimeout * 2);
  await save(job, judged, ran);
}

async function save(job: Applying, judged: JudgedAction, ran: Pick<NonNullable<Entry['action']>, 'at' | 'run'>): Promise<void> {
  const { world, scope, tenure, run } = job;
  const { identity, change, trigger, undo, entry, from } = judged;
  const action = { at: ran.at, run: ran.run, ...(undo ? { undo } : {}) };
  const deed = deedEntry(job, { identity, label: change.label, fingerprint: trigger, before: entry, action });
  await recordDeed({ writer: world, scope, tenure, run: run.id }, job.ledger, deed, from);
}

/** The undo request is stored unencrypted, so it must not contain a known secret, even if the op allowed it. */
function refuseSecretUndo({ world }: Applying, undo: StoredRequest | undefined): void {
  if (!undo || !world.redactor.contains(JSON.stringify(undo))) return;
  throw new LockkeeperError({
    code: 'PARAM_INVALID',
    message: 'The `undo` request of a one-time action contains a secret. Remove the secret: this request is stored unencrypted.',
  });
}
