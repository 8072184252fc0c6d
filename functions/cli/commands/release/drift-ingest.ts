import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  failedRead,
  type ReadDocument,
  type ReadError,
  type Reader,
  readDocument,
} from '../../../../shared/drift/format/read-document.ts';
import type { DriftRecord } from '../../../../shared/drift/format/record.ts';
import { coversType, parseShowPattern } from '../../../../shared/drift/readers/parsing/show.ts';
import { type ReadOutput, readToolOutput } from '../../../../shared/drift/readers/read-output.ts';
import { usageError } from '../../../../shared/errors/error.ts';
import { graphOf } from '../../../../shared/iac/definition/drift-reader.ts';
import { loadParts } from '../../../../shared/iac/stack-tools.ts';
import { readFileUpTo } from '../../../../shared/input/limits.ts';
import { readStreamUpTo } from '../../../../shared/input/read-bytes.ts';
import { maxInputBytes, UnreadableError } from '../../../../shared/json/input-bytes.ts';
import { systemClock } from '../../../../shared/platform/clock.ts';
import { limitHeapGrowth } from '../../../../shared/platform/limit-heap.ts';
import { policyPath } from '../../../../shared/policy/policy.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { capturedOutput } from '../../../queries/captured-output.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { fingerprintHint, hasPathOnlyDrift, memberKey } from '../../drift/fingerprints.ts';
import { checkOutputFlags, type DriftOutcome, driftResult } from '../../drift/result.ts';
import { isKnownEnvironment, visibleAttributes } from '../../drift/visible-attributes.ts';
import type { Context } from '../../model/context.ts';
import type { DriftInput, Input } from '../../model/input.ts';

/**
 * Converts another tool's output to a drift document, offline. Unparseable input becomes the document's error, with exit code 1.
 * @throws LockkeeperError USAGE, POLICY_INVALID, KEY_INVALID
 */
export async function ingestCommand(
  input: DriftInput & Input<never, 'ingest' | 'beside' | 'engine'>,
  context: Pick<Context, 'cwd' | 'reporter' | 'redactor' | 'environment' | 'version' | 'stdin'>,
): Promise<CommandResult> {
  const { cwd, version } = context;
  checkFlags(input, cwd);
  const { ingest = '-', beside, member, engine } = input;
  if (ingest === '-' && beside === '-')
    throw usageError('The input and --beside cannot both be read from stdin.', 'Pass a file for one of them.');
  const by = { lockkeeper: version, ...(member === undefined ? {} : { member }) };
  const resultOf = (outcome: DriftOutcome): CommandResult => driftResult(outcome, input, context);
  if (member === undefined || member === '') {
    const message = 'Pass --member <name> to say which workspace member the input belongs to.';
    const problem = { code: 'DRIFT_NOT_READ', message, details: { reason: 'member-required' } } as const;
    return resultOf({ document: failedRead(by, 'member-required', message), problem });
  }
  const key = memberKey(member, context);
  const show = visibleAttributes(input, cwd);
  const modifiedAt =
    ingest === '-' ? new Date(systemClock.now()) : withReadErrors(ingest, () => statSync(resolve(cwd, ingest)).mtime);
  try {
    const given = {
      bytes: await readInput(ingest, context),
      ...(beside === undefined ? {} : { beside: await readInput(beside, context) }),
      ...(engine === undefined ? {} : { engine }),
    };
    limitHeapGrowth(given.bytes.length + (given.beside?.length ?? 0));
    const options = { member, observedAt: modifiedAt.toISOString(), show, graph: graphOf(member) };
    const formats = await loadParts(({ drift }) => drift.reports);
    const output = readToolOutput(given, key === undefined ? options : { ...options, key }, formats.flat());
    if (output.reading.failure) return resultOf(reportedFailure(by, output.reading.failure));
    const keyNotes = key === undefined && hasPathOnlyDrift(output.reading.records) ? [fingerprintHint] : [];
    const unused = unusedShowNotes(input, output.reading.records, cwd);
    for (const note of [`Detected input format: ${output.kind}.`, ...output.reading.notes, ...keyNotes, ...unused])
      context.reporter.note(note);
    const { read, engine: detected } = output.reading;
    return resultOf({ document: documentOf(output, { ...by, member }), read, engine: detected });
  } catch (error) {
    if (!(error instanceof UnreadableError)) throw error;
    const { problem } = error;
    return resultOf({ document: failedRead(by, 'command-failed', `${problem.code}: ${problem.message}`), problem });
  }
}

/** The input's own message is not repeated, because it can quote a tool's output. */
function reportedFailure(by: Reader, reason: ReadError): DriftOutcome {
  const message = `The input reports that its read could not run (${reason}).`;
  const problem = {
    code: 'DRIFT_NOT_READ',
    message,
    hint: 'Its field `error.message` says why.',
    details: { reason },
  } as const;
  return { document: failedRead(by, reason, message), problem };
}

/** Warns about `--show` and `--env` values that match nothing. */
function unusedShowNotes(
  { show = [], env }: Pick<DriftInput, 'show' | 'env'>,
  records: readonly DriftRecord[],
  cwd: string,
): string[] {
  const types = new Set(records.map(({ resourceType }) => resourceType));
  const unused = show.filter((text) => {
    const entry = parseShowPattern(text);
    return !entry || ![...types].some((type) => coversType(entry, type));
  });
  return [
    ...unused.map((text) => `--show ${quoted(text)} has no effect: the input has no resource of that type.`),
    ...(env === undefined || isKnownEnvironment(env, cwd)
      ? []
      : [`--env has no effect: ${policyPath} has no environment ${quoted(env)}.`]),
  ];
}

const documentOf = (
  { kind, reading }: ReadOutput,
  by: { readonly member: string; readonly lockkeeper: string },
): ReadDocument =>
  readDocument(by, reading.records, { input: kind, ...(reading.notes.length === 0 ? {} : { notes: reading.notes }) });

function checkFlags(input: DriftInput, cwd: string): void {
  checkOutputFlags(input, cwd);
  const { read, resource, components, installation, sim } = input;
  const flags = {
    '--read': read,
    '--resource': resource,
    '--components': components,
    '--installation': installation,
    '--sim': sim || undefined,
  };
  const [flag] = Object.entries(flags).flatMap(([name, value]) => (value === undefined ? [] : [name]));
  if (flag === undefined) return;
  throw usageError(`${flag} cannot be used with drift ingest, which only reads existing output.`, 'Remove the flag.');
}

/** Reads a file, or all of stdin for `-`. */
async function readInput(path: string, { cwd, stdin }: Pick<Context, 'cwd' | 'stdin'>): Promise<Uint8Array> {
  return capturedOutput(
    path === '-' && stdin
      ? await readStreamUpTo(stdin(), maxInputBytes)
      : withReadErrors(path, () => readFileUpTo(resolve(cwd, path), maxInputBytes)),
  );
}

/** @throws LockkeeperError USAGE for a file that cannot be read. */
function withReadErrors<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const { code = 'it is too large' } = error as NodeJS.ErrnoException;
    throw usageError(`${quoted(path)} cannot be read: ${code}.`, 'Pass the file that the tool wrote, or - for stdin.');
  }
}
