import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { failedRead, type ReadDocument, readDocument } from '../../../shared/drift/format/read-document.ts';
import type { DriftRecord } from '../../../shared/drift/format/record.ts';
import { coversType, parseShowPattern } from '../../../shared/drift/readers/parsing/show.ts';
import { UnreadableError } from '../../../shared/drift/readers/parsing/unreadable.ts';
import { type ReadOutput, readToolOutput } from '../../../shared/drift/readers/read-output.ts';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import { quoted } from '../../../shared/errors/quoted.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { policyPath } from '../../../shared/policy/policy-file.ts';
import { capturedOutput } from '../drift/captured-output.ts';
import { isPathsAlone, memberKey, pathsAlone } from '../drift/fingerprints.ts';
import { spareMemory } from '../drift/limit-heap.ts';
import { judgePrinting } from '../drift/output-flags.ts';
import { driftAnswer } from '../drift/result.ts';
import { graphOf } from '../drift/tool/tool-read.ts';
import { knowsEnvironment, shownIn } from '../drift/visible-attributes.ts';
import type { Surroundings } from '../model/context.ts';
import type { DriftInput, Input } from '../model/input.ts';
import type { Answer } from '../model/result.ts';

/**
 * Converts another tool's output to a drift document, offline. Unparseable input becomes the document's error, with exit code 1.
 * @throws LockkeeperError USAGE, POLICY_INVALID, KEY_INVALID
 */
export async function ingestCommand(
  invocation: DriftInput & Input<never, 'ingest' | 'beside' | 'engine'>,
  surroundings: Pick<Surroundings, 'cwd' | 'reporter' | 'redactor' | 'environment' | 'version' | 'stdin'>,
): Promise<Answer> {
  const { cwd, version } = surroundings;
  judge(invocation, cwd);
  const { ingest = '-', beside, member, engine } = invocation;
  if (ingest === '-' && beside === '-')
    throw new LockkeeperError({ code: 'USAGE', message: 'The input and --beside cannot both be read from stdin.', hint: 'Pass a file for one of them.' });
  const by = { lockkeeper: version, ...(member === undefined ? {} : { member }) };
  if (member === undefined || member === '') {
    const message = 'Pass --member <name> to say which workspace member the input belongs to.';
    return driftAnswer(
      { document: failedRead(by, 'member-required', message), problem: { code: 'DRIFT_NOT_READ', message, details: { reason: 'member-required' } } },
      invocation,
      surroundings,
    );
  }
  const key = memberKey(member, surroundings);
  const show = shownIn(invocation, cwd);
  const written = ingest === '-' ? new Date(systemClock.now()) : named(ingest, () => statSync(resolve(cwd, ingest)).mtime);
  try {
    const given = {
      bytes: await bytesAt(ingest, surroundings),
      ...(beside === undefined ? {} : { beside: await bytesAt(beside, surroundings) }),
      ...(engine === undefined ? {} : { engine }),
    };
    spareMemory(given.bytes.length + (given.beside?.length ?? 0));
    const about = { member, observedAt: written.toISOString(), show, graph: graphOf(member) };
    const output = readToolOutput(given, key === undefined ? about : { ...about, key });
    const alone = key === undefined && isPathsAlone(output.reading.records) ? [pathsAlone] : [];
    const idle = idleShown(invocation, output.reading.records, cwd);
    for (const note of [`Detected input format: ${output.kind}.`, ...output.reading.notes, ...alone, ...idle]) surroundings.reporter.note(note);
    return driftAnswer({ document: documentOf(output, { ...by, member }), read: output.reading.read, engine: output.reading.engine }, invocation, surroundings);
  } catch (error) {
    if (!(error instanceof UnreadableError)) throw error;
    const { problem } = error;
    return driftAnswer({ document: failedRead(by, 'command-failed', `${problem.code}: ${problem.message}`), problem }, invocation, surroundings);
  }
}

/** Warns about `--show` and `--env` values that match nothing. */
function idleShown({ show = [], env }: Pick<DriftInput, 'show' | 'env'>, records: readonly DriftRecord[], cwd: string): string[] {
  const types = new Set(records.map(({ resourceType }) => resourceType));
  const idle = show.filter((text) => {
    const entry = parseShowPattern(text);
    return !entry || ![...types].some((type) => coversType(entry, type));
  });
  return [
    ...idle.map((text) => `--show ${quoted(text)} has no effect: the input has no resource of that type.`),
    ...(env === undefined || knowsEnvironment(env, cwd) ? [] : [`--env has no effect: ${policyPath} has no environment ${quoted(env)}.`]),
  ];
}

const documentOf = ({ kind, reading }: ReadOutput, by: { readonly member: string; readonly lockkeeper: string }): ReadDocument =>
  readDocument(by, reading.records, { input: kind, ...(reading.notes.length === 0 ? {} : { notes: reading.notes }) });

function judge(invocation: DriftInput, cwd: string): void {
  judgePrinting(invocation, cwd);
  const { read, resource, components, stack, sim } = invocation;
  const asked = { '--read': read, '--resource': resource, '--components': components, '--stack': stack, '--sim': sim || undefined };
  const [flag] = Object.entries(asked).flatMap(([name, value]) => (value === undefined ? [] : [name]));
  if (flag === undefined) return;
  throw new LockkeeperError({
    code: 'USAGE',
    message: `${flag} cannot be used with drift ingest, which only reads existing output.`,
    hint: 'Remove the flag.',
  });
}

/** Reads a file, or all of stdin for `-`. */
async function bytesAt(path: string, { cwd, stdin }: Pick<Surroundings, 'cwd' | 'stdin'>): Promise<Uint8Array> {
  return capturedOutput(path === '-' && stdin ? await buffer(stdin()) : named(path, () => readFileSync(resolve(cwd, path))));
}

/** @throws LockkeeperError USAGE for a file that cannot be read. */
function named<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const { code = 'it is too large' } = error as NodeJS.ErrnoException;
    throw new LockkeeperError({
      code: 'USAGE',
      message: `${quoted(path)} cannot be read: ${code}.`,
      hint: 'Pass the file that the tool wrote, or - for stdin.',
    });
  }
}
