import { canonicalJson } from '../../json/canonical-json.ts';
import type { Policy } from '../../model/config/policy.ts';
import { scanOf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { failureNoticeSettings } from '../../policy/notify.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import { absent, equal, present } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { scanKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { isoTime, startOfSecond } from '../../time/timestamps.ts';
import { endedAttribute, parseScanSchedule, type ScanSchedule, scanStatus } from './schedule.ts';

export async function readScanSchedule(
  writer: Pick<Writer, 'table'>,
  repository: string,
  environment: string,
): Promise<ScanSchedule | undefined> {
  const item = await writer.table.get(scanKey(repository, environment));
  return item && parseScanSchedule(item);
}

/**
 * Creates or updates scan schedules from the policy. A new schedule is due immediately, and a shorter interval counts from now. A disabled
 * schedule is deleted when it is next due. Local runs have no scheduled scans.
 */
export async function syncScanSchedules(
  ports: Pick<Ports, 'table' | 'ids' | 'clock' | 'codeHost'>,
  repository: Repository,
  policy: Policy,
): Promise<void> {
  if (!ports.codeHost.deliveries) return;
  for (const environment of Object.keys(policy.environments)) {
    const { drift } = environmentPolicy(policy, environment);
    const failureNotice = failureNoticeSettings(policy, environment);
    const wanted = { scheduleMs: drift.scheduleMs, ...(failureNotice && { failureNotice }) };
    if (drift.enabled) await syncSchedule(ports, repository, environment, wanted);
  }
}

type FromPolicy = Pick<ScanSchedule, 'scheduleMs' | 'failureNotice'>;

async function syncSchedule(
  ports: Parameters<typeof syncScanSchedules>[0],
  repository: Repository,
  environment: string,
  wanted: FromPolicy,
): Promise<void> {
  const { scheduleMs, failureNotice = null } = wanted;
  const now = ports.clock.now();
  const known = await readScanSchedule(ports, repository.id, environment);
  if (!known) return createSchedule(ports, repository, environment, wanted, isoTime(startOfSecond(now)));
  const { owner, name, defaultBranch } = known.repository;
  const same = owner === repository.owner && name === repository.name && defaultBranch === repository.defaultBranch;
  const isSameNotice = canonicalJson(known.failureNotice ?? null) === canonicalJson(failureNotice);
  if (same && known.scheduleMs === scheduleMs && isSameNotice) return;
  const next = isoTime(Math.min(Date.parse(known.next), now + scheduleMs));
  // If this write loses a race, the next policy read repeats it.
  const changed = { repository: { ...repository }, scheduleMs, ...(!isSameNotice && { failureNotice }) };
  await updateSchedule(ports, known, { ...changed, next, since: next });
}

async function createSchedule(
  writer: Writer,
  repository: Repository,
  environment: string,
  wanted: FromPolicy,
  at: string,
): Promise<void> {
  const times = { ...wanted, next: at, began: at, status: scanStatus, since: at };
  const put = (version: string) => ({
    put: { format: 1, repository: { ...repository }, environment, ...times, plans: [], version },
  });
  await write(writer, scanKey(repository.id, environment), put, absent);
}

/** Compare-and-swap. Returns false if the item was changed or deleted. */
async function updateSchedule(writer: Writer, known: ScanSchedule, set: Record<string, unknown>): Promise<boolean> {
  const key = scanKey(known.repository.id, known.environment);
  return (await write(writer, key, (version) => ({ set: { ...set, version } }), equal('version', known.version))).won;
}

export const advanceScanSchedule = (
  writer: Writer,
  known: ScanSchedule,
  next: string,
  set: Partial<Pick<ScanSchedule, 'plans' | 'scheduleMs'>> = {},
): Promise<boolean> => updateSchedule(writer, known, { ...set, next, since: next });

export async function deleteScanSchedule(
  writer: Writer,
  { repository, environment, version }: ScanSchedule,
): Promise<void> {
  await write(writer, scanKey(repository.id, environment), { delete: true }, equal('version', version));
}

/** Records the completion time for the overdue-scan alarm, regardless of the result. Does not use `version`, so it never conflicts with a schedule update. */
export async function recordScanEnd(writer: Writer, run: Run, at: string): Promise<void> {
  if (scanOf(run)?.by === 'push') return;
  await write(
    writer,
    scanKey(run.repository.id, run.environment),
    { set: { [endedAttribute(run.plan.name)]: at } },
    present,
  );
}
