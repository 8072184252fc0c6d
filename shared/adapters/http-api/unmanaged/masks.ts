/** Recognizes values that were not read as they are stored, so that sending them back would overwrite the real ones. */

import { descendantsOf, type Member } from '../../../json/members.ts';
import { valueAt } from '../../../json/pointer.ts';
import { isRoundedAt } from '../rounded.ts';

const secretName = /secret|passw|token|key|credential|authorization/i;
const maskPattern =
  /^((bearer|basic|token|apikey|ssws) )?[\w.-]{0,16}[*•●]{3,}[\w-]{0,8}$|^[<[(_*]*redacted[>\])_*]*$|:\/\/[^/@\s]*:(\*{3,}|x{5})@|^\$encrypted\$$/i;
/** These are ordinary text unless the field is named like a secret. */
const secretMaskPattern =
  /[*•●]{3}|^x{4,}$|^[<[(]?(hidden|masked|filtered|sensitive|encrypted)[>\])]?$|^[\w-]{0,12}(\.{3}|…)\w{0,8}$/i;

/** The name may also be that of an enclosing map, as in `/secrets/db`, or stand beside the value, as in `{ name: DB_PASSWORD, value }`. */
function isNamedSecret({ name, pointer }: Member, document: unknown): boolean {
  if (secretName.test(name) || /(secret|password|credential|token)s?\//i.test(pointer)) return true;
  if (name.toLowerCase() !== 'value') return false;
  const labels = ['name', 'key', 'Name', 'Key'].map((label) => valueAt(document, pointer.replace(/value$/i, label)));
  return labels.some((label) => typeof label === 'string' && secretName.test(label));
}

function isMasked(member: Member, document: unknown): boolean {
  const { value } = member;
  if (typeof value === 'number') return isRoundedAt(document, member.pointer);
  return (
    typeof value === 'string' &&
    (maskPattern.test(value) || (secretMaskPattern.test(value) && isNamedSecret(member, document)))
  );
}

const masksIn = (document: unknown): Member[] => descendantsOf(document).filter((member) => isMasked(member, document));

/** The masks in `body` that come from `live`. @param declared the line's own values, which may only look like masks. */
export function echoedMasks(body: unknown, live: unknown, declared: unknown): Member[] {
  const read = new Set(masksIn(live).map(({ value }) => value));
  const literal = new Set(descendantsOf([declared]).map(({ value }) => value));
  // The body is a copy, so only `live` knows which decimals were rounded.
  const candidates = descendantsOf(body).filter((member) => typeof member.value === 'number' || isMasked(member, body));
  return candidates.filter(({ name, value }) => read.has(value) && (secretName.test(name) || !literal.has(value)));
}
