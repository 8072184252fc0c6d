/** A preview applies nothing, so it plans a stack at once, with what the plans of its upstream stacks know. A release waits for them instead. */

import { together } from '../../async/together.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { decryptObject } from '../../iac/jobs/encrypted-object.ts';
import { savedPlansPrefix, storeEncryptedObject, unwrapObjectKey } from '../../iac/jobs/stored-object.ts';
import { stackTool } from '../../iac/stack-tools.ts';
import type { StackPlan, ToolFailureCause, ToolOutcome, ToolWork } from '../../model/iac/tool-work.ts';
import type { Assumptions, ChangedStack, NextState, UpstreamGaps, UpstreamReport } from '../../model/iac/upstream.ts';
import { asStackSpec, stackJobOf } from '../../model/kinds/stack.ts';
import { pendingIn } from '../../model/op/value.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { StackJobRecord } from '../../model/run/lines/stack-job.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { leaves } from '../../plan/resolve.ts';
import type { InspectContext } from '../inspect/ownership/context.ts';
import { registerOutput } from '../values/encrypted-outputs.ts';
import { type ResolvedStack, requireToolPorts, type StackContext } from './job/job.ts';

type Context = StackContext & Pick<InspectContext, 'line' | 'params'>;

/** Asks the job of an upstream stack for the state that its plan would leave. */
export const describesState = ({ run, line }: Context): Pick<ToolWork, 'describesState'> =>
  traitsOf(run).assumesOutputs && asStackSpec(line.spec)?.links?.hasDownstream ? { describesState: true } : {};

/** The run's own key encrypts it, so nobody can read it once the run has ended. */
export async function storeNextState(
  job: Context,
  { given }: ResolvedStack,
  { next }: StackPlan,
): Promise<Pick<StackJobRecord, 'next'>> {
  const { ports, run, secrets } = job;
  if (!next || !describesState(job).describesState) return {};
  const bytes = Buffer.from(JSON.stringify(given.inexact ? withoutStandIns(job, next) : next));
  const store = { objects: requireToolPorts(ports).objects, keys: { sealing: secrets.ofOutputs } };
  return { next: await storeEncryptedObject(store, `${savedPlansPrefix}outputs/${run.id}/`, ports.ids.fresh(), bytes) };
}

/** A secret output that changes may come from the stand-in for a secret. */
function withoutStandIns({ ports }: Context, next: NextState): NextState {
  const outputs = Object.entries(next.outputs).map(([name, output]) => {
    const isSecret = output.sensitive || ports.redactor.contains(output.value);
    const isKept = !isSecret || next.before?.[name]?.value === output.value;
    return [name, isKept ? output : { value: 'null', unknown: 'true', sensitive: true }] as const;
  });
  return { ...next, outputs: Object.fromEntries(outputs) };
}

/** The line's variables that wait for outputs. Undefined if anything else does, or if the tool takes no unknown value. */
export function unknownVariables(
  { params }: Pick<Context, 'params'>,
  tool: string,
): Assumptions['unknownVariables'] | undefined {
  const unknown = new Map<string, string[]>();
  for (const { path, value } of leaves(params).filter((leaf) => leaf.value.kind === 'pending')) {
    const [param, name] = path.split(/[.[]/);
    if (param !== 'variables' || name === undefined || !stackTool(tool).takesAssumptions) return undefined;
    unknown.set(name, [...(unknown.get(name) ?? []), ...pendingIn(value)]);
  }
  return Object.fromEntries(unknown);
}

/**
 * The input of a job whose tool can take other outputs than today's. Registers the sensitive ones for masking.
 * @throws LockkeeperError SEAL_UNREADABLE
 */
export async function readAssumptions(
  job: Context,
  { stack }: ResolvedStack,
  changed: readonly RunLine[],
  upstream: readonly RunLine[],
): Promise<Pick<ToolWork, 'assumes'>> {
  if (!stackTool(stack.tool).takesAssumptions) return {};
  const stacks = await together(changed.map((line) => changedStack(job, line)));
  const hasDoubt = upstream.some(({ result }) => result?.upstream?.today !== undefined);
  return { assumes: { stacks, unknownVariables: unknownVariables(job, stack.tool) ?? {}, hasDoubt } };
}

async function changedStack({ ports, secrets }: Context, { spec, result }: RunLine): Promise<ChangedStack> {
  const { next: stored, key = '' } = stackJobOf(result) ?? {};
  const { path } = spec.params;
  const stack = { line: spec.id, path: typeof path === 'string' ? path : key.replace(/[#@].*/s, '') };
  if (!stored) return stack;
  const object = await requireToolPorts(ports).objects.get(stored.object);
  if (!object)
    throw new LockkeeperError({ code: 'SEAL_UNREADABLE', message: `The planned outputs of line ${spec.id} are gone.` });
  const opened = decryptObject(object.body, unwrapObjectKey({ sealing: secrets.ofOutputs }, stored));
  const next = JSON.parse(opened.toString('utf8')) as NextState;
  for (const [name, { value, sensitive }] of [...Object.entries(next.outputs), ...Object.entries(next.before ?? {})])
    if (sensitive)
      JSON.parse(value, (_key, part: unknown) => {
        if (typeof part === 'string') registerOutput(ports, part, `output ${spec.id}.${name}`);
        return part;
      });
  return { ...stack, next };
}

export function upstreamReport(changed: readonly string[], gaps: UpstreamGaps): UpstreamReport {
  const { unknown = [], today = [], dataSources = [] } = gaps;
  return {
    changed,
    ...(unknown.length > 0 && { unknown: [...new Set(unknown)].sort() }),
    ...(today.length > 0 && { today: [...new Set(today)] }),
    ...(dataSources.length > 0 && { dataSources }),
  };
}

/** No upstream apply can end these. */
const certainCauses: ReadonlySet<ToolFailureCause> = new Set([
  'source-unusable',
  'output-missing',
  'no-backend',
  'policy-denied',
  'target-missing',
]);

/**
 * Whether a line that failed would also fail after the upstream stacks are applied. If the engine refused its plan, that holds only for a tool
 * which saw more than what exists today.
 */
export const isCertainFailure = (outcome: Exclude<ToolOutcome, { did: 'applied' }>): boolean =>
  outcome.did === 'planned' ? outcome.plan.gaps !== undefined : (outcome.isCertain ?? certainCauses.has(outcome.cause));
