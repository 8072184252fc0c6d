/** Completes the body of an update with the live fields that the API could otherwise erase. Sends nothing. */
import { advised } from '../../../errors/advice.ts';
import { adviceOf, LockkeeperError, type Problem } from '../../../errors/error.ts';
import { isPlainMap } from '../../../json/json-value.ts';
import {
  descendantsOf,
  isEmpty,
  type Member,
  missingFrom,
  withMembers,
  withWholeLists,
} from '../../../json/members.ts';
import { isWithin, overlaps, parsePointer, valueAt, withoutFields } from '../../../json/pointer.ts';
import { sameJson } from '../../../plan/params/value-tree.ts';
import { listed } from '../../../text/quoted.ts';
import { serverProfiles } from '../../servers/profiles.ts';
import type { Endpoint } from '../write.ts';
import { echoedMasks } from './masks.ts';
import { isGenerated } from './refusal.ts';
import type { Section, UnmanagedSettings } from './settings.ts';

export interface Update {
  readonly endpoint: Endpoint;
  readonly encoding: 'json' | 'form' | undefined;
  readonly section: Section;
  readonly settings: UnmanagedSettings;
  readonly live: unknown;
  /** What the line asks to send, in the shape of `live`. */
  readonly own: unknown;
  /** Fields that `own` sets whole, or removes by leaving them out. */
  readonly managed: readonly string[];
  /** The values in `own` that were not copied from `live`. */
  readonly declared: unknown;
}

export interface UpdateBody {
  readonly own: unknown;
  /** Unmanaged fields to send back. */
  readonly carried: readonly Member[];
}

/** @throws LockkeeperError PARAM_INVALID if a masked value can be neither sent nor left out, or if no body can keep a field. */
export function completeBody(update: Update): UpdateBody {
  for (const profile of serverProfiles) profile.beforeWrite?.(update);
  const {
    live,
    managed,
    encoding,
    settings: { omit = [] },
  } = update;
  const omitted =
    typeof omit === 'string' ? [] : omit.filter((name) => !managed.some((field) => isWithin(field, name)));
  const own = withoutFields(encoding === 'form' ? update.own : withWholeLists(update.own, live, managed), omitted);
  // mutation-point: unmanaged.at-risk
  const atRisk = (from: unknown): Member[] =>
    omit === 'all'
      ? []
      : missingFrom(own, withoutFields(from, omitted), managed).filter((member) => mayErase(update, member));
  const masked = masksToOmit(update, withMembers(own, atRisk(live)));
  return {
    own: withMembers(withoutFields(own, masked), removals(update)),
    carried: atRisk(withoutFields(live, masked)),
  };
}

/** A managed map is replaced whole, but a merge patch removes only the members that it sets to null. */
function removals({ endpoint, own, live, managed }: Update): Member[] {
  if (!endpoint.contentType?.includes('merge-patch')) return [];
  const maps = managed.filter((field) => isPlainMap(valueAt(own, field)));
  return missingFrom(own, live, [])
    .filter(({ pointer }) => maps.some((field) => isWithin(pointer, field)))
    .map((member) => ({ ...member, value: null }));
}

/** A PUT or POST may replace the object. Many APIs merge only the top level of a PATCH, and replace the maps in it. */
function mayErase(
  { endpoint: { method, contentType }, encoding, own, settings, live }: Update,
  { pointer, value }: Member,
): boolean {
  const erasesOnPatch = settings.omit === 'none' || serverProfiles.some((profile) => profile.erasesOnPatch?.(live));
  if (erasesOnPatch && value !== null) return true;
  if (serverProfiles.some((profile) => profile.mayInherit?.(live, pointer))) return false;
  if (encoding === 'form') return method === 'PUT' && value !== null;
  if (contentType?.includes('merge-patch')) return false;
  if (method !== 'PATCH') return true;
  return value !== null && Object.hasOwn(own as object, parsePointer(pointer)[0] ?? '');
}

/** By default a mask is left out only where that cannot erase the real value. */
function masksToOmit(update: Update, body: unknown): string[] {
  const { live, own, declared, settings, section, endpoint } = update;
  const { masked, omit } = settings;
  // Even with `masked: send`, a rounded number is not sent, because it would overwrite the exact one.
  const isUnsendable = ({ value }: Member): boolean => masked !== 'send' || typeof value === 'number';
  // mutation-point: unmanaged.masks
  const masks = echoedMasks(body, live, declared).filter(isUnsendable);
  const isKept = (mask: Member): boolean =>
    omit === 'all' || isGenerated(mask) || !mayErase({ ...update, own: withoutFields(own, [mask.pointer]) }, mask);
  const isReplaced = (mask: Member): boolean =>
    mask.inList || (section === 'parent' && valueAt(own, mask.pointer) !== undefined) || !isKept(mask);
  const isItem = ({ inList, name }: Member): boolean => inList && /^\d+$/.test(name);
  // `masked: omit` says that the API keeps an omitted secret. It may still erase an omitted number.
  const isAtRisk = (mask: Member): boolean =>
    masked === 'omit' && typeof mask.value !== 'number' ? isItem(mask) : isReplaced(mask);
  const refused = masked === 'refuse' ? masks : masks.filter(isAtRisk);
  if (refused.length === 0) return masks.map(({ pointer }) => pointer);
  throw new LockkeeperError({
    code: 'PARAM_INVALID',
    message: `Lockkeeper will not update ${endpoint.path}: that could erase ${listed(
      refused.map(({ pointer }) => pointer),
      'and',
    )}, whose real value cannot be read.`,
    hint: maskHint(update, refused),
  });
}

function maskHint({ section, settings }: Update, refused: readonly Member[]): string {
  if (refused.some(({ value }) => typeof value === 'number'))
    return `A number with so many digits cannot be read exactly. Store it as a string, or make the change at the provider. If it is not in a list, and the API keeps a field that is left out, name it in \`${section}.omit\`.`;
  return settings.masked === undefined
    ? `Set \`${section}.masked\` to \`omit\` if the API keeps a value that is left out, or to \`send\` if it recognizes its own mask or the text is the real value, and apply. Otherwise, or with a built-in recipe, make the change at the provider. 0.2.0 sent such an update unchecked, and some APIs then lost the value.`
    : 'Give the line that value as a secret, or make the change at the provider.';
}

const isCleared = (before: unknown, after: unknown): boolean =>
  (!isEmpty(before) && isEmpty(after)) || (before === true && after === false);

/** Whether a field such as `closed_at` dates a state that the line itself has just ended. */
function datesEndedState(pointer: string, managed: readonly string[], before: unknown, after: unknown): boolean {
  const state = /^\/([a-z]+ed)_?(?:at|on)$/i.exec(pointer)?.[1];
  const isIn = (object: unknown): boolean =>
    state !== undefined && managed.some((field) => valueAt(object, field) === (isWithin(field, state) ? true : state));
  return isIn(before) && !isIn(after);
}

/** Warns of unmanaged fields that an update emptied or turned off. */
export function lossWarnings(label: string, managed: readonly string[], before: unknown, after: unknown): Problem[] {
  const unmanaged = descendantsOf(before)
    .filter(({ pointer, inList }) => !inList && !managed.some((field) => overlaps(pointer, field)))
    .filter(({ pointer }) => !datesEndedState(pointer, managed, before, after));
  const lost = unmanaged
    .filter(({ pointer, value }) => isCleared(value, valueAt(after, pointer)))
    .map(({ pointer }) => pointer);
  if (lost.length === 0) return [];
  const outermost = lost.filter((pointer) => !lost.some((other) => pointer.startsWith(`${other}/`)));
  // An API that clears some fields may have reset others to their defaults.
  const changed = unmanaged
    .filter((member) => !isGenerated(member) && !isPlainMap(member.value) && !lost.includes(member.pointer))
    .filter(({ pointer, value }) => !sameJson(value, valueAt(after, pointer) ?? null))
    .map(({ pointer }) => pointer);
  const also = changed.length === 0 ? '' : ` It also changed ${listed(changed, 'and')}.`;
  const message = `The API cleared ${listed(outermost, 'and')} when ${label} was updated.${also}`;
  const hint =
    'Restore the values at the provider. To send them with every update, declare them in the line or, except in a built-in recipe, set `omit: none` in `update` or `parent`.';
  return [{ code: 'FIELD_NOT_KEPT', message, hint }];
}

/** For a plan: warns that the update will be refused, or that it will replace a secret. */
export function maskWarnings(update: Update): Problem[] {
  try {
    for (const profile of serverProfiles) profile.beforeUpdate?.(update);
    completeBody(update);
    return serverProfiles.flatMap((profile) => profile.updateWarning?.(update.live, update.endpoint.path) ?? []);
  } catch (thrown) {
    // A drift scan reads the line too, and must not fail because of a write that it will not send.
    if (thrown instanceof LockkeeperError)
      return [{ ...thrown.problem, ...advised(...adviceOf(thrown.problem)), code: 'FIELD_NOT_KEPT' }];
    throw thrown;
  }
}
