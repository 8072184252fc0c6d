import type { LineCommandRequest } from './line-command.ts';

/** Commands are read from a comment's first line. The rest of the comment is not stored. */
const retry = /^[ \t]*\/lockkeeper[ \t]+retry[ \t]*(?:\r?\n|$)/;
const prune = /^[ \t]*\/lockkeeper[ \t]+prune(?:[ \t]+(\S{1,512}))?[ \t]*(?:\r?\n|$)/;
const lineCommandPattern = /^[ \t]*\/lockkeeper[ \t]+(adopt|accept|reconcile|recreate|confirm)[ \t]+([^\r\n]+)/;

export const isRetryComment = (body: string): boolean => retry.test(body);

/** Prunes the orphans of one line or of all lines. With neither field, only lists them. */
export interface PruneComment {
  readonly line?: string;
  readonly all?: true;
}

export function parsePruneComment(body: string): PruneComment | undefined {
  const found = prune.exec(body);
  if (!found) return undefined;
  const [, argument] = found;
  return argument === undefined ? {} : argument === '--all' ? { all: true } : { line: argument };
}

/** Parses `adopt|reconcile|recreate|confirm <line>` and `accept <line> until <date> <reason>`. The controller reports a missing date or reason. */
export function parseLineCommand(body: string): LineCommandRequest | undefined {
  const [, verb, rest] = lineCommandPattern.exec(body) ?? [];
  const [line = '', ...words] = (rest ?? '').trim().split(/[ \t]+/);
  if (verb === undefined || line === '' || line.length > 512) return undefined;
  if (verb !== 'accept') return words.length === 0 ? { verb: verb as LineCommandRequest['verb'], line } : undefined;
  const [until, ...why] = words[0] === 'until' ? words.slice(1) : [undefined, ...words];
  const reason = why.join(' ').slice(0, 1000);
  return { verb, line, ...(until === undefined ? {} : { until: until.slice(0, 64) }), ...(reason === '' ? {} : { reason }) };
}

/** `/lockkeeper approve|reject <digest>`. */
export interface DecisionComment {
  readonly verdict: 'approve' | 'reject';
  /** The digest as typed, or `(none)` if omitted. */
  readonly digest: string;
}

const decisionPattern = /^[ \t]*\/lockkeeper[ \t]+(approve|reject)(?:[ \t]+(\S{1,128}))?[ \t]*(?:\r?\n|$)/;

export function parseDecisionComment(body: string): DecisionComment | undefined {
  const [, verdict, digest = '(none)'] = decisionPattern.exec(body) ?? [];
  return verdict === undefined ? undefined : { verdict: verdict as DecisionComment['verdict'], digest };
}

/** `/lockkeeper withdraw|cancel|undo|retry`. */
export interface RunComment {
  readonly verb: 'withdraw' | 'cancel' | 'undo' | 'retry';
  /** A run id prefix or, for `withdraw`, a plan digest prefix. */
  readonly of: string;
  readonly restore?: true;
}

const runPattern = /^[ \t]*\/lockkeeper[ \t]+(withdraw|cancel|undo|retry(?=[ \t]+[0-9a-f]+\b))[ \t]+(\S{1,128})[ \t]*(?:\r?\n|$)/;
const restorePattern = /^[ \t]*\/lockkeeper[ \t]+undo[ \t]+(?:--restore[ \t]+(\S{1,128})|(\S{1,128})[ \t]+--restore)[ \t]*(?:\r?\n|$)/;

export function parseRunComment(body: string): RunComment | undefined {
  const [, afterFlag, run = afterFlag] = restorePattern.exec(body) ?? [];
  if (run !== undefined) return { verb: 'undo', of: run, restore: true };
  const [, verb, of] = runPattern.exec(body) ?? [];
  return verb === undefined || of === undefined ? undefined : { verb: verb as RunComment['verb'], of };
}

/** `/lockkeeper forget|move`. With neither `line` nor `all`, the arguments were invalid. */
export interface HandoverComment {
  readonly verb: 'forget' | 'move';
  readonly line?: string;
  readonly all?: true;
  readonly orphans?: true;
  readonly to?: string;
  readonly as?: string;
  readonly plan?: string;
  readonly env?: string;
}

const handoverPattern = /^[ \t]*\/lockkeeper[ \t]+(forget|move)(?:[ \t]+([^\r\n]*))?(?:\r?\n|$)/;

export function parseHandoverComment(body: string): HandoverComment | undefined {
  const [, found, rest = ''] = handoverPattern.exec(body) ?? [];
  if (found === undefined) return undefined;
  const verb = found as HandoverComment['verb'];
  const flags = verb === 'move' ? ['--plan', '--env', '--to', '--as'] : ['--plan', '--env'];
  const words = [...rest.matchAll(/'([^']*)'|--\w+(?==)|=?(\S+)/g)].map(([whole, quoted, bare]) => quoted ?? bare ?? whole);
  const given: Record<string, string | true> = {};
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [field, value] =
      word === '--all' || (word === '--orphans' && verb === 'forget')
        ? [word.slice(2), true as const]
        : flags.includes(word)
          ? [word.slice(2), words.shift() ?? '']
          : ['line', word];
    if (field in given || (value !== true && !/^[^-].{0,511}$/.test(value))) return { verb };
    given[field] = value;
  }
  const isComplete = 'line' in given !== 'all' in given && (verb === 'forget' || 'to' in given) && !('as' in given && 'all' in given);
  return isComplete ? { verb, ...given } : { verb };
}
