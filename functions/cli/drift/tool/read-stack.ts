import { mkdtempSync, realpathSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readDocument } from '../../../../shared/drift/format/read-document.ts';
import type { Read } from '../../../../shared/drift/format/record.ts';
import { codedError } from '../../../../shared/errors/error.ts';
import {
  graphOf,
  type RunTool,
  type ToolRead,
  type ToolReadResult,
} from '../../../../shared/iac/definition/drift-reader.ts';
import { ReadRefused } from '../../../../shared/iac/definition/refused-read.ts';
import { allTools, stackTool } from '../../../../shared/iac/stack-tools.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import { maxInputBytes } from '../../../../shared/json/input-bytes.ts';
import type { StackLine } from '../../../../shared/model/op/kinds.ts';
import { systemClock } from '../../../../shared/platform/clock.ts';
import { runCommand } from '../../../../shared/platform/secrets/run-command.ts';
import { listed, quoted } from '../../../../shared/text/quoted.ts';
import { shownCommand } from '../../../../shared/text/shell-quote.ts';
import { isoNow } from '../../../../shared/time/timestamps.ts';
import { throwIfInterrupted } from '../../../queries/interrupted.ts';
import type { Context } from '../../model/context.ts';
import type { DriftInput } from '../../model/input.ts';
import { filterRecords } from '../filter-records.ts';
import { fingerprintHint, hasPathOnlyDrift, memberKey } from '../fingerprints.ts';
import type { DriftOutcome } from '../result.ts';
import { visibleAttributes } from '../visible-attributes.ts';
import { findStackLine } from './stack-line.ts';

/** Large stacks are slow to plan, and the user can press Ctrl-C. */
const timeoutMs = 60 * 60_000;

/**
 * Reads one stack in the working tree, with the user's own tool and credentials. Does not initialize, lock or modify the folder.
 * @throws ReadRefused; Interrupted; LockkeeperError if the plan file or folder cannot be read.
 */
export async function readStack(input: DriftInput, context: Context): Promise<DriftOutcome> {
  const { member = '', resource, components } = input;
  if (components)
    throw new ReadRefused('read-unsupported', '--components is not supported for stacks. Remove the flag.');
  const { line, environment, root } = await findStackLine(input, context);
  const reader = await stackTool(line.tool).drift.reader?.();
  if (!reader) throw new ReadRefused('read-unsupported', `Only a scan of the plan reads the stacks of ${line.tool}.`);
  const read = selectRead(line, input.read);
  const folder = resolveFolder(root, line);
  const generator = generatorOf(line);
  if (generator) context.reporter.note(`Reading ${line.root.path} as ${generator} last left it.`);
  if (input.sha && input.read !== 'state')
    context.reporter.note('--sha does not select a stack’s files: drift reads them from the disk.');
  const key = memberKey(member, context);
  const show = visibleAttributes({ ...input, env: environment }, context.cwd);
  const scratch = mkdtempSync(join(tmpdir(), 'lockkeeper-drift-'));
  try {
    const observedAt = isoNow(systemClock);
    const request: ToolRead = {
      member,
      line,
      read,
      ...definedFields({ resource }),
      context: { member, observedAt, show, graph: graphOf(member), ...definedFields({ key }) },
      folder,
      scratch,
      minimumVersionOf: (tool) => stackTool(tool).minimumVersion,
      ...createToolRunner(folder, line, context),
    };
    const found = await reader(request);
    throwIfInterrupted(context.signal);
    return toOutcome(found, request, { environment, version: context.version, note: context.reporter.note });
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** @throws ReadRefused */
function selectRead({ tool }: StackLine, request: Read | undefined): Read {
  const { reads } = stackTool(tool).drift;
  const read = request ?? reads[0];
  if (read !== undefined && reads.includes(read)) return read;
  const message = `--read ${request} is not supported for ${tool}. Use ${listed(reads, 'or')}.`;
  throw new ReadRefused('read-unsupported', message);
}

/** @throws LockkeeperError PARAM_INVALID unless the path is a folder inside the repository. */
function resolveFolder(root: string, line: StackLine): string {
  const { path } = line.root;
  const folder = join(root, path);
  try {
    const [real, top] = [realpathSync(folder), realpathSync(root)];
    if (statSync(real).isDirectory() && `${real}/`.startsWith(`${top}/`)) return folder;
  } catch {}
  const generator = generatorOf(line);
  if (generator)
    throw codedError(
      'PARAM_INVALID',
      `Folder ${quoted(path)} is generated. Run ${generator} first.`,
      `If you have, fix the line’s \`path\` in the plan file.`,
    );
  const hint = 'Fix the line’s `path` in the plan file.';
  throw codedError('PARAM_INVALID', `Folder ${quoted(path)} was not found in this repository.`, hint);
}

/** What makes the stack's files. A local read does not run it, because it must not modify the working tree. */
function generatorOf({ setup, root }: StackLine): string | undefined {
  if (setup) return `the line’s \`setup\` (${shownCommand(setup.text).trim()})`;
  const [stack, unit] = `/${root.path}`.split('/.terragrunt-stack/');
  return unit === undefined
    ? undefined
    : `\`terragrunt stack generate\` in ${stack?.slice(1) || 'the repository root'}`;
}

/** The tool inherits the user's environment, except LOCKKEEPER_* and the variables that select a workspace or stack. */
function createToolRunner(
  folder: string,
  { tool }: StackLine,
  { environment, signal }: Context,
): Pick<ToolRead, 'call' | 'environment'> {
  const own = Object.entries(environment).filter(
    (one): one is [string, string] => one[1] !== undefined && !one[0].startsWith('LOCKKEEPER_'),
  );
  const selectors = allTools().map(({ stackVariable }) => stackVariable);
  const inherited = Object.fromEntries(own.filter(([name]) => !selectors.includes(name)));
  const call: RunTool = (args, variables = {}, program = tool) =>
    runCommand({
      program,
      args,
      folder,
      environment: { ...inherited, ...variables },
      timeoutMs,
      mostBytes: maxInputBytes,
      signal,
    });
  return { call, environment: inherited };
}

function toOutcome(
  { engine, read, records, notes, unread }: ToolReadResult,
  { member, resource, context, line }: ToolRead,
  by: { readonly environment: string; readonly version: string; readonly note: (text: string) => void },
): DriftOutcome {
  const { observedAt, key } = context;
  if (key === undefined && hasPathOnlyDrift(records)) by.note(fingerprintHint);
  const request =
    resource === undefined || unread !== undefined
      ? records
      : filterRecords(records, { read, resource }, { member, engine, observedAt }, context.graph);
  const about = { environment: by.environment, stack: describeStack(line), ...(notes.length === 0 ? {} : { notes }) };
  const document = readDocument({ member, lockkeeper: by.version }, request, about);
  const problem =
    unread === undefined
      ? {}
      : { unread: { code: 'DRIFT_NOT_READ', message: unread, details: { reason: 'command-failed' } } as const };
  return { document, read, engine, ...problem };
}

const describeStack = ({ tool, root: { path, stack } }: StackLine) => ({ tool, path, ...definedFields({ stack }) });
