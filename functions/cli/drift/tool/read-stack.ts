import { mkdtempSync, realpathSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readDocument } from '../../../../shared/drift/format/read-document.ts';
import type { Read } from '../../../../shared/drift/format/record.ts';
import { maxInputBytes } from '../../../../shared/drift/readers/parsing/input.ts';
import { LockkeeperError } from '../../../../shared/errors/error.ts';
import { listed, quoted } from '../../../../shared/errors/quoted.ts';
import type { StackLine } from '../../../../shared/model/op/op.ts';
import { systemClock } from '../../../../shared/platform/clock.ts';
import { runCommand } from '../../../../shared/platform/secrets/run-command.ts';
import type { Surroundings } from '../../model/context.ts';
import type { DriftInput } from '../../model/input.ts';
import { throwIfInterrupted } from '../../model/interrupted.ts';
import { only } from '../filter-records.ts';
import { isPathsAlone, memberKey, pathsAlone } from '../fingerprints.ts';
import { ReadRefused } from '../refused-read.ts';
import type { Printed } from '../result.ts';
import { shownIn } from '../visible-attributes.ts';
import { writeValues } from './line-inputs.ts';
import { readPulumi } from './pulumi.ts';
import { stackAtHand } from './stack-line.ts';
import { readTerraform } from './terraform.ts';
import { readTerragrunt } from './terragrunt.ts';
import { type Call, graphOf, type ToolFound, type ToolRead } from './tool-read.ts';

/** Large stacks are slow to plan, and the user can press Ctrl-C. */
const timeoutMs = 60 * 60_000;

/**
 * Reads one stack in the working tree, with the user's own tool and credentials. Does not initialize, lock or modify the folder.
 * @throws ReadRefused; Interrupted; LockkeeperError if the plan file or folder cannot be read.
 */
export async function readStack(invocation: DriftInput, surroundings: Surroundings): Promise<Printed> {
  const { member = '', resource, components } = invocation;
  if (components) throw new ReadRefused('read-unsupported', '--components is not supported for stacks. Remove the flag.');
  const { line, environment, root } = await stackAtHand(invocation, surroundings);
  const read = readOf(line, invocation.read);
  const folder = folderOf(root, line);
  const key = memberKey(member, surroundings);
  const show = shownIn({ ...invocation, env: environment }, surroundings.cwd);
  const scratch = mkdtempSync(join(tmpdir(), 'lockkeeper-drift-'));
  try {
    const observedAt = new Date(systemClock.now()).toISOString();
    const asked: ToolRead = {
      member,
      line,
      read,
      ...(resource === undefined ? {} : { resource }),
      context: { member, observedAt, show, graph: graphOf(member), ...(key === undefined ? {} : { key }) },
      folder,
      scratch,
      ...callIn(folder, line, surroundings),
    };
    const found = await readWithTool(asked);
    throwIfInterrupted(surroundings.signal);
    return printed(found, asked, { environment, version: surroundings.version, note: surroundings.reporter.note });
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** @throws ReadRefused */
function readOf({ tool }: StackLine, asked: Read | undefined): Read {
  const reads: readonly Read[] = tool === 'pulumi' ? ['refresh'] : ['state', 'plan'];
  const read = asked ?? reads[0];
  if (read !== undefined && reads.includes(read)) return read;
  throw new ReadRefused('read-unsupported', `--read ${asked} is not supported for ${tool}. Use ${listed(reads, 'or')}.`);
}

/** @throws LockkeeperError PARAM_INVALID unless the path is a folder inside the repository. */
function folderOf(root: string, { root: { path } }: StackLine): string {
  const folder = join(root, path);
  try {
    const [real, top] = [realpathSync(folder), realpathSync(root)];
    if (statSync(real).isDirectory() && `${real}/`.startsWith(`${top}/`)) return folder;
  } catch {}
  throw new LockkeeperError({
    code: 'PARAM_INVALID',
    message: `Folder ${quoted(path)} was not found in this repository.`,
    hint: 'Fix the line’s `path` in the plan file.',
  });
}

/** The tool inherits the user's environment, except LOCKKEEPER_* and the variables that select a workspace or stack. */
function callIn(folder: string, { tool }: StackLine, { environment, signal }: Surroundings): Pick<ToolRead, 'call' | 'environment'> {
  const own = Object.entries(environment).filter((one): one is [string, string] => one[1] !== undefined && !one[0].startsWith('LOCKKEEPER_'));
  const seen = Object.fromEntries(own.filter(([name]) => name !== 'TF_WORKSPACE' && name !== 'PULUMI_STACK'));
  const call: Call = (args, variables = {}, program = tool) =>
    runCommand({ program, args, folder, environment: { ...seen, ...variables }, timeoutMs, mostBytes: maxInputBytes, signal });
  return { call, environment: seen };
}

function readWithTool(asked: ToolRead): Promise<ToolFound> {
  if (asked.line.tool === 'pulumi') return readPulumi(asked);
  if (asked.line.tool === 'terragrunt') return readTerragrunt(asked);
  writeValues(asked);
  return readTerraform(asked);
}

function printed(
  { engine, read, records, notes, unread }: ToolFound,
  { member, resource, context, line }: ToolRead,
  by: { readonly environment: string; readonly version: string; readonly note: (text: string) => void },
): Printed {
  const { observedAt, key } = context;
  if (key === undefined && isPathsAlone(records)) by.note(pathsAlone);
  const asked = resource === undefined || unread !== undefined ? records : only(records, { read, resource }, { member, engine, observedAt }, context.graph);
  const about = { environment: by.environment, stack: stackWords(line), ...(notes.length === 0 ? {} : { notes }) };
  const document = readDocument({ member, lockkeeper: by.version }, asked, about);
  const problem = unread === undefined ? {} : { unread: { code: 'DRIFT_NOT_READ', message: unread, details: { reason: 'command-failed' } } as const };
  return { document, read, engine, ...problem };
}

const stackWords = ({ tool, root: { path, stack } }: StackLine) => ({ tool, path, ...(stack === undefined ? {} : { stack }) });
