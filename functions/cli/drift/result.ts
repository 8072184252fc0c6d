import { accessSync, constants, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { say, spellProblem } from '../../../shared/advice/sentences.ts';
import { chantDocument } from '../../../shared/drift/format/chant-form.ts';
import type { ReadDocument } from '../../../shared/drift/format/read-document.ts';
import type { DriftRecord, Engine, Read } from '../../../shared/drift/format/record.ts';
import {
  driftLine,
  driftSettle,
  driftStart,
  encodeDriftLine,
  type ReadIdentity,
} from '../../../shared/drift/format/stream.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import { type LockkeeperError, type Problem, usageError } from '../../../shared/errors/error.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import { replaceFile, writeError } from '../../../shared/platform/write-file.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { type HintFlags, readerOf } from '../../queries/reader.ts';
import { type CommandResult, plainScreen, type Screen } from '../../queries/result.ts';
import type { Context } from '../model/context.ts';
import type { DriftInput } from '../model/input.ts';
import { failureOf } from './found-problem.ts';
import { lineOfAddress } from './read-request.ts';
import { driftText, notesOf } from './text.ts';

type OutputOptions = Pick<DriftInput, 'json' | 'text' | 'stream' | 'output' | 'failOnDrift' | 'format'> & HintFlags;
type OutputContext = Pick<Context, 'cwd' | 'redactor'>;

/** Either a read that ran (`unread` is set if it observed nothing), or the problem that prevented it. */
export type DriftOutcome =
  | { readonly document: ReadDocument; readonly read: Read; readonly engine?: Engine; readonly unread?: Problem }
  | { readonly document: ReadDocument; readonly problem: Problem };

/**
 * Formats a drift document as JSON (in a pipe), a list (on a terminal or with --text) or NDJSON (--stream), and writes the -o file. Exits with
 * 1 if the read failed, or if it found drift and --fail-on-drift is set.
 */
export function driftResult(
  outcome: DriftOutcome,
  options: OutputOptions,
  { cwd, redactor }: OutputContext,
): CommandResult {
  // Mask before serializing, so that masking cannot corrupt the JSON.
  const masked = redactor.maskJson(outcome.document);
  const document =
    options.format === 'chant'
      ? chantDocument(masked, ('engine' in outcome && outcome.engine) || 'lockkeeper')
      : masked;
  const finding = options.failOnDrift && !('problem' in outcome) ? failureOf(document, outcome.engine) : undefined;
  const cause = 'problem' in outcome ? outcome.problem : (outcome.unread ?? finding);
  const problem = cause && spellProblem(cause, readerOf(options));
  const isList = (screen: Screen): boolean =>
    options.text === true ||
    (screen.columns !== undefined && options.output === undefined && options.format === undefined);
  const failed = 'problem' in outcome;
  const { output } = options;
  const render = (screen: Screen): Iterable<string> => {
    if (options.stream) return failed ? [] : streamOf(document, outcome.read, outcome.engine);
    if (isList(screen))
      return failed ? [] : [driftText(document, screen, problem ? [] : nextSteps(document, outcome, options))];
    return documentText(document);
  };
  const pieces = (screen: Screen): Iterable<string> => (output === undefined ? render(screen) : []);
  if (output !== undefined && !(failed && options.stream)) writeTo(resolve(cwd, output), output, render(plainScreen));
  const unobserved = failed || options.json ? 0 : document.counts['not-observed'];
  const notes = unobserved > 0 ? [`${count(unobserved, 'record')} could not be observed. Drift there is unknown.`] : [];
  return {
    exit: problem ? 1 : 0,
    ...(problem ? { problem } : {}),
    document: { ...document },
    text: (screen) => [...pieces(screen)].join(''),
    pieces,
    diagnostics: (screen) => ({
      error: options.json ? undefined : problem,
      notes: [...(isList(screen) ? [] : notesOf(document)), ...notes],
    }),
  };
}

/** Suggests commands for drifted plan lines, and for the plan's stacks. A read of one stack or tool gets none. */
function nextSteps(document: ReadDocument, outcome: DriftOutcome, options: HintFlags): string[] {
  const { records, member: plan, scope } = document as ReadDocument & { readonly scope?: string };
  if ('engine' in outcome && outcome.engine !== undefined && outcome.engine !== 'lockkeeper') return [];
  const lines = new Set(
    records
      .filter(({ status }) => status === 'drifted' || status === 'missing')
      .flatMap(({ address, engine, member }) =>
        engine === 'lockkeeper' ? (lineOfAddress(address) ?? []) : member === plan ? [] : member,
      ),
  );
  if (lines.size === 0) return [];
  const [only = '', ...more] = lines;
  const line = more.length === 0 && /^[\w.-]+$/.test(only) ? only : undefined;
  const canKeep = records.some(({ status, engine }) => engine === 'lockkeeper' && status === 'drifted');
  const canAccept = canKeep || records.some(({ engine, member }) => engine === 'kubernetes' && lines.has(member));
  const steps: Step[] = [{ verb: 'reconcile', line, to: 'revert the drift' }];
  if (canKeep) steps.push({ verb: 'absorb', line, to: 'update the plan file' });
  if (canAccept) steps.push({ verb: 'accept', line, to: 'accept it for now' });
  // A branch's scope can read the state of a stack that it does not manage.
  const mayBeShared =
    scope?.startsWith('branch-') && records.some(({ member }) => member !== plan && lines.has(member));
  return [
    ...(mayBeShared ? ['If the default branch manages the stack, check that branch out first.'] : []),
    ...steps.map((step) => say(readerOf(options), step)),
  ];
}

/** Streams each read in turn: the plan's own lines and each of its stacks. */
function* streamOf(
  { records, member = '' }: ReadDocument,
  read: Read,
  engine: Engine = 'lockkeeper',
): Generator<string> {
  const reads = Map.groupBy(records, (record) => JSON.stringify([record.member, record.engine, record.read]));
  if (reads.size === 0) yield* readStream({ member, engine, read }, []);
  for (const [first, ...others] of reads.values()) if (first) yield* readStream(first, [first, ...others]);
}

function* readStream({ member, engine, read }: ReadIdentity, records: readonly DriftRecord[]): Generator<string> {
  const of = { member, engine, read } as const;
  const expected = records.map(({ address, node, instanceOf, resourceType }) => ({
    address,
    node,
    ...definedFields({ instanceOf, resourceType }),
  }));
  const fellBackFrom = records.find((record) => record.fellBackFrom !== undefined)?.fellBackFrom;
  yield encodeDriftLine(driftStart(of, expected, fellBackFrom === undefined ? {} : { fellBackFrom }));
  for (const record of records) yield encodeDriftLine(driftLine(record));
  yield encodeDriftLine(driftSettle(of, records));
}

/** Yields the text of `JSON.stringify(document, undefined, 2)` record by record, to avoid a second copy in memory. */
function* documentText(document: ReadDocument): Generator<string> {
  const fields = Object.entries(document).filter(([, value]) => value !== undefined);
  for (const [index, [name, value]] of fields.entries()) {
    yield `${index === 0 ? '{' : ','}\n  ${JSON.stringify(name)}: `;
    if (name === 'records' && document.records.length > 0) yield* listText(document.records);
    else yield indented(value, '  ');
  }
  yield '\n}\n';
}

function* listText(items: readonly unknown[]): Generator<string> {
  for (const [index, item] of items.entries()) yield `${index === 0 ? '[' : ','}\n    ${indented(item, '    ')}`;
  yield '\n  ]';
}

/** Safe because JSON escapes newlines inside strings. */
const indented = (value: unknown, indent: string): string =>
  JSON.stringify(value, undefined, 2).replaceAll('\n', `\n${indent}`);

function writeTo(path: string, name: string, pieces: Iterable<string>): void {
  try {
    replaceFile(path, pieces);
  } catch (error) {
    throw unwritable(name, error);
  }
}

/** Rejects conflicting formats and an unwritable output file before the read starts. @throws LockkeeperError USAGE */
export function checkOutputFlags(
  { stream, text, json, output, format }: Pick<DriftInput, 'stream' | 'text' | 'json' | 'output' | 'format'>,
  cwd: string,
): void {
  const named = [
    stream ? '--stream' : format === 'chant' ? '--format chant' : '',
    text ? '--text' : '',
    json ? '--json' : '',
  ].filter((flag) => flag !== '');
  if (named.length > 1) throw usageError(`${named.join(' and ')} cannot be combined.`, 'Choose one output format.');
  if (output !== undefined) assertWritable(resolve(cwd, output), output);
}

function assertWritable(path: string, name: string): void {
  try {
    accessSync(dirname(path), constants.W_OK | constants.X_OK);
  } catch (error) {
    throw unwritable(name, error);
  }
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw unwritable(name, { code: 'it is a folder' });
}

const unwritable = (name: string, error: unknown): LockkeeperError =>
  writeError(name, error, 'Name another file with -o.');
