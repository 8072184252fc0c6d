import { isUnknownSection } from '../../../../shared/drift/readers/parsing/unknown-sections.ts';
import { readPlungeStream } from '../../../../shared/drift/readers/plunge-stream.ts';
import { driftArgs } from '../../../../shared/iac/plunge/commands.ts';
import { exportArgs } from '../../../../shared/iac/pulumi/commands.ts';
import { managedUrns, parseExportedState } from '../../../../shared/iac/pulumi/exported-state.ts';
import { inputBytes } from '../../../../shared/json/input-bytes.ts';
import { childNode, mapIn, rootNode } from '../../../../shared/json/json-node.ts';
import { parseJson } from '../../../../shared/json/parse-json.ts';
import { UnreadableError } from '../../../../shared/json/unreadable.ts';
import type { CommandOutcome } from '../../../../shared/platform/secrets/run-command.ts';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { maskUrlPasswords } from '../../../../shared/redact/url-passwords.ts';
import { launchProblem, notObserved } from './not-observed.ts';
import type { ToolRead, ToolReadResult } from './tool-read.ts';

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
    const one = { ...request, resource: urn };
    const ended: CommandOutcome | undefined = isStopped ? undefined : await call(driftArgs(stack, urn), {}, 'plunge');
    if (resource !== undefined && ended && !('bytes' in ended)) return abnormalEnd(one, 'drift', ended);
    // After Ctrl-C or a timeout, the remaining calls would end the same way.
    isStopped = !ended || !('bytes' in ended) || (ended.end === 'failed' && ended.exit === 'SIGINT');
    results.push(
      ended ? resultOf(one, ended) : notObserved(one, of, 'not-reached', 'An earlier call ended abnormally.'),
    );
  }
  const unread = resource === undefined && results.every((one) => one.unread) ? results[0]?.unread : undefined;
  const records = results.flatMap((one) => one.records);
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
  const error = (lines.find((one) => /^error\b/i.test(one)) ?? lines[0] ?? '').slice(0, maxErrorLength).toWellFormed();
  return `\`plunge ${command}\` failed (${exit})${error === '' ? '' : `: ${error.replace(/\.$/, '')}`}.`;
}
