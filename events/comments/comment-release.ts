/** Reads the flags of `plan`, `apply` and `rollback` comments. */

import type { InboundEventOf } from '../inbound-event.ts';
import { parseRollbackFlags } from '../rollback-command.ts';
import { parseSelection } from '../selection.ts';

type Comment = InboundEventOf<'issue_comment'>['comment'];

const placeFlags: readonly string[] = ['plan', 'env'];

/** A value is in quotes or backticks, or bare. An instance key such as `["a b"]` needs no quotes around the address. */
const key = String.raw`\["(?:[^"\\]|\\.)*"\]`;
const inQuotes = String.raw`'([^']*)'|\x60([^\x60]*)\x60|"((?:${key}|[^"\\]|\\.)*)"`;
const value = String.raw`${inQuotes}|(?![-—–'"\x60])((?:${key}|(?!\[")\S)+)`;
/** Phones turn two hyphens into a dash. */
const flag = new RegExp(String.raw`(?:--?|[—–])([a-z]+(?:-[a-z]+)?)((?:=|\s+)(?:${value}))?(?:\s+|$)`, 'giy');

/** Bounds the work of the pattern. The longest valid selection with addresses is shorter. */
const maxLength = 32_000;

interface Grammar {
  readonly repeatable: readonly string[];
  readonly single: readonly string[];
  /** Flags without a value. */
  readonly switches?: readonly string[];
}

type ReadFlags =
  | { readonly flags: Readonly<Record<string, string[]>>; readonly place: Pick<Comment, 'only'> }
  | { readonly fault: string };

/** Anything but known flags is refused, because it could be meant to limit the command. */
function readFlags(typed: string, { repeatable, single, switches = [] }: Grammar): ReadFlags {
  if (typed.length > maxLength) return { fault: 'It is too long.' };
  const text = straightQuotes(typed);
  const flags: Record<string, string[]> = {};
  let end = 0;
  for (const [whole, written = '', given, inSingle, inBackticks, inDouble, bare = ''] of text.matchAll(flag)) {
    const name = written.toLowerCase();
    // A word after a switch, as in `--reconcile db`, could be meant to limit it.
    if (switches.includes(name) !== (given === undefined)) break;
    if (!repeatable.includes(name) && (![...single, ...switches].includes(name) || name in flags))
      return { fault: 'It has a flag that is unknown or repeated.' };
    flags[name] = [...(flags[name] ?? []), inSingle ?? inBackticks ?? inDouble?.replaceAll('\\"', '"') ?? bare];
    end += whole.length;
  }
  if (end < text.length) return { fault: 'It has text that is not a flag with one value, or an unclosed quote.' };
  const places = placeFlags.flatMap((name) => (flags[name] ?? []).map((place) => [name, place] as const));
  if (places.some(([, place]) => !/^.{1,512}$/.test(place))) return { fault: '--plan or --env has no valid value.' };
  return { flags, place: places.length > 0 ? { only: Object.fromEntries(places) } : {} };
}

export function parseRelease(verb: 'plan' | 'apply', typed: string): Pick<Comment, 'release' | 'lineCommand' | 'only'> {
  const repeatable = ['only', 'target', 'replace'];
  const read = readFlags(typed, { repeatable: [...repeatable, 'recreate'], single: placeFlags });
  if ('fault' in read) return { release: { verb, ...read } };
  const isPartial = repeatable.some((name) => name in read.flags);
  const [line, ...others] = new Set(read.flags['recreate']);
  if (line !== undefined) {
    const lineCommand = { verb: 'recreate' as const, line, ...(others.length > 0 && { others }) };
    const areIds = others.length < 20 && 'selection' in parseSelection({ only: [line, ...others] });
    if (areIds && verb === 'apply' && !isPartial) return { lineCommand, ...read.place };
    return { release: { verb, fault: '--recreate works only in an apply of the whole plan, for up to 20 line ids.' } };
  }
  if (!isPartial && verb === 'plan') return { release: { verb }, ...read.place };
  if (!isPartial) return { release: { verb, fault: 'It needs --only with the id of a line.' } };
  return { release: { verb, ...parseSelection(read.flags) }, ...read.place };
}

/** `rollback production` means `rollback --env production`, as on the command line. */
const leadingEnvironment = /^(?=\w[\w.-]*(?:\s+[-—–]|$))/;

export function parseRollback(typed: string): Pick<Comment, 'rollback' | 'only'> {
  const read = readFlags(typed.replace(leadingEnvironment, '--env '), {
    repeatable: ['include', 'exclude'],
    single: [...placeFlags, 'to', 'reason'],
    switches: ['reconcile', 'dry-run'],
  });
  if ('fault' in read) return { rollback: read };
  const { to: [to] = [], reason: [reason] = [], include, exclude } = read.flags;
  const [reconcile, dryRun] = ['reconcile', 'dry-run'].map((name) => name in read.flags || undefined);
  return { rollback: parseRollbackFlags({ to, include, exclude, reconcile, dryRun, reason }), ...read.place };
}

/** Phones also curl the quotes around an instance key or a reason. */
const straightQuotes = (text: string): string =>
  text.replaceAll(/\[[“”]([^“”"]*)[“”]\]/g, '["$1"]').replace(/(?<=reason[\s=])[“”]([^“”"]*)[“”]/i, '"$1"');
