/** Converts a tool job's outcome to line result fields. */

import { causeText } from '../../../drift/format/causes.ts';
import { hasDrifted } from '../../../drift/format/record.ts';
import type { Problem } from '../../../errors/error.ts';
import {
  savedPlansPrefix,
  storeEncryptedObject,
  storeUserReadableObject,
  toolOutputPrefix,
} from '../../../iac/jobs/stored-object.ts';
import { editedPathOf, writtenPaths } from '../../../model/iac/edited-paths.ts';
import { type StateFacts, stateId } from '../../../model/iac/state-facts.ts';
import type {
  EncryptedObjectRef,
  StackChange,
  StackPlan,
  ToolFailure,
  ToolOutcome,
  ToolWarning,
} from '../../../model/iac/tool-work.ts';
import { stackEntryOf, stackPart } from '../../../model/kinds/stack.ts';
import type { DriftItem } from '../../../model/ledger/drift.ts';
import { identityHash } from '../../../model/ledger/identity.ts';
import { jobOutputsOf, withJobOutput } from '../../../model/run/lines/job-outputs.ts';
import type { JobOutcome, LineResult, NamedResource, StackPart } from '../../../model/run/lines/line-result.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import type { StackJobRecord, StackSettings } from '../../../model/run/lines/stack-job.ts';
import { isScan } from '../../../model/run/purpose/purpose.ts';
import { excludedStackNote } from '../../../model/run/report.ts';
import { withoutIgnored } from '../../../model/scan/ignored.ts';
import type { ScannedLine } from '../../../model/scan/scanned-line.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { saveLine } from '../../../store/runs/run-store.ts';
import { foreignText } from '../../../text/quoted.ts';
import type { InspectContext } from '../../inspect/ownership/context.ts';
import { emptyResult } from '../../values/job-outcomes.ts';
import { inStack, stackChanges } from '../changes/effects.ts';
import { type ResolvedStack, requireToolPorts, stackLabel } from './job.ts';
import { currentOutputs } from './outputs.ts';
import { mostAddresses, partialApplyNotes, toolOutputStep } from './problem.ts';
import { standInWarnings } from './stand-ins.ts';

/** Stores the tool output and returns the fields common to all stack results. */
export async function stackResult(
  ports: WorkerPorts,
  at: { readonly run: string; readonly line: string },
  { identity, given }: Pick<ResolvedStack, 'identity' | 'given'>,
  outcome: ToolOutcome | undefined,
): Promise<StackPart> {
  const printed = outcome && outputWithProgress(outcome);
  const toolOutput = printed ? await storeToolOutput(ports, at, printed) : undefined;
  const plan = outcome?.did === 'failed' ? outcome.planned : outcome?.plan;
  const diff = plan?.diff ? await storeToolOutput(ports, at, plan.diff) : undefined;
  const json = outcome?.did === 'planned' ? await storePlanJson(ports, at.run, outcome.plan) : undefined;
  const warnings = [...(outcome?.warnings ?? []), ...watchWarnings(given), ...standInWarnings(given, plan)].map(
    ({ code, message }) => ({
      code,
      message: ports.redactor.mask(message),
    }),
  );
  return stackPart({
    key: identity.key,
    ...(outcome?.observed?.parts && { parts: outcome.observed.parts }),
    ...(warnings.length > 0 ? { warnings } : {}),
    ...(toolOutput ? { toolOutput } : {}),
    ...(diff ? { diff } : {}),
    ...(json ? { json } : {}),
  });
}

async function storePlanJson(ports: WorkerPorts, run: string, { json }: StackPlan): Promise<StackJobRecord['json']> {
  if (json === undefined) return undefined;
  const prefix = `${savedPlansPrefix}json/${run}/`;
  return storeEncryptedObject(requireToolPorts(ports), prefix, ports.ids.fresh(), Buffer.from(json, 'base64'));
}

const watchWarnings = ({ watched }: StackSettings): ToolWarning[] =>
  watched && 'reason' in watched
    ? [{ code: 'TOOL_WARNING', message: `\`when_changed\` cannot skip this stack: ${watched.reason}.` }]
    : [];

/** Tool output is stored masked and encrypted, for authorized users only. */
export const storeToolOutput = (
  ports: WorkerPorts,
  { run, line }: { readonly run: string; readonly line: string },
  toolOutput: string,
): Promise<EncryptedObjectRef> =>
  storeUserReadableObject(
    requireToolPorts(ports),
    `${toolOutputPrefix}${run}/${line}/`,
    ports.ids.fresh(),
    Buffer.from(ports.redactor.mask(toolOutput)),
  );

/** For a job whose output no result will name. Call it before the job's record is closed, so that a crash loses nothing. */
export async function keepJobOutput(
  ports: WorkerPorts,
  line: RunLine,
  output: EncryptedObjectRef | undefined,
): Promise<void> {
  if (output) await saveLine(ports, line, { jobOutputs: withJobOutput(jobOutputsOf(line), output) });
}

/** Names the stack and, once a plan has found it, its state, to detect conflicts between lines. */
export function stackNames(
  { identity, stack }: ResolvedStack,
  writes: boolean,
  owns: boolean,
  found?: StateFacts,
): readonly NamedResource[] {
  const use = { ...(writes ? { writes: true as const } : {}), ...(owns ? { owns: true as const } : {}) };
  const state = found?.location === undefined ? [] : [{ identity: stateId(found), label: 'one state', ...use }];
  return [{ identity: identityHash(identity), label: stackLabel(stack), ...use }, ...state];
}

export const isOverridable = ({ code }: Problem): boolean => code === 'DRIFT_CHANGED' || code === 'ADOPT_REQUIRED';

/** A line that waits for `adopt` or `reconcile` shows what that would change. */
export function blockedChanges(
  line: Parameters<typeof stackDrift>[0],
  { identity: { key } }: ResolvedStack,
  plan: StackPlan,
  problem: Problem,
): Partial<Pick<LineResult, 'changes' | 'drift'>> {
  if (!isOverridable(problem)) return {};
  return {
    changes: stackChanges(key, plan),
    drift: problem.code === 'DRIFT_CHANGED' ? stackDrift(line, key, plan) : [],
  };
}

/** Drift items for stack resources that differ from the tool's state. An approver still sees an ignored edit that the plan overwrites. */
export function stackDrift(
  line: Pick<RunLine['spec'], 'id' | 'adapter' | 'op' | 'ignores'>,
  stack: string,
  plan: Pick<StackPlan, 'drift' | 'changes'>,
): DriftItem[] {
  const changes = new Map(plan.changes.map((change) => [change.address, change]));
  return plan.drift.filter(hasDrifted).flatMap((found): DriftItem[] => {
    const { record } = withoutIgnored(found, stack, line.ignores ?? []);
    const { address, attributes = [] } = record;
    const change = changes.get(address);
    const overwritten = writtenPaths(found.attributes ?? [], change);
    const isWritten = found.attributes?.length ? overwritten.length > 0 : change !== undefined;
    if (!hasDrifted(record) && !isWritten) return [];
    const kind = found.status === 'missing' ? 'missing' : 'changed';
    const parts = attributes.flatMap(({ part }) => part ?? []);
    const edited = [...new Set([...attributes, ...overwritten])];
    const isOnlyParts = parts.length > 0 && edited.every(({ part }) => part !== undefined);
    const kept =
      parts.length > 0 && !change?.actions.includes('delete')
        ? '. Updating it does not remove the policy, rule or setting that was added to it'
        : '';
    const what = found.cause
      ? causeText(found.cause, kind === 'missing')
      : `${kind === 'changed' ? 'changed' : 'deleted'} outside Lockkeeper`;
    const message = hasDrifted(record)
      ? `${foreignText(address)} was ${what}${kept}.`
      : `${foreignText(address)} has drift that \`drift.ignore\` lists, and the plan overwrites it.`;
    return [
      {
        kind,
        adapter: line.adapter,
        op: line.op,
        line: line.id,
        resource: { key: inStack(stack, address), label: address },
        ...(isOnlyParts && { parts }),
        ...(edited.length > 0 && { edited: edited.map(editedPathOf) }),
        message,
      },
    ];
  });
}

/** For a stack that its own configuration switches off, as Terragrunt's `exclude` does. Lines that depend on it still run. */
export const exclusionText = ({ message }: ToolFailure): string => `excluded ${foreignText(message)}`;

export function excludedResult(
  job: InspectContext,
  resolved: ResolvedStack,
  failure: ToolFailure,
  toolResult: StackPart,
): JobOutcome {
  const { run, line, ledger } = job;
  const { id } = line.spec;
  const why = exclusionText(failure);
  const hint = 'Remove the exclusion, or the reference to this output.';
  const stored = currentOutputs(job, failure.planned?.outputs ?? {}, { why, hint });
  return {
    result: {
      ...emptyResult,
      status: 'unchanged',
      ...stored.result,
      notes: { [excludedStackNote]: `${foreignText(failure.message)}, so it was neither planned nor applied` },
      names: stackNames(resolved, false, stackEntryOf(ledger, resolved.identity) !== undefined),
      ...toolResult,
      ...(isScan(run.kind) && { scanned: notScanned(id, why) }),
    },
    secret: stored.secret,
  };
}

function notScanned(line: string, why: string): ScannedLine {
  const unobserved = { reason: 'cannot-read', detail: `The stack is ${why}.` } as const;
  return {
    looked: 'cannot',
    resources: [],
    stack: { records: [{ address: line, status: 'not-observed', unobserved }] },
  };
}

const isLong = ({ done = [], notDone = [] }: ToolFailure): boolean =>
  Math.max(done.length, notDone.length) > mostAddresses;

/** The tool's output, followed by all that an interrupted apply did and did not do. Notes have room for only a few addresses. */
function outputWithProgress(outcome: ToolOutcome): string {
  if (outcome.did !== 'failed' || !isLong(outcome)) return outcome.toolOutput;
  const list = (title: string, addresses: readonly string[] = []): string =>
    [`${title} (${addresses.length}):`, ...addresses].join('\n  ');
  return [outcome.toolOutput, list('Done', outcome.done), list('Not done', outcome.notDone)].join('\n\n');
}

/** Long lists start with their deletions and replacements, and say where the rest is. */
export function progressFields(
  failure: ToolFailure,
  planned: readonly StackChange[],
  { run, spec }: Pick<RunLine, 'run' | 'spec'>,
): Pick<LineResult, 'notes' | 'next'> {
  const notes = partialApplyNotes(failure);
  if (!isLong(failure)) return Object.keys(notes).length > 0 ? { notes } : {};
  const deleted = new Set(planned.filter(({ actions }) => actions.includes('delete')).map(({ address }) => address));
  const ordered = (addresses: readonly string[] = []): string[] =>
    addresses.toSorted((left, right) => Number(deleted.has(right)) - Number(deleted.has(left)));
  return {
    notes: {
      ...partialApplyNotes({ done: ordered(failure.done), notDone: ordered(failure.notDone) }),
      'complete lists': 'at the end of the tool’s output',
    },
    next: [{ ...toolOutputStep(run, spec.id), to: `read the complete lists of line ${spec.id}` }],
  };
}
