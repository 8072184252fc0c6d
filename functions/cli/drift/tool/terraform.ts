import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { driftRecord } from '../../../../shared/drift/format/drift-record.ts';
import { mapDriftToGraph } from '../../../../shared/drift/format/placement.ts';
import type { DriftRecord } from '../../../../shared/drift/format/record.ts';
import { inputBytes } from '../../../../shared/drift/readers/parsing/input.ts';
import { parseJson } from '../../../../shared/drift/readers/parsing/parse-json.ts';
import { UnreadableError } from '../../../../shared/drift/readers/parsing/unreadable.ts';
import { graphOfPlan } from '../../../../shared/drift/readers/terraform-graph.ts';
import { readTerraformPlan } from '../../../../shared/drift/readers/terraform-plan.ts';
import { readTerraformState } from '../../../../shared/drift/readers/terraform-state.ts';
import {
  planArgs,
  showArgs,
  terraformEnvironment,
  versionArgs,
  versionIn,
  workspaceListArgs,
  workspacesIn,
} from '../../../../shared/iac/terraform/commands.ts';
import { summarizeFailure } from '../../../../shared/iac/terraform/failure-summary.ts';
import { withEarlyVariables } from '../../../../shared/iac/terraform/variables.ts';
import type { CommandOutcome } from '../../../../shared/platform/secrets/run-command.ts';
import { ReadRefused } from '../refused-read.ts';
import { otherBackendSettings, varFilesOf } from './line-inputs.ts';
import type { ToolFound, ToolRead } from './tool-read.ts';
import { missingWords, unread, versionWords } from './unread.ts';

/**
 * Reads a Terraform or OpenTofu root from its state or from a refreshing plan, without init or a lock. If the plan fails, falls back to the
 * state.
 * @throws ReadRefused if the workspace does not exist.
 */
export async function readTerraform(asked: ToolRead): Promise<ToolFound> {
  const { tool } = asked.line;
  const read = asked.read === 'plan' ? 'plan' : 'state';
  const of = { engine: tool === 'tofu' ? 'tofu' : 'terraform', read } as const;
  const version = await asked.call(versionArgs);
  const used = version.end === 'output' ? versionIn(version.bytes.toString('utf8')) : undefined;
  const fault = missingWords(tool, version.end) ?? versionWords(asked.line, used);
  if (fault !== undefined) return unread(asked, of, 'cannot-read', fault);
  const differing = otherBackendSettings(asked);
  if (differing.length > 0) {
    const remedy = `run \`${programOf(asked)} init -reconfigure\` in ${asked.line.root.path} with the line's backend_config`;
    return unread(asked, of, 'read-failed', `This root is initialised for another state (different ${differing.join(', ')}): ${remedy}.`);
  }
  return readRoot({ ...asked, call: (args, variables) => asked.call(withEarlyVariables(args, varFilesOf(asked), tool, used ?? ''), variables) }, of);
}

/** The program to name in messages. */
const programOf = ({ line, unitFolder }: ToolRead): string => (unitFolder === undefined ? line.tool : 'terragrunt');

async function readRoot(asked: ToolRead, of: Pick<ToolFound, 'engine' | 'read'>): Promise<ToolFound> {
  const variables = await workspaceOf(asked);
  if (variables === undefined) return unread(asked, of, 'read-failed', initWords(asked));
  if (of.read === 'state') {
    const state = await stateOf(asked, variables);
    return 'failed' in state ? unread(asked, of, 'read-failed', words(asked, state.failed, 'show')) : found(of, state);
  }
  const plan = await planOf(asked, variables);
  if (!('failed' in plan)) return found(of, plan);
  const why = words(asked, plan.failed, 'plan');
  const state = await stateOf(asked, variables);
  if ('failed' in state || state.records.length === 0) return unread(asked, of, 'read-failed', why);
  return {
    ...found({ ...of, read: 'state' }, { ...state, records: state.records.map((record) => driftRecord({ ...record, fellBackFrom: 'plan' })) }),
    notes: [`${why} Showing the recorded state instead, which may differ from the live state.`, ...state.notes],
  };
}

interface Come {
  readonly records: readonly DriftRecord[];
  readonly notes: readonly string[];
}

type Came = Come | { readonly failed: CommandOutcome | UnreadableError };

const found = (of: Pick<ToolFound, 'engine' | 'read'>, { records, notes }: Come): ToolFound => ({ ...of, records, notes });

async function planOf(asked: ToolRead, variables: Record<string, string>): Promise<Came> {
  const { call, context, line, scratch, member } = asked;
  const out = join(scratch, 'plan.bin');
  const planned = await call(planArgs({ out, lock: false, varFiles: varFilesOf(asked) }), variables);
  if (planned.end !== 'output') return { failed: planned };
  const shown = await call(showArgs(out), variables);
  if (shown.end !== 'output') return { failed: shown };
  return parsed(() => {
    const document = parseJson(inputBytes(shown.bytes));
    const { records, notes } = readTerraformPlan(document, context, engineOf(line));
    return { records: mapDriftToGraph(records, graphOfPlan(document, member)), notes };
  });
}

async function stateOf({ call, context, line }: ToolRead, variables: Record<string, string>): Promise<Came> {
  const shown = await call(showArgs(), variables);
  if (shown.end !== 'output') return { failed: shown };
  return parsed(() => readTerraformState(parseJson(inputBytes(shown.bytes)), context, engineOf(line)));
}

const engineOf = ({ tool }: ToolRead['line']) => ({ engine: tool === 'tofu' ? 'tofu' : 'terraform' }) as const;

function parsed(read: () => Come): Came {
  try {
    return read();
  } catch (error) {
    if (error instanceof UnreadableError) return { failed: error };
    throw error;
  }
}

/** Never quotes the tool's output, which may contain secret values. Suggests the command that shows it instead. */
function words(asked: ToolRead, failed: CommandOutcome | UnreadableError, command: 'plan' | 'show'): string {
  const { root } = asked.line;
  const tool = programOf(asked);
  if (failed instanceof UnreadableError) return `Cannot parse the output of \`${tool} show -json\`: ${failed.says}.`;
  if (failed.end === 'timed-out') return `\`${tool} ${command}\` timed out.`;
  if (failed.end === 'too-large') return `\`${tool} ${command}\` exceeded the output size limit.`;
  const why = failed.end === 'failed' ? summarizeFailure(`${failed.bytes.toString('utf8')}\n${failed.stderr}`) : undefined;
  if (why?.needsInit) return initWords(asked);
  const at = why?.address === undefined ? '' : ` at ${why.address}`;
  const position = why?.position === undefined ? '' : ` (${why.position})`;
  return `\`${tool} ${command}\` failed${at}${position}: run \`${tool} ${command === 'plan' ? 'plan -lock=false' : 'show'}\` in ${root.path} to see why.`;
}

const initWords = (asked: ToolRead): string => `This root is not initialised: run \`${programOf(asked)} init\` in ${asked.line.root.path}.`;

/**
 * Returns the variables that select the workspace, or undefined if workspaces cannot be listed. Checks that it exists first, because the tool
 * would create it. A line without a workspace uses `default`, whichever is selected in the folder.
 */
async function workspaceOf({ call, folder, environment, line: { root, tool } }: ToolRead): Promise<Record<string, string> | undefined> {
  const variables = terraformEnvironment(root);
  if (root.stack === undefined) return { ...variables, ...(selectedElsewhere(folder, environment['TF_DATA_DIR']) ? { TF_WORKSPACE: 'default' } : {}) };
  const listed = await call(workspaceListArgs, terraformEnvironment({}));
  if (listed.end !== 'output') return undefined;
  if (workspacesIn(listed.bytes.toString('utf8')).includes(root.stack)) return variables;
  throw new ReadRefused('no-drift-read', `The ${tool} workspace ${root.stack} was not found in ${root.path}.`);
}

/** Always false for HCP Terraform, where the configuration selects the workspace. */
function selectedElsewhere(folder: string, given: string | undefined): boolean {
  const data = resolve(folder, given || '.terraform');
  const text = (name: string): string => {
    try {
      return readFileSync(join(data, name), 'utf8').trim();
    } catch {
      return '';
    }
  };
  const selected = text('environment');
  return selected !== '' && selected !== 'default' && !/"type":\s*"(?:cloud|remote)"/.test(text('terraform.tfstate'));
}
