import { readDriftStream } from '../../../drift/readers/drift-v1.ts';
import type { DriftReading, ReaderContext } from '../../../drift/readers/parsing/reading.ts';
import { isUnknownSection } from '../../../drift/readers/parsing/unknown-sections.ts';
import { inputBytes, UnreadableError } from '../../../json/input-bytes.ts';
import { childNode, mapIn, rootNode } from '../../../json/json-node.ts';
import { parseJson } from '../../../json/parse-json.ts';
import type { CommandOutcome } from '../../../ports/command-outcome.ts';
import { createRedactor } from '../../../redact/redactor.ts';
import { maskUrlPasswords } from '../../../redact/url-passwords.ts';
import type { ToolRead, ToolReadResult } from '../../definition/drift-reader.ts';
import { launchProblem, notObserved } from '../../definition/not-observed.ts';
import { exportArgs } from '../commands/arguments.ts';
import { managedUrns, parseExportedState } from '../commands/exported-state.ts';

const of = { engine: 'plunge', read: 'refresh' } as const;

const maxErrorLength = 300;

/** plunge reads one resource at a time, so a scan of the stack lists its URNs and makes one call for each. */
export async function readPlunge(request: ToolRead): Promise<ToolReadResult> {
  const { call, line, resource } = request;
  const stack = line.root.stack ?? '';
  const urns = resource === undefined ? await listUrns(request, stack) : [resource];
  if (!Array.isArray(urns)) return urns;
  const results: ToolReadResult[] = [];
  let isStopped = false;
  for (const urn of urns) {
    const single = { ...request, resource: urn };
    const args = ['drift', '--resource', urn, '--stream', '--stack', stack];
    const ended: CommandOutcome | undefined = isStopped ? undefined : await call(args, {}, 'plunge');
    if (resource !== undefined && ended && !('bytes' in ended)) return abnormalEnd(single, 'drift', ended);
    // After Ctrl-C or a timeout, the remaining calls would end the same way.
    isStopped = !ended || !('bytes' in ended) || (ended.end === 'failed' && ended.exit === 'SIGINT');
    results.push(
      ended ? resultOf(single, ended) : notObserved(single, of, 'not-reached', 'An earlier call ended abnormally.'),
    );
  }
  const unread = resource === undefined && results.every((result) => result.unread) ? results[0]?.unread : undefined;
  const records = results.flatMap((result) => result.records);
  return { ...of, records, notes: [...new Set(results.flatMap(({ notes }) => notes))], ...(unread && { unread }) };
}

async function listUrns(request: ToolRead, stack: string): Promise<string[] | ToolReadResult> {
  const ended = await request.call(exportArgs(stack, { secrets: false }), {}, 'plunge');
  if (!('bytes' in ended)) return abnormalEnd(request, 'stack export', ended);
  const failed = (why: string): ToolReadResult =>
    notObserved(request, of, 'read-failed', `${why} To read one resource, pass --resource <urn>.`);
  if (ended.end === 'failed') return failed(refusal(request, 'stack export', ended));
  try {
    const exported = parseJson(inputBytes(ended.bytes));
    // Any other JSON would pass for an empty stack.
    mapIn(childNode(rootNode(exported), 'deployment'));
    return managedUrns(parseExportedState(exported));
  } catch (error) {
    if (!(error instanceof UnreadableError)) throw error;
    return failed(`Cannot parse the output of \`plunge stack export\`: ${error.says}.`);
  }
}

function resultOf(request: ToolRead, ended: CommandOutcome): ToolReadResult {
  if (!('bytes' in ended)) return abnormalEnd(request, 'drift', ended);
  try {
    const { records, notes } = readPlungeStream(inputBytes(ended.bytes), request.context);
    const own = records.filter(({ address }) => address === request.resource);
    const found =
      own.length > 0
        ? { ...of, records: own }
        : notObserved(request, of, 'not-reached', 'plunge did not report this resource.');
    return { ...found, records: [...found.records, ...records.filter(isUnknownSection)], notes };
  } catch (error) {
    if (!(error instanceof UnreadableError)) throw error;
    const why =
      ended.end === 'failed'
        ? refusal(request, 'drift', ended)
        : `Cannot parse the output of \`plunge drift\`: ${error.says}.`;
    return notObserved(request, of, 'read-failed', why);
  }
}

function abnormalEnd(request: ToolRead, command: string, { end }: CommandOutcome): ToolReadResult {
  const fault = launchProblem('plunge', end);
  return notObserved(
    request,
    of,
    fault ? 'cannot-read' : 'read-failed',
    fault ?? `\`plunge ${command}\` ended abnormally.`,
  );
}

/** Quotes only the error's first line, without the credentials in plunge's environment. The lines after it can hold a provider's values. */
function refusal(
  { environment }: ToolRead,
  command: string,
  { exit, stderr }: Extract<CommandOutcome, { end: 'failed' }>,
): string {
  const redactor = createRedactor();
  redactor.registerEnvironment(environment);
  const lines = maskUrlPasswords(redactor.maskOutput(stderr)).trim().split(/\r?\n/);
  const error = (lines.find((text) => /^error\b/i.test(text)) ?? lines[0] ?? '')
    .slice(0, maxErrorLength)
    .toWellFormed();
  return `\`plunge ${command}\` failed (${exit})${error === '' ? '' : `: ${error.replace(/\.$/, '')}`}.`;
}

/**
 * Reads `plunge drift --resource <urn> --stream`, which already uses Lockkeeper's stream format. Records keep their status and get the
 * caller's member and graph nodes.
 * @throws UnreadableError if the stream is malformed or inconsistent.
 */
function readPlungeStream(bytes: Uint8Array, context: ReaderContext): DriftReading {
  const reading = readDriftStream(bytes, context);
  if (reading.records.some(({ engine }) => engine !== 'plunge'))
    throw new UnreadableError('it is a drift stream from an engine other than plunge');
  return reading;
}
