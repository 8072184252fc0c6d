/** Sends an update together with the fields that the line does not manage. */
import { hasCode } from '../../../errors/error.ts';
import { ProviderError } from '../../../http/provider-error.ts';
import { type Member, withMembers } from '../../../json/members.ts';
import { isWithin, valueAt } from '../../../json/pointer.ts';
import { sameJson } from '../../../plan/params/value-tree.ts';
import { askProfiles, explained, serverProfiles } from '../../servers/profiles.ts';
import { statusOf } from '../status-errors.ts';
import { completeBody, type Update } from './body.ts';
import { type Attempt, afterRefusal, reportable } from './refusal.ts';

export interface Target {
  /** A conditional write uses the ETag of the last `read`. */
  write(body: unknown): Promise<unknown>;
  read(): Promise<unknown>;
}

type Send = (fields: readonly Member[]) => Promise<unknown>;

/**
 * Sends the line's values with every unmanaged field that the write could erase. If the API refuses that, the write is repeated without
 * the fields that are read-only or empty. Leaving those out erases nothing, and the refused write has changed nothing.
 */
export async function sendKeepingUnmanaged(update: Update, target: Target): Promise<void> {
  const { own, carried } = completeBody(update);
  const send: Send = (fields) => writeInServerForm(update, target, withMembers(own, fields));
  try {
    await overruleAliases(update, target, send, await sendUntilAccepted(send, { carried, dropped: [] }));
  } catch (thrown) {
    const known = explained(thrown, { kind: 'update', path: update.endpoint.path });
    // After a lost response, the repeated request has an outdated version number among its fields.
    const isOutdated =
      known === thrown ? statusOf(thrown) === 409 && carried.length > 0 : hasCode(known, 'PROVIDER_CONFLICT');
    if (isOutdated && hasArrived(update, await target.read())) return;
    throw known === thrown ? reportable(thrown, carried, update.section) : known;
  }
}

async function writeInServerForm({ live, declared }: Update, target: Target, object: unknown): Promise<unknown> {
  const body = askProfiles((profile) => profile.writeForm?.(object, live, declared)) ?? object;
  try {
    return await target.write(body);
  } catch (thrown) {
    const again = thrown instanceof ProviderError && askProfiles((profile) => profile.retryForm?.(thrown, body, live));
    if (!again) throw thrown;
    return target.write(again);
  }
}

const changedFields = ({ managed, own, live }: Update): string[] =>
  managed.filter((field) => !sameJson(valueAt(own, field) ?? null, valueAt(live, field) ?? null));

const hasArrived = (update: Update, live: unknown): boolean =>
  changedFields(update).length > 0 && changedFields({ ...update, live }).length === 0;

/** Returns the unmanaged fields of the accepted write. */
async function sendUntilAccepted(send: Send, attempt: Attempt): Promise<readonly Member[]> {
  try {
    await send(attempt.carried);
    return attempt.carried;
  } catch (thrown) {
    const next = afterRefusal(thrown, attempt);
    if (next === undefined) throw thrown;
    return sendUntilAccepted(send, next);
  }
}

/** Only a profile names such pairs, because a wrong guess could erase a field. */
const secondNames = serverProfiles.flatMap((profile) => Object.entries(profile.secondNames ?? {}));

/** If the API preferred the old value under its second name, writes again without that name. */
async function overruleAliases(update: Update, target: Target, send: Send, sent: readonly Member[]): Promise<void> {
  const changed = secondNames.filter(([name]) => changedFields(update).some((field) => isWithin(field, name)));
  const mirrors = ({ pointer, value }: Member, object: unknown): boolean =>
    changed.some(([name, second]) => pointer === `/${second}` && sameJson(valueAt(object, name), value));
  const aliases = sent.filter((member) => mirrors(member, update.live));
  if (aliases.length === 0) return;
  const now = await target.read();
  if (aliases.some((member) => mirrors(member, now))) await send(sent.filter((member) => !aliases.includes(member)));
}
