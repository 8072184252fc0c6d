import type { Problem } from '../../errors/error.ts';
import { absent } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { logKey, logPrefix, runPartition } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { epochSeconds, isoTime } from '../../time/timestamps.ts';

/** How long run items are kept, seconds: 90 days. */
const runLifetime = 90 * 24 * 3600;

/** The `ttl` of a run's item that is written at `now`. */
export const runTtl = (now: number): number => epochSeconds(now) + runLifetime;

/** An entry in a run's log. Event names are stored and must not change. Callers mask the text. */
export interface RunEvent {
  readonly at: string;
  readonly event:
    | 'created'
    | 'prepared'
    | 'took over'
    | 'waiting for the lease'
    | 'waiting for checks'
    | 'checks passed'
    | 'inherited'
    | 'rolling back'
    | 'resumed'
    | 'died'
    | 'settled'
    | 'cancelled'
    | 'hotfix'
    | 'withdrawn'
    | 'asked'
    | 'decision ignored'
    | 'decided'
    | 'plan.stale'
    | 'glass broken'
    | 'rechecking'
    | 'surface failed'
    | 'stack locked'
    | 'state not saved'
    | 'build refused'
    | 'fenced out';
  readonly round: number;
  readonly problem?: Problem;
  readonly detail?: string;
}

/** Appends to the run's log, which is informational only. */
export async function logEvent(
  ports: Writer & Pick<BasePorts, 'clock'>,
  run: { id: string; round: number },
  event: RunEvent['event'],
  more: Pick<RunEvent, 'problem' | 'detail'> = {},
): Promise<void> {
  const now = ports.clock.now();
  const entry = { at: isoTime(now), event, round: run.round, ...more };
  await write(ports, logKey(run.id, ports.ids.fresh()), { put: { ...entry, ttl: runTtl(now) } }, absent);
}

/** A run's log, oldest first. */
export async function readLog(ports: Pick<BasePorts, 'table'>, run: string): Promise<RunEvent[]> {
  const items = await ports.table.query(runPartition(run), logPrefix);
  return items.map(({ pk: _pk, sk: _sk, writeId: _writeId, ttl: _ttl, ...event }) => event as unknown as RunEvent);
}
