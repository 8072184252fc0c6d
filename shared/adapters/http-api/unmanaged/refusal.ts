/** Works out from an API's refusal which of the fields that were sent back it does not accept. */
import { LockkeeperError, withAdvice } from '../../../errors/error.ts';
import { ProviderError } from '../../../http/provider-error.ts';
import { descendantsOf, isEmpty, type Member } from '../../../json/members.ts';
import { withoutFields } from '../../../json/pointer.ts';
import { createRedactor } from '../../../redact/redactor.ts';
import { statusOf } from '../status-errors.ts';
import type { Section } from './settings.ts';

const readOnly =
  /read.?only|immutable|not (writ|edit|updat|modifi)\w*ble|(unknown|unrecogni[sz]ed|unexpected|unpermitted|additional|extra) (field|propert|param|key|attribute|input|name)|should not exist/i;
/** This is about the field only if no condition follows, such as "on your plan" or "to 90". */
const forbidden =
  /(not (allowed|permitted)|(cannot|can't|can only|(may|must) not|not allowed to) (be )?(set|chang|modif|updat)\w*)(?= *($|[^\w ])| (field|property|attribute)\b| (on|at|in|after|during|once) (the |an? |\w+ (?=creat))?(creat|updat|request|body))/i;
/** Some errors go on to list the fields that the API does accept. */
const acceptedList = /\b(expected (one of|`)|(known|allowed|valid|writable) (field|propert|key)).*/is;
const generatedName =
  /^_*(id|uuid|etag|self|_href|_links|(date_?|last_?)?(created|updated|modified|inserted)(_?(at|on|by|time|date))?)$/i;

/** Whether APIs usually set this field themselves. A nested one, such as `/owner/id`, may be a setting. */
export const isGenerated = ({ pointer }: Member): boolean => generatedName.test(pointer.slice(1));

const isRefusal = (thrown: unknown): boolean => [400, 403, 422].includes(statusOf(thrown));

const withInner = (member: Member): Member[] => [member, ...descendantsOf(member.value, member.pointer)];

const wordPattern = /[\w$@-]+/g;

/** The names of an error's own JSON members, such as `status`, would be mistaken for fields. */
const wordsIn = (text: string): Set<string> =>
  new Set(text.replaceAll(/"(status|type|title|code|name)":(?!\s*\[)/g, '').match(wordPattern));

function without(carried: readonly Member[], dropped: readonly Member[]): Member[] {
  const below = (at: string): string[] =>
    dropped.filter(({ pointer }) => pointer.startsWith(`${at}/`)).map(({ pointer }) => pointer.slice(at.length));
  return carried
    .filter((member) => !dropped.includes(member))
    .map((member) => ({ ...member, value: withoutFields(member.value, below(member.pointer)) }));
}

/** Of `owner.id`, the refused field is `id`. A name alone means the outermost field that has it. */
function namedIn(text: string, carried: readonly Member[]): Member[] {
  const words = wordsIn(text.replace(acceptedList, ''));
  const isNamed = ({ name }: Member): boolean => words.has(name) && !/^\d+$/.test(name);
  const inner = (member: Member): Member[] => descendantsOf(member.value, member.pointer).filter(isNamed);
  const outer = carried.filter(isNamed);
  return outer.length === 0
    ? carried.flatMap(inner)
    : outer.flatMap((member) => (inner(member).length > 0 ? inner(member) : [member]));
}

/** The field that an error calls read-only. Of several names it takes the nearest to that phrase, because the others may be ordinary words. */
function readOnlyIn(text: string, named: readonly Member[]): Member[] {
  const words = wordsIn(text);
  const isAboutValue = words.has('value') || named.some(({ value }) => isScalarIn(words, value));
  const phrase = readOnly.exec(text) ?? (isAboutValue ? null : forbidden.exec(text));
  if (!phrase) return [];
  const distance = ({ index, 0: word }: RegExpExecArray): number =>
    Math.max(phrase.index - index - word.length, index - phrase.index - phrase[0].length);
  const [nearest] = [...text.matchAll(wordPattern)]
    .filter(([word]) => named.some(({ name }) => name === word))
    .sort((word, other) => distance(word) - distance(other));
  const fields = named.filter(({ name }) => name === nearest?.[0]);
  const places = new Set(fields.map(({ pointer }) => pointer.replaceAll(/\/\d+(?=\/)/g, '/*')));
  return places.size === 1 ? fields : [];
}

const isScalarIn = (words: ReadonlySet<string>, value: unknown): boolean =>
  typeof value !== 'object' && words.has(String(value));

/** The unmanaged fields of a write, and those that the write before it had as well. */
export type Attempt = Readonly<Record<'carried' | 'dropped', readonly Member[]>>;

/** The write to try next, or undefined if the error stands because a smaller write could erase a value. */
export function afterRefusal(thrown: unknown, { carried, dropped }: Attempt): Attempt | undefined {
  if (!(thrown instanceof ProviderError) || !(isRefusal(thrown) || [409, 500].includes(statusOf(thrown))))
    return undefined;
  const text = thrown.providerText.replace(acceptedList, '');
  const isUnneeded = (member: Member): boolean => generatedName.test(member.name) || isEmpty(member.value);
  // If the error still has the name of a field that was not sent, that word did not mean the field.
  if (dropped.some((member) => !isUnneeded(member) && wordsIn(text).has(member.name))) return undefined;
  const named = namedIn(text, carried);
  const harmless = [
    named.filter((member) => isGenerated(member) || (named.length === 1 && isEmpty(member.value))),
    carried.filter(isGenerated),
    carried.filter(({ value }) => value === null),
  ];
  const next = [readOnlyIn(text, named), ...(isRefusal(thrown) ? harmless : [])].find(({ length }) => length > 0);
  return next && { carried: without(carried, next), dropped: next };
}

/** Shorter values would match ordinary words. */
const minSecretLength = 6;

/** The client names the line's request first. An unmanaged `url` or `name` often repeats part of its path. */
const ownRequest = /^\S+: [A-Z]+ \S+ /;

/** An error may quote the request, and the run cannot mask other people's secrets because it does not know them. */
export function reportable(thrown: unknown, carried: readonly Member[], section: Section): unknown {
  if (!(thrown instanceof LockkeeperError) || carried.length === 0) return thrown;
  const values = carried
    .filter((member) => !isGenerated(member))
    .flatMap(withInner)
    .flatMap(({ value }) => (typeof value === 'string' || typeof value === 'number' ? [String(value)] : []))
    .filter(({ length }) => length >= minSecretLength);
  const redactor = createRedactor();
  for (const value of values) redactor.register(value);
  const request = (thrown instanceof ProviderError && ownRequest.exec(thrown.problem.message)?.[0]) || '';
  const answer = thrown.problem.message.slice(request.length);
  const message = request + redactor.mask(values.reduce((text, value) => hide(text, value), answer));
  if (!(thrown instanceof ProviderError) || !isRefusal(thrown))
    return new LockkeeperError({ ...thrown.problem, message });
  const cause =
    statusOf(thrown) === 403
      ? 'Check the credential’s permissions.'
      : 'Correct the rejected value, in the line or at the provider.';
  const hint = `${cause} The update also sends unmanaged fields back. If the API refuses those, list the read-only ones in \`${section}.omit\`, or set it to \`all\` if the API keeps what an update leaves out, and apply.`;
  return new LockkeeperError(withAdvice({ ...thrown.problem, message }, hint));
}

/** The client has flattened and truncated the text, so the value may be there in part. */
function hide(text: string, value: string): string {
  return [value.replaceAll(/\s+/g, ' ').trim() || value, JSON.stringify(value).slice(1, -1)].reduce((rest, form) => {
    const hidden = rest.replaceAll(form, '(sensitive)');
    const [start, cut] = [hidden.indexOf(form.slice(0, minSecretLength)), hidden.lastIndexOf('…')];
    return start >= 0 && start < cut ? `${hidden.slice(0, start)}(sensitive)${hidden.slice(cut)}` : hidden;
  }, text);
}
