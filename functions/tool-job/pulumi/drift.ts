import { createMasking } from '../../../shared/drift/format/masking.ts';
import type { DriftRecord } from '../../../shared/drift/format/record.ts';
import { urnParts } from '../../../shared/drift/format/urn.ts';
import { buildReading, type Finding, type ReaderContext } from '../../../shared/drift/readers/parsing/reading.ts';
import { refreshArgs, streamingEnvironment } from '../../../shared/iac/pulumi/commands/arguments.ts';
import {
  type ExportedState,
  goneUrns,
  isManaged,
  managedUrns,
} from '../../../shared/iac/pulumi/commands/exported-state.ts';
import { type ComparedRefresh, withKnownEdits } from '../../../shared/iac/pulumi/commands/known-edits.ts';
import { readPulumiStream } from '../../../shared/iac/pulumi/refresh/stream.ts';
import { inputBytes, UnreadableError } from '../../../shared/json/input-bytes.ts';
import type { StackChange } from '../../../shared/model/iac/tool-work.ts';
import { readerContext, type StackContext } from '../stack/driver.ts';
import { maskDrift } from '../stack/mask-drift.ts';
import { callFailed, pulumi } from './call.ts';
import { stackOf } from './prepare.ts';
import { exportState } from './state.ts';

/** Limit on single-resource refreshes, which are slow. Further resources stay `not-observed`. */
const maxTargets = 25;

/**
 * Compares live resources with the state, within the job's time limit. One failing resource aborts a refresh, so the resources it did not
 * reach are then refreshed one by one.
 * @param retried limits that to these resources.
 * @returns undefined if the refresh output is unusable.
 * @throws ToolFailed `timed-out`, `stopped`
 */
export async function liveDrift(
  job: StackContext,
  retried?: ReadonlySet<string>,
): Promise<ComparedRefresh | undefined> {
  const stack = stackOf(job);
  const all = await previewRefresh(job, refreshArgs(stack));
  if (all === undefined) return undefined;
  const records = new Map(all.records.map((record) => [record.address, record]));
  const edits = [...all.edits];
  const missed = all.records.filter((record) => isMissed(record) && (retried?.has(record.address) ?? true));
  for (const { address } of missed.slice(0, maxTargets)) {
    const again = await previewRefresh(job, refreshArgs(stack, address));
    const one = again?.records.find((record) => record.address === address);
    if (one !== undefined) records.set(address, one);
    edits.push(...(again?.edits ?? []).filter((edit) => edit.address === address));
  }
  for (const record of recordsOfState(job, goneUrns(await exportState(job)), 'refresh', { status: 'missing' }))
    records.set(record.address, record);
  return { records: [...records.values()], edits };
}

/**
 * Reads the resources for a recheck, if the plan changes any that exist. A refresh uses the providers' settings from the state, so it can
 * fail where the update works. That is a warning.
 */
export async function driftBeforeWrite(job: StackContext, changes: readonly StackChange[]): Promise<DriftRecord[]> {
  const written = new Set(
    changes.flatMap(({ address, previousAddress = address, actions }) =>
      isManaged(address) && (actions.includes('update') || actions.includes('delete')) ? previousAddress : [],
    ),
  );
  if (written.size === 0) return [];
  const records = (await liveDrift(job, written))?.records;
  if (records?.some(({ address, status }) => status === 'not-observed' && written.has(address)) ?? true)
    job.warn({
      code: 'TOOL_WARNING',
      message:
        'Pulumi could not read every resource that this plan changes, so the recheck may have missed an outside edit.',
    });
  const moves = new Map(changes.map(({ address, previousAddress }) => [previousAddress, address]));
  return (records ?? []).map((record) => ({ ...record, address: moves.get(record.address) ?? record.address }));
}

/** Only resources that the refresh did not reach are worth retrying. The others failed with their own error. */
const isMissed = ({ status, unobserved }: DriftRecord): boolean =>
  status === 'not-observed' && unobserved?.reason === 'not-reached';

async function previewRefresh(job: StackContext, args: readonly string[]): Promise<ComparedRefresh | undefined> {
  const end = await pulumi(job, args, { environment: streamingEnvironment });
  if (end.end !== 'exited') throw callFailed(job, end, { what: 'pulumi refresh --preview-only', cause: 'plan-failed' });
  try {
    const [stream, context] = [inputBytes(end.stdout), contextOf(job)];
    const read = readPulumiStream(stream, context).records;
    const { records, edits } = withKnownEdits(stream, read, job.work.knownEdits ?? [], context);
    return { records: maskDrift(records, job.log.maskValue), edits };
  } catch (thrown) {
    if (!(thrown instanceof UnreadableError)) throw thrown;
    job.log.append(`pulumi refresh --preview-only: ${thrown.says}`);
    return undefined;
  }
}

const contextOf = (job: StackContext): ReaderContext => ({
  ...readerContext(job),
  listsKeys: true,
  graph: { has: () => false },
});

/** Fallback when live resources cannot be read: lists the state's resources as `recorded`, never as in sync. */
export const recordedDrift = (job: StackContext, state: ExportedState): readonly DriftRecord[] =>
  recordsOfState(job, managedUrns(state), 'state', { status: 'recorded', fellBackFrom: 'refresh' });

function recordsOfState(
  job: StackContext,
  urns: readonly string[],
  read: DriftRecord['read'],
  found: Pick<Finding, 'status' | 'fellBackFrom'>,
): readonly DriftRecord[] {
  const findings = urns.flatMap((urn): Finding[] => {
    const type = urnParts(urn)?.type;
    return type === undefined ? [] : [{ address: urn, resourceType: type, ...found }];
  });
  const source = {
    engine: 'pulumi',
    read,
    evidence: { tool: 'pulumi', command: 'pulumi stack export' },
    masking: createMasking(),
  } as const;
  return buildReading(findings, source, contextOf(job)).records;
}
