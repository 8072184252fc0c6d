import { named } from '../command-spelling.ts';
import type { InboundEventOf } from '../inbound-event.ts';
import type { LineCommandRequest } from '../line-command.ts';
import { parseRelease, parseRollback } from './comment-release.ts';
import { type CommandLine, findCommandLine } from './comment-text.ts';

/** The part of a comment that its event stores. With no field, it is a bare `retry`. */
export type CommentCommand = Omit<InboundEventOf<'issue_comment'>['comment'], 'pullRequest' | 'id'>;
/** A `withdraw`, `cancel`, `undo` or `retry` comment. */
export type RunComment = NonNullable<CommentCommand['runCommand']>;
export type Unclear = NonNullable<CommentCommand['unclear']>;

/** Only `command` is stored. The controller reads the rest from GitHub. */
export interface ParsedComment {
  readonly command: CommentCommand;
  /** The words after the arguments, on the same line. */
  readonly trailing?: readonly string[];
  /** For a hold: a word that stands alone, and the reason without it. */
  readonly ifEnvironment?: { readonly word: string; readonly reason: string };
  /** The reason for a rejection, a hotfix or a hold, unmasked. */
  readonly reason?: string;
  /** Whether the comment asks for more than this command. */
  readonly more?: boolean;
}

/** Stands for a missing digest. */
export const noDigest = '(none)';

const lineVerbs: readonly string[] = ['adopt', 'accept', 'reconcile', 'recreate', 'confirm'];
/** These neither grant nor delete, so they also work below other text. */
const harmlessVerbs: readonly string[] = ['help', 'reject', 'hold', 'cancel', 'retry'];

/** Each verb's flags. A trailing `=` marks one that takes a value. */
const flagsOf: ReadonlyMap<string, readonly string[]> = new Map([
  ...['help', 'approve', 'reject', 'withdraw', 'cancel'].map((verb): [string, string[]] => [verb, []]),
  ...['retry', ...lineVerbs].map((verb): [string, string[]] => [verb, ['plan=', 'env=']]),
  ['accept', ['plan=', 'env=', 'until=', 'reason=']],
  ['hotfix', ['plan=', 'env=', 'skip=', 'reason=']],
  ['hold', ['plan=', 'env=', 'reason=']],
  ['unhold', ['plan=', 'env=']],
  ['undo', ['restore']],
  ['prune', ['plan=', 'env=', 'all']],
  ['forget', ['plan=', 'env=', 'all', 'orphans']],
  ['move', ['plan=', 'env=', 'all', 'to=', 'as=']],
]);

/** Text that starts with one of these limits the command. */
const qualifier = /^(?:after|but|dry-run|except|excluding|if|not|once|only|unless|when|without)$/i;

/** Returns undefined if the comment does not address Lockkeeper. */
export function parseComment(body: string): ParsedComment | undefined {
  const line = findCommandLine(body);
  if (!line) return undefined;
  const [, first = '', rest = ''] = /^(\S*)\s*(.*)$/s.exec(named(line.text.trim())) ?? [];
  const verb = bare(first).toLowerCase();
  if (['', 'help', '--help', '-h'].includes(verb)) return unclear('help');
  const isRelease = verb === 'plan' || verb === 'apply' || verb === 'rollback';
  if (!isRelease && !flagsOf.has(verb)) return unclear('verb');
  if (line.place === 'mention' || (line.place === 'later' && !harmlessVerbs.includes(verb)))
    return unclear('place', verb);
  if (isRelease && rest === '--help') return unclear('help');
  if (isRelease)
    return { command: verb === 'rollback' ? parseRollback(rest) : parseRelease(verb, rest), more: line.more };
  if (verb === 'hold') return parseHold(rest, line);
  return verb === 'reject' ? parseRejection(rest, line) : { ...parseArguments(verb, rest), more: line.more };
}

const unclear = (why: Unclear['why'], verb?: string): ParsedComment => ({
  command: { unclear: { why, ...(verb && { verb }) } },
});

/** Removes the backticks and punctuation around a word. */
const bare = (word: string): string => /^[`(]*(.*?)[`).,:;!]{0,8}$/s.exec(word)?.[1] ?? word;

const isId = (word: string): boolean => /^[0-9a-f]{12,64}$/i.test(bare(word));

/** Reads a digest or run id prefix. Before other text, a short one could be a word such as `a` or `added`. */
function idOf([first = '', ...others]: readonly string[]): string | undefined {
  const word = bare(first).toLowerCase();
  return isId(word) || (/^[0-9a-f]{1,64}$/.test(word) && (others.length === 0 || /^(?=.*\d).{6}/.test(word)))
    ? word
    : undefined;
}

/** Whatever follows the digest is the reason, so that no wording can keep a rejection from counting. */
function parseRejection(rest: string, { below, more }: CommandLine): ParsedComment {
  const words = rest.replace(/^(`?[0-9a-f]{12,64}`?)[.,:;—–-]+(?=\S)/i, '$1 ').split(/\s+/);
  const digest = idOf(words);
  const text = words.slice(digest === undefined ? 0 : 1).join(' ');
  const reason = `${text.replace(/^--reason[= ]"?(.*?)"?$/i, '$1').replace(/^[:—–-]+ /, '')}\n${below}`.trim();
  return {
    command: { answered: { verdict: 'reject', digest: digest ?? noDigest } },
    ...(reason && { reason }),
    more: more || isId(words[1] ?? ''),
  };
}

interface Arguments {
  readonly words: readonly string[];
  readonly flags: Readonly<Record<string, string | true>>;
}

/** Returns undefined for a flag that is unknown, repeated, or lacks its value. */
function splitFlags(verb: string, text: string): Arguments | undefined {
  const known = flagsOf.get(verb) ?? [];
  const tokens = [...text.matchAll(/'([^']*)'(?!\S)|"([^"]*)"(?!\S)|(--\w+)=|\S+/g)].map(
    ([whole, single, double, flag]) => single ?? double ?? flag ?? whole,
  );
  const [words, flags]: [string[], Record<string, string | true>] = [[], {}];
  for (let token = tokens.shift(); token !== undefined; token = tokens.shift()) {
    // Phones turn two hyphens into a dash.
    const name = /^(?:--?|[—–])([a-z].*)$/i.exec(bare(token))?.[1]?.toLowerCase();
    if (name === undefined) {
      words.push(token);
      continue;
    }
    const value = known.includes(name) ? true : known.includes(`${name}=`) ? (tokens.shift() ?? '') : '';
    if (name in flags || (value !== true && !/^[^-].{0,511}$/.test(value))) return undefined;
    flags[name] = value;
  }
  return { words, flags };
}

function parseArguments(verb: string, text: string): ParsedComment {
  const given = splitFlags(verb, text);
  if (/(?:^|\s)--help(?!\S)/i.test(text)) return unclear('help');
  if (verb === 'forget' || verb === 'move') return parseHandover(verb, given);
  if (!given) return unclear('flag', verb);
  if (verb === 'hotfix') return parseHotfix(given);
  if (verb === 'unhold') return parseUnhold(given);
  const parsed =
    verb === 'prune' || lineVerbs.includes(verb) ? parseLineCommand(verb, given) : parseRunCommand(verb, given);
  return !harmlessVerbs.includes(verb) && isQualified(verb, parsed.trailing) ? unclear('text', verb) : parsed;
}

/** Whether the text after a command may limit it: it starts with a word such as `except`, or with a flag's name, as in `undo <run> restore`. */
const isQualified = (verb: string, [first = '']: readonly string[] = []): boolean =>
  qualifier.test(first) || flagsOf.get(verb)?.includes(first.toLowerCase()) === true;

function selection({ plan, env }: Arguments['flags']): Pick<CommentCommand, 'only'> {
  const only = { ...(typeof plan === 'string' && { plan }), ...(typeof env === 'string' && { env }) };
  return Object.keys(only).length === 0 ? {} : { only };
}

function parseRunCommand(verb: string, { words, flags }: Arguments): ParsedComment {
  const [of, trailing] = [idOf(words), words.slice(1).map(bare)];
  if (of === undefined && verb === 'retry') return { command: selection(flags) };
  if (of === undefined)
    return verb === 'approve'
      ? { command: { answered: { verdict: verb, digest: noDigest } } }
      : unclear('argument', verb);
  if (trailing.some(isId)) return unclear('text', verb);
  if (verb === 'approve') return { command: { answered: { verdict: verb, digest: of } }, trailing };
  return {
    command: {
      runCommand: { verb: verb as RunComment['verb'], of, ...(flags['restore'] === true && { restore: true }) },
    },
    trailing,
  };
}

/** The words after an optional run id are the reason. The controller reports a missing one. */
function parseHotfix({ words, flags }: Arguments): ParsedComment {
  const { reason = [] } = flags;
  const skip = (['order', 'window'] as const).find((gate) => gate === flags['skip']);
  if ('skip' in flags && !skip) return unclear('flag', 'hotfix');
  const run = isId(words[0] ?? '') ? idOf(words) : undefined;
  const why = words.slice(run ? 1 : 0);
  if (isQualified('hotfix', why) || /^skip$/i.test(why[0] ?? '')) return unclear('text', 'hotfix');
  const hotfix = { ...(run && { run }), ...(skip && { skip }) };
  return { command: { hotfix, ...selection(flags) }, reason: [reason, why].flat().join(' ') };
}

/** The other words, and the lines below, are the reason. The controller reports a missing one. */
function parseHold(rest: string, { text, below, more }: CommandLine): ParsedComment {
  if (/^--help(?!\S)/i.test(rest)) return unclear('help');
  const given = splitFlags('hold', rest);
  if (!given) return unclear('flag', 'hold');
  const { words, flags } = given;
  const hold = { verb: 'hold' } as const;
  const reasonOf = (others: readonly string[]): string =>
    [flags['reason'] ?? [], others, below].flat().join(' ').trim();
  // The command line's forms: `hold staging --reason flaky`, and `env hold staging it fails`.
  const leading =
    'reason' in flags ? (splitFlags('hold', rest.split(/(?:--?|[—–])reason\b/i)[0] ?? '')?.words ?? []) : [];
  if (words[0] !== undefined && (leading.length > 0 || (/^\s*env\s/i.test(text) && !('env' in flags)))) {
    const only = leading.length > 1 ? undefined : withEnvironment(words[0], flags);
    return only ? { command: { hold, ...only }, reason: reasonOf(words.slice(1)), more } : unclear('text', 'hold');
  }
  const standsAlone = words.length === 1 || /^\w\S*\s+(?:--|[—–])[a-z]/i.test(rest);
  const alternative = standsAlone && {
    ifEnvironment: { word: bare(words[0] ?? ''), reason: reasonOf(words.slice(1)) },
  };
  return { command: { hold, ...selection(flags) }, reason: reasonOf(words), more, ...alternative };
}

/** A single word is the environment, as on the command line. Ignoring it would lift other holds. */
function parseUnhold({ words: [word, ...others], flags }: Arguments): ParsedComment {
  const only = word === undefined ? selection(flags) : withEnvironment(word, flags);
  return only && others.length === 0 ? { command: { hold: { verb: 'unhold' }, ...only } } : unclear('text', 'unhold');
}

/** Undefined if the word is not a valid environment name, or `--env` names another. */
function withEnvironment(word: string, flags: Arguments['flags']): Pick<CommentCommand, 'only'> | undefined {
  const env = bare(word);
  return /^\w[\w.-]{0,63}$/.test(env) && (flags['env'] ?? env) === env ? selection({ ...flags, env }) : undefined;
}

/** The line, unless `--all` takes its place, and the words after it. */
function splitLine({ words, flags }: Arguments): {
  readonly target: { readonly line?: string; readonly all?: true };
  readonly trailing: string[];
} {
  const [line, ...trailing] = words.map(bare);
  if (flags['all']) return { target: { all: true }, trailing: words.map(bare) };
  return { target: line ? { line: line.slice(0, 512) } : {}, trailing };
}

function parseLineCommand(verb: string, given: Arguments): ParsedComment {
  const { target, trailing } = splitLine(given);
  if (verb === 'prune') return { command: { prune: target, ...selection(given.flags) }, trailing };
  if (target.line === undefined) return unclear('argument', verb);
  const lineCommand = {
    verb: verb as LineCommandRequest['verb'],
    line: target.line,
    ...(verb === 'accept' && acceptance(given)),
  };
  return { command: { lineCommand, ...selection(given.flags) }, ...(verb !== 'accept' && { trailing }) };
}

/** Reads `until <date> <reason>`, or the command line's flags. The controller reports a missing date or reason. */
function acceptance({ words: [, ...words], flags }: Arguments): Pick<LineCommandRequest, 'until' | 'reason'> {
  const [until, ...why] = words[0]?.toLowerCase() === 'until' ? words.slice(1) : [flags['until'], ...words];
  const reason = [flags['reason'] ?? [], why].flat().join(' ').slice(0, 1000);
  return { ...(typeof until === 'string' && { until: bare(until).slice(0, 64) }), ...(reason && { reason }) };
}

/** Invalid arguments are dropped, and the controller replies with the usage. */
function parseHandover(verb: 'forget' | 'move', given: Arguments | undefined): ParsedComment {
  const invalid = { command: { handover: { verb } } };
  if (!given) return invalid;
  const [{ target, trailing }, { flags }] = [splitLine(given), given];
  const isComplete =
    (target.all ? !('as' in flags) : target.line !== undefined) && (verb === 'forget' || 'to' in flags);
  if (!isComplete) return invalid;
  return isQualified(verb, trailing)
    ? unclear('text', verb)
    : { command: { handover: { verb, ...target, ...flags } }, trailing };
}
