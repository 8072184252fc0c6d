import { sha256 } from '../../json/sha256.ts';
import { isScan, type Purpose, type RunRequest } from '../../model/run/purpose/purpose.ts';
import type { NoPurposeFlags } from '../../model/run/purpose/purpose-codec.ts';
import { purposeTraits } from '../../model/run/purpose/purpose-traits.ts';
import type { RunTarget } from '../../model/run/run.ts';
import type { RunApproval } from '../../model/run/run-approval.ts';
import { encodeRun } from '../../model/run/run-codec.ts';
import { absent } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { productVersion } from '../../runtime/version.ts';
import { runKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { isoTime } from '../../time/timestamps.ts';
import { queueStep } from './phase.ts';
import { runTtl } from './run-log.ts';

export type NewRun = RunTarget &
  Omit<RunRequest, 'startedAt' | 'intent'> & {
    readonly options: NoPurposeFlags;
    readonly approval?: Pick<RunApproval, 'hotfixes'>;
  };

/** Derives the run id from its trigger, so a duplicate event cannot start a second run (P6). */
export const runIdOf = (
  start: string,
  { plan, environment }: { readonly plan: { readonly name: string }; readonly environment: string },
): string => sha256(JSON.stringify([start, plan.name, environment])).slice(0, 32);

/**
 * Creates a run if it does not exist and queues its next step. Safe to repeat.
 * @param start the inbound event's id, or a fresh id for a user's command.
 */
export async function createRun(
  ports: Pick<BasePorts, 'table' | 'ids' | 'queues' | 'clock'>,
  start: string,
  run: NewRun,
): Promise<string> {
  const id = runIdOf(start, run);
  const now = ports.clock.now();
  const startedAt = isoTime(now);
  const due = { status: 'open', since: startedAt };
  const { intent } = purposeTraits[run.purpose.name];
  // Scans are frequent, so they are indexed separately from other runs.
  const listed = { repo: run.repository.id, order: `${isScan(intent) ? 'scan' : 'run'}#${startedAt}` };
  const attributes = { item: 'run', format: formatOf(run.purpose), ttl: runTtl(now), ...due, ...listed };
  const request = { ...run, intent, startedAt };
  const item = encodeRun({ ...run, id, phase: 'preparing', round: 1, createdBy: productVersion, request, attributes });
  await write(ports, runKey(id), (writeId) => ({ put: { ...item, version: writeId } }), absent);
  await queueStep(ports, { id, repository: run.repository });
  return id;
}

/** The lowest format that older versions either handle correctly or refuse. See `run-codec.ts`. */
function formatOf(purpose: Purpose): number {
  const { format } = purposeTraits[purpose.name];
  // mutation-point: selection.run-format
  if ('selection' in purpose) return Math.max(format, 8);
  return 'restore' in purpose ? 5 : format;
}
