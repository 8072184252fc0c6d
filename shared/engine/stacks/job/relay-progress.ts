/**
 * Copies a running job's progress from its mailbox to the run line and `words/`, where users can read it (P9). Only a worker knows all of the
 * run's secrets, so readers never see the job's own report. Nothing here throws: progress must not fail a line.
 */

import { problemOf } from '../../../errors/error.ts';
import { readProgress } from '../../../iac/jobs/progress-report.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import {
  firstReportMs,
  hasCheckUpdate,
  type JobProgress,
  type LineProgress,
  progressLimits,
  type ResourceProgress,
} from '../../../model/iac/job-progress.ts';
import type { ToolRecord } from '../../../model/iac/tool-record.ts';
import { jobOutputsOf, withJobOutput } from '../../../model/run/lines/job-outputs.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import { modeOf } from '../../../model/run/mode.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { all, type Change, equal, lacks } from '../../../ports/table.ts';
import { maskedTail } from '../../../redact/masked-tail.ts';
import { maskUrlPasswords } from '../../../redact/url-passwords.ts';
import { queueStep } from '../../../store/runs/phase.ts';
import { readIntactLines } from '../../../store/runs/run-store.ts';
import { lineKey } from '../../../table/keys.ts';
import { write } from '../../../table/write.ts';
import { decryptLineOutputs } from '../../values/encrypted-outputs.ts';
import { requireToolPorts, type StackContext } from './job.ts';
import { storeToolOutput } from './result.ts';

/** Stores the job's latest report, if it is new. */
export async function relayProgress(job: StackContext, line: RunLine, record: ToolRecord): Promise<void> {
  if (job.ports.clock.now() - record.started < firstReportMs) return;
  await attempt(job, line, async () => {
    const progress = await storeLatest(job, line, record);
    if (progress) await save(job, line, { set: { progress } });
  });
}

/** For a job that ended with an outcome, whose complete output replaces what it reported. */
export async function dropProgress(job: StackContext, line: RunLine): Promise<void> {
  if (line.progress) await attempt(job, line, () => save(job, line, { set: {}, remove: ['progress'] }));
}

/** For a job that ended without an outcome: keeps its last report as its output. */
export async function keepProgress(job: StackContext, line: RunLine, record: ToolRecord): Promise<void> {
  await attempt(job, line, async () => {
    const last = ((await storeLatest(job, line, record)) ?? line.progress)?.output;
    if (last)
      await save(job, line, { set: { jobOutputs: withJobOutput(jobOutputsOf(line), last) }, remove: ['progress'] });
  });
}

/** Wakes the controller, which alone can write to GitHub, if an update of the check has fallen due since the line's last poll. */
export async function announceProgress(job: StackContext, line: RunLine, pollSeconds: number): Promise<void> {
  const { ports, run } = job;
  const { deferredSince, poll } = line;
  const hasCheck = modeOf(ports).publishes && traitsOf(run).check === 'environment';
  if (!hasCheck || deferredSince === undefined || poll === undefined) return;
  // A poll's number is the time at which it was due.
  if (hasCheckUpdate(poll - pollSeconds * 1000 - deferredSince, ports.clock.now() - deferredSince))
    await attempt(job, line, () => queueStep(ports, run));
}

async function storeLatest(job: StackContext, line: RunLine, record: ToolRecord): Promise<LineProgress | undefined> {
  const { ports } = job;
  const { run, round, phase, spec } = line;
  const report = await readProgress(requireToolPorts(ports), record, line.progress?.report);
  if (!report) return undefined;
  const resources =
    spec.kind === 'stack' && report.resources ? await maskedResources(job, report.resources) : undefined;
  const text = maskedOutput(job, report);
  const output = text === '' ? undefined : await storeToolOutput(ports, { run, line: spec.id }, text);
  return { round, phase, report: report.id, ...definedFields({ resources, output }) };
}

function maskedOutput({ ports }: StackContext, { output }: JobProgress): string {
  const { text, isCut } = maskedTail(output, ports.redactor.maskSoFar, progressLimits.storedOutput);
  return isCut ? `… earlier output left out …\n${text}` : text;
}

const shownAddressLength = 200;

/** Every reader of the run sees addresses, so they are masked like a report: with the secrets of all lines. */
async function maskedResources(
  { ports, run, secrets }: StackContext,
  resources: ResourceProgress,
): Promise<ResourceProgress> {
  if (resources.addresses.length > 0)
    for (const other of await readIntactLines(ports.table, run.id)) decryptLineOutputs(ports, secrets, other);
  const addresses = resources.addresses.map((address) => {
    const masked = maskUrlPasswords(ports.redactor.maskOutput(address));
    return (masked.length > shownAddressLength ? `…${masked.slice(-shownAddressLength)}` : masked).toWellFormed();
  });
  return { ...resources, addresses };
}

async function save({ ports }: StackContext, { run, spec, round, phase }: RunLine, change: Change): Promise<void> {
  await write(ports, lineKey(run, spec.id), change, all(equal('round', round), equal('phase', phase), lacks('result')));
}

function attempt<T>({ ports }: StackContext, { run, spec }: RunLine, step: () => Promise<T>): Promise<T | undefined> {
  return step().catch((error: unknown) => {
    ports.log.warn('the progress of a line was not reported', { run, line: spec.id, code: problemOf(error).code });
    return undefined;
  });
}
