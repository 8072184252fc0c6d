/** Inputs that a provider accepts but never returns are compared with the fingerprints of what was last sent. */

import { advised } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import { type Entry, entryOf, isIntent } from '../../../model/ledger/entry.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import type { ResourceChange, UnreadInput } from '../../../model/op/resource.ts';
import { compareFingerprints, fingerprint } from '../../../secrets/fingerprint.ts';
import { readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { listed } from '../../../text/quoted.ts';
import type { EvaluatedResource, InspectContext } from '../ownership/context.ts';
import type { OwnershipState } from '../ownership/ownership.ts';
import { recreateStep } from './recreate-advice.ts';

type Keyed = Pick<InspectContext['ports'], 'keys'>;

/** An entry without `sent` was adopted or written by an older version. It may still have the fingerprint of a secret. */
function compareInput(
  { keys }: Keyed,
  { path, after, hashAfter }: UnreadInput,
  entry: Entry | undefined,
): 'same' | 'different' | 'not-comparable' {
  if (after.state === 'kept') return 'same';
  if (hashAfter === undefined) return 'not-comparable';
  const then = entry?.sent?.[path] ?? (after.state === 'secret' ? entry?.secretFingerprints?.[after.ref] : undefined);
  if (then) return compareFingerprints(then, fingerprint(keys.fingerprint, hashAfter));
  return entry?.sent ? 'different' : 'not-comparable';
}

/** Turns a change into an update if it has an input that an update can send and that the resource may not have. */
export async function withUnreadInputs(
  job: InspectContext,
  change: ResourceChange,
  identity: Identity,
  known: OwnershipState,
): Promise<ResourceChange> {
  const inputs = change.unread?.filter(({ updatable }) => updatable) ?? [];
  if (change.kind === 'create' || inputs.length === 0) return change;
  const { owner } = known;
  const entry =
    owner.by === 'other'
      ? entryOf(await readLedgerLine(job.ports.table, owner.scope, owner.line), identity)
      : known.entry;
  // An interrupted update may or may not have arrived.
  const isInterrupted = owner.by !== 'other' && entry?.expectedFingerprint !== undefined && !isIntent(entry);
  const stale = inputs.filter((input) => {
    const found = compareInput(job.ports, input, entry);
    if (found === 'different' || (isInterrupted && input.hashAfter !== undefined)) return true;
    // Without a record, a literal of a managed resource is assumed to be in place, and anything else is sent once.
    return found === 'not-comparable' && owner.by !== 'other' && (input.after.state !== 'literal' || !entry);
  });
  if (stale.length === 0) return change;
  const fields = stale.map(({ updatable: _updatable, ...field }) => ({
    ...field,
    before: { state: 'sensitive' as const },
  }));
  return { ...change, kind: 'update', unrestorable: true, fields: [...change.fields, ...fields] };
}

/** The entry field that records the inputs. An input that only a create sends keeps its first fingerprint. */
export function sentInputs(
  { keys }: Keyed,
  { change, verdict, ownership: { entry } }: EvaluatedResource,
): Pick<Entry, 'sent'> {
  if (!change.unread) return {};
  const before = verdict.do === 'create' ? undefined : entry?.sent;
  const now = change.unread.flatMap((input) => {
    const { path, hashAfter, updatable } = input;
    const isSent = verdict.do === 'create' || (updatable && verdict.do === 'update');
    if (hashAfter === undefined || (!isSent && compareInput({ keys }, input, entry) === 'different')) return [];
    return [[path, fingerprint(keys.fingerprint, hashAfter)] as const];
  });
  return { sent: { ...before, ...Object.fromEntries(now) } };
}

/** Warns about inputs that changed after the only request that can send them. */
export function createOnlyWarnings(
  { ports, op, line, run }: InspectContext,
  resources: readonly EvaluatedResource[],
): Problem[] {
  return resources.flatMap(({ change: { unread, label }, live, verdict, ownership: { entry } }): Problem[] => {
    if (!unread || !live || entry?.id !== live.id || verdict.do === 'replace') return [];
    const changed = unread
      .filter((input) => !input.updatable && compareInput(ports, input, entry) === 'different')
      .map(({ path }) => path);
    const dropped = Object.keys(entry.sent ?? {}).filter((path) => !unread.some((input) => input.path === path));
    const { id, fieldParams = [] } = line.spec;
    const nameOf = (path: string): string =>
      fieldParams.find((field) => `${field.path}.`.startsWith(`${path}.`))?.param ?? path;
    const names = [...changed, ...dropped].map(nameOf);
    if (names.length === 0) return [];
    const message = `Line ${id} has changed ${listed(names, 'and')}, which only a create can set. ${label} keeps what it had.`;
    const advice =
      entry.createdBy === 'lockkeeper' && !op.retains?.(live)
        ? advised('Revert the change.', {
            ...recreateStep([id], run),
            to: 'apply it instead',
            note: 'That deletes the resource first.',
          })
        : advised('Revert the change, or use a new name.');
    const details = { line: id, paths: [...changed, ...dropped] };
    return [{ code: 'PARAM_IGNORED', message, ...advice, details }];
  });
}
