/** Sends an update together with the fields that the line does not manage. */
import { advised } from '../../../errors/advice.ts';
import { LockkeeperError } from '../../../errors/error.ts';
import { sameJson } from '../../params/value-tree.ts';
import { isWithin, valueAt } from '../pointer.ts';
import { statusOf } from '../status-errors.ts';
import { completeBody, type Update } from './body.ts';
import { inWriteForm, isVersionRefusal, withRequiredVersion } from './known-objects.ts';
import { type Member, withMembers } from './members.ts';
import { type Attempt, afterRefusal, reportable } from './refusal.ts';

export interface Target {
  /** A conditional write uses the ETag of the last `read`. */
  write(body: unknown): Promise<unknown>;
  read(): Promise<unknown>;
}

type Send = (fields: readonly Member[]) => Promise<unknown>;

/** Sends the whole body first. A refusal changes nothing, and is followed only by a body that lacks nothing but read-only or unset fields. */
export async function sendKeepingUnmanaged(update: Update, target: Target): Promise<void> {
  const { own, carried } = completeBody(update);
  const send: Send = (fields) => {
    const body = inWriteForm(withMembers(own, fields), update.live, update.declared);
    return target.write(body).catch((thrown: unknown) => target.write(withRequiredVersion(thrown, body, update.live)));
  };
  try {
    await overruleAliases(update, target, send, await sendUntilAccepted(send, { carried, dropped: [] }));
  } catch (thrown) {
    // After a lost response, the repeated request has an outdated version number among its fields.
    const isOutdated = isVersionRefusal(thrown) || (statusOf(thrown) === 409 && carried.length > 0);
    if (isOutdated && hasArrived(update, await target.read())) return;
    throw isVersionRefusal(thrown) ? versionConflict(update) : reportable(thrown, carried, update.section);
  }
}

const versionConflict = ({ endpoint: { path } }: Update): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_CONFLICT',
    message: `Vault refused the write to ${path}, because it did not name the secret’s current version.`,
    ...advised('Another client may have written the secret meanwhile.', {
      verb: 'retry',
      note: 'If this repeats, set `item_path: /data`, and give the update no `cas` of its own.',
    }),
    details: { path },
  });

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

/** Vault returns these settings of a role twice, and prefers the name that starts with `token_`. A guess at other pairs could erase a field. */
const twiceNamed = ['policies', 'ttl', 'max_ttl', 'explicit_max_ttl', 'period', 'num_uses', 'bound_cidrs'];

/** If the API preferred the old value under its second name, writes again without that name. */
async function overruleAliases(update: Update, target: Target, send: Send, sent: readonly Member[]): Promise<void> {
  const changed = twiceNamed.filter((name) => changedFields(update).some((field) => isWithin(field, name)));
  const mirrors = ({ pointer, value }: Member, object: unknown): boolean =>
    changed.some((name) => pointer === `/token_${name}` && sameJson(valueAt(object, name), value));
  const aliases = sent.filter((member) => mirrors(member, update.live));
  if (aliases.length === 0) return;
  const now = await target.read();
  if (aliases.some((member) => mirrors(member, now))) await send(sent.filter((member) => !aliases.includes(member)));
}
