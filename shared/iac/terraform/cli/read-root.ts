import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { driftRecord } from '../../../drift/format/drift-record.ts';
import { mapDriftToGraph } from '../../../drift/format/placement.ts';
import { graphOfPlan } from '../../../drift/readers/terraform-graph.ts';
import { readTerraformPlan } from '../../../drift/readers/terraform-plan.ts';
import { readTerraformState } from '../../../drift/readers/terraform-state.ts';
import { orUndefined } from '../../../errors/error.ts';
import { valueAt } from '../../../json/attribute-path.ts';
import { inputBytes, UnreadableError } from '../../../json/input-bytes.ts';
import { type Json, tryParseJson } from '../../../json/json-value.ts';
import { parseJson } from '../../../json/parse-json.ts';
import type { CommandOutcome } from '../../../ports/command-outcome.ts';
import type { ToolRead, ToolReadResult } from '../../definition/drift-reader.ts';
import { launchProblem, notObserved, versionProblem } from '../../definition/not-observed.ts';
import { ReadRefused } from '../../definition/refused-read.ts';
import {
  planArgs,
  showArgs,
  terraformEnvironment,
  versionArgs,
  versionIn,
  workspaceListArgs,
  workspacesIn,
} from '../commands/arguments.ts';
import { withEarlyVariables } from '../commands/variables.ts';
import { readAttributeUses } from '../configuration/module-files.ts';
import { otherBackendSettings, varFilesOf, writeValues } from './line-inputs.ts';

/**
 * Reads a Terraform or OpenTofu root from its state or from a refreshing plan, without init or a lock. If the plan fails, falls back to the
 * state.
 * @throws ReadRefused if the workspace does not exist.
 */
export async function readTerraform(request: ToolRead): Promise<ToolReadResult> {
  writeValues(request);
  const { tool } = request.line;
  const read = request.read === 'plan' ? 'plan' : 'state';
  const of = { ...engineOf(request.line), read } as const;
  const version = await request.call(versionArgs);
  const used = version.end === 'output' ? versionIn(version.bytes.toString('utf8')) : undefined;
  const fault = launchProblem(tool, version.end) ?? versionProblem(request, used);
  if (fault !== undefined) return notObserved(request, of, 'cannot-read', fault);
  const differing = otherBackendSettings(request);
  if (differing.length > 0) {
    const remedy = `run \`${programOf(request)} init -reconfigure\` in ${request.line.root.path} with the line's backend_config`;
    const detail = `This root is initialised for another state (different ${differing.join(', ')}): ${remedy}.`;
    return notObserved(request, of, 'read-failed', detail);
  }
  const call: ToolRead['call'] = (args, variables) =>
    request.call(withEarlyVariables(args, varFilesOf(request), tool, used ?? ''), variables);
  return readRoot({ ...request, call }, of);
}

/** The program to name in messages. */
const programOf = ({ line, unitFolder }: ToolRead): string => (unitFolder === undefined ? line.tool : 'terragrunt');

async function readRoot(request: ToolRead, of: Pick<ToolReadResult, 'engine' | 'read'>): Promise<ToolReadResult> {
  const variables = await workspaceVariables(request);
  if (variables === undefined) return notObserved(request, of, 'read-failed', initHint(request));
  if (of.read === 'state') {
    const state = await readFromState(request, variables);
    return 'failed' in state
      ? notObserved(request, of, 'read-failed', explainFailure(request, state.failed, 'show'))
      : { ...of, records: state.records, notes: state.notes };
  }
  const plan = await readFromPlan(request, variables);
  if (!('failed' in plan)) return { ...of, ...plan };
  const why = explainFailure(request, plan.failed, 'plan');
  const state = await readFromState(request, variables);
  if ('failed' in state || state.records.length === 0) return notObserved(request, of, 'read-failed', why);
  const records = state.records.map((record) => driftRecord({ ...record, fellBackFrom: 'plan' }));
  const note = `${why} Showing the recorded state instead, which may differ from the live state.`;
  return { ...of, read: 'state', records, notes: [note, ...state.notes] };
}

type ParsedRecords = Pick<ToolReadResult, 'records' | 'notes'>;

type ReadAttempt = ParsedRecords | { readonly failed: CommandOutcome | UnreadableError };

async function readFromPlan(request: ToolRead, variables: Record<string, string>): Promise<ReadAttempt> {
  const { call, context, line, scratch, member, folder, environment } = request;
  const out = join(scratch, 'plan.bin');
  const planned = await call(planArgs({ out, lock: false, varFiles: varFilesOf(request) }), variables);
  if (planned.end !== 'output') return { failed: planned };
  const shown = await call(showArgs(out), variables);
  if (shown.end !== 'output') return { failed: shown };
  return parsed(() => {
    const document = parseJson(inputBytes(shown.bytes));
    const uses = readAttributeUses(folder, resolve(folder, environment['TF_DATA_DIR'] || '.terraform'), line.tool);
    const { records, notes } = readTerraformPlan(document, context, { ...engineOf(line), uses });
    return { records: mapDriftToGraph(records, graphOfPlan(document, member)), notes };
  });
}

async function readFromState(
  { call, context, line }: ToolRead,
  variables: Record<string, string>,
): Promise<ReadAttempt> {
  const shown = await call(showArgs(), variables);
  if (shown.end !== 'output') return { failed: shown };
  return parsed(() => readTerraformState(parseJson(inputBytes(shown.bytes)), context, engineOf(line)));
}

const engineOf = ({ tool }: ToolRead['line']) => ({ engine: tool === 'tofu' ? 'tofu' : 'terraform' }) as const;

function parsed(read: () => ParsedRecords): ReadAttempt {
  try {
    return read();
  } catch (error) {
    if (error instanceof UnreadableError) return { failed: error };
    throw error;
  }
}

/** Never quotes the tool's output, which may contain secret values. Suggests the command that shows it instead. */
function explainFailure(request: ToolRead, failed: CommandOutcome | UnreadableError, command: 'plan' | 'show'): string {
  const { root } = request.line;
  const tool = programOf(request);
  if (failed instanceof UnreadableError) return `Cannot parse the output of \`${tool} show -json\`: ${failed.says}.`;
  if (failed.end === 'timed-out') return `\`${tool} ${command}\` timed out.`;
  if (failed.end === 'too-large') return `\`${tool} ${command}\` exceeded the output size limit.`;
  const why =
    failed.end === 'failed' ? summarizeFailure(`${failed.bytes.toString('utf8')}\n${failed.stderr}`) : undefined;
  if (why?.needsInit) return initHint(request);
  const at = why?.address === undefined ? '' : ` at ${why.address}`;
  const position = why?.position === undefined ? '' : ` (${why.position})`;
  return `\`${tool} ${command}\` failed${at}${position}: run \`${tool} ${command === 'plan' ? 'plan -lock=false' : 'show'}\` in ${root.path} to see why.`;
}

const initHint = (request: ToolRead): string =>
  `This root is not initialised: run \`${programOf(request)} init\` in ${request.line.root.path}.`;

/**
 * Returns the variables that select the workspace, or undefined if workspaces cannot be listed. Checks that it exists first, because the tool
 * would create it. A line without a workspace uses `default`, whichever is selected in the folder.
 */
async function workspaceVariables(request: ToolRead): Promise<Record<string, string> | undefined> {
  const { call, folder, environment } = request;
  const { root, tool } = request.line;
  const variables = terraformEnvironment(root);
  if (root.stack === undefined)
    return {
      ...variables,
      ...(isOtherWorkspaceSelected(folder, environment['TF_DATA_DIR']) ? { TF_WORKSPACE: 'default' } : {}),
    };
  const listed = await call(workspaceListArgs, terraformEnvironment({}));
  if (listed.end !== 'output') return undefined;
  if (workspacesIn(listed.bytes.toString('utf8')).includes(root.stack)) return variables;
  throw new ReadRefused('no-drift-read', `The ${tool} workspace ${root.stack} was not found in ${root.path}.`);
}

/** Always false for HCP Terraform, where the configuration selects the workspace. */
function isOtherWorkspaceSelected(folder: string, given: string | undefined): boolean {
  const data = resolve(folder, given || '.terraform');
  const text = (name: string): string => orUndefined(() => readFileSync(join(data, name), 'utf8').trim()) ?? '';
  const selected = text('environment');
  return selected !== '' && selected !== 'default' && !/"type":\s*"(?:cloud|remote)"/.test(text('terraform.tfstate'));
}

/** The publishable facts about a Terraform or OpenTofu failure. Excludes the error text, which may contain secrets. */
interface FailureSummary {
  /** The tool asks for `init` because a module, provider or backend is not initialized. */
  readonly needsInit: boolean;
  /** The resource that an error is about. */
  readonly address?: string;
  /** File and line of the same error, as `main.tf:3`. */
  readonly position?: string;
}

/** @param printed `-json` events, possibly mixed with plain text. */
function summarizeFailure(printed: string): FailureSummary {
  const errors = printed.split('\n').flatMap(errorOn);
  const about = errors.find((error) => error.address ?? error.position);
  // Plain-text errors have box-drawing borders and can wrap anywhere.
  const plain = printed.replace(/[│╷╵\s]+/g, ' ');
  return { needsInit: /\b(?:terraform|tofu) init\b/.test(plain), ...about };
}

function errorOn(line: string): Omit<FailureSummary, 'needsInit'>[] {
  if (!line.startsWith('{')) return [];
  const event = (tryParseJson(line) ?? null) as Json;
  const field = (...segments: string[]): Json | undefined => valueAt(event, ['diagnostic', ...segments]);
  if (field('severity') !== 'error') return [];
  const [address, file, row] = [field('address'), field('range', 'filename'), field('range', 'start', 'line')];
  return [
    {
      ...(typeof address === 'string' ? { address } : {}),
      ...(typeof file === 'string' && typeof row === 'number' ? { position: `${file}:${row}` } : {}),
    },
  ];
}
