import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DriftRecord } from '../../../drift/format/record.ts';
import type { DriftReading } from '../../../drift/readers/parsing/reading.ts';
import { isUnknownSection } from '../../../drift/readers/parsing/unknown-sections.ts';
import { orUndefined } from '../../../errors/error.ts';
import { inputBytes, UnreadableError } from '../../../json/input-bytes.ts';
import type { CommandOutcome } from '../../../ports/command-outcome.ts';
import type { ToolRead, ToolReadResult } from '../../definition/drift-reader.ts';
import { launchProblem, notObserved, versionProblem } from '../../definition/not-observed.ts';
import { ReadRefused } from '../../definition/refused-read.ts';
import {
  noSuchStackExitCode,
  pulumiEnvironment,
  refreshArgs,
  streamingEnvironment,
  versionArgs,
} from '../commands/arguments.ts';
import { refreshFailedNote } from '../refresh/findings.ts';
import { readPulumiStream } from '../refresh/stream.ts';
import { readPlunge } from './plunge.ts';

const of = { engine: 'pulumi', read: 'refresh' } as const;

const maxIndividualRetries = 100;

/**
 * Previews a refresh, which changes nothing and takes no lock. Pulumi stops at the first resource that fails, so the remaining ones are
 * retried individually.
 * @throws ReadRefused if the stack does not exist.
 */
export async function readPulumi(request: ToolRead): Promise<ToolReadResult> {
  if (isOnPlunge(request.folder)) return readPlunge(request);
  const { resource } = request;
  const version = await request.call(versionArgs);
  const fault =
    launchProblem('pulumi', version.end) ??
    versionProblem(request, version.end === 'output' ? version.bytes.toString('utf8').trim() : undefined);
  if (fault !== undefined) return notObserved(request, of, 'cannot-read', fault);
  const first = await refresh(request, resource);
  if ('failed' in first) return notObserved(request, of, 'read-failed', first.failed);
  const records = new Map(first.records.map((record) => [record.address, record]));
  const missed =
    resource === undefined
      ? first.records
          .filter((record) => record.status === 'not-observed' && !isUnknownSection(record))
          .slice(0, maxIndividualRetries)
      : [];
  for (const { address } of missed) {
    const retried = await refresh(request, address);
    const found =
      'failed' in retried
        ? undefined
        : retried.records.find((record) => record.address === address && record.status !== 'not-observed');
    if (found) records.set(address, found);
  }
  const selected = [...records.values()].filter(({ address }) => resource === undefined || address === resource);
  if (resource !== undefined && selected.length === 0)
    return notObserved(request, of, 'not-reached', 'The refresh did not report this resource.');
  const notes = allObserved([...records.values()])
    ? first.notes.filter((note) => note !== refreshFailedNote)
    : first.notes;
  const unknown = resource === undefined ? [] : first.records.filter(isUnknownSection);
  return { ...of, records: [...selected, ...unknown], notes };
}

const allObserved = (records: readonly DriftRecord[]): boolean =>
  records.every(({ status }) => status !== 'not-observed');

async function refresh(
  { call, line: { root }, context, scratch }: ToolRead,
  target: string | undefined,
): Promise<DriftReading | { readonly failed: string }> {
  const stack = root.stack ?? '';
  const args = refreshArgs(stack, target);
  // Such a stack may have no settings file, and Pulumi would write one with a new key into the working tree.
  const ended = await (root.creates || root.configFrom
    ? call([...args, '--config-file', join(scratch, 'settings.yaml')], {
        ...pulumiEnvironment,
        ...streamingEnvironment,
      })
    : call(args, streamingEnvironment));
  if (ended.end !== 'output' && ended.end !== 'failed')
    return {
      failed: `\`pulumi refresh\` ${ended.end === 'timed-out' ? 'timed out' : 'exceeded the output size limit'}.`,
    };
  if (ended.end === 'failed' && ended.exit === `exit ${noSuchStackExitCode}`)
    throw new ReadRefused('no-drift-read', `Pulumi stack ${stack} was not found in ${root.path}.`);
  try {
    return readPulumiStream(inputBytes(ended.bytes), context);
  } catch (error) {
    if (!(error instanceof UnreadableError)) throw error;
    if (ended.end === 'failed') return { failed: explainFailure(ended, root) };
    return { failed: `Cannot parse the output of \`pulumi refresh\`: ${error.says}.` };
  }
}

/** Never quotes Pulumi's output, which may contain secret values. */
function explainFailure(
  { stderr }: Extract<CommandOutcome, { readonly end: 'failed' }>,
  { path, stack = '' }: ToolRead['line']['root'],
): string {
  const see = `run \`pulumi refresh --preview-only --stack ${stack}\` in ${path} to see why`;
  if (/\bpassphrase\b/.test(stderr))
    return 'Pulumi could not decrypt the stack’s secrets: set PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE.';
  if (/\b(?:pulumi install|npm install|install dependencies)\b/.test(stderr))
    return `The project's packages are not installed: run \`pulumi install\` in ${path}.`;
  if (/\b(?:pulumi login|PULUMI_ACCESS_TOKEN)\b/.test(stderr))
    return 'Pulumi is not signed in to the stack’s backend: run `pulumi login`.';
  return `\`pulumi refresh\` failed before it had read anything: ${see}.`;
}

/** A project with a plunge backend must be read with plunge instead of Pulumi. */
function isOnPlunge(folder: string): boolean {
  const texts = ['Pulumi.yaml', 'Pulumi.yml'].map((name) =>
    orUndefined(() => readFileSync(join(folder, name), 'utf8')),
  );
  return /^backend:\s*(?:\n\s+.*)*?\n\s+url:\s*["']?plunge/m.test(texts[0] ?? texts[1] ?? '');
}
