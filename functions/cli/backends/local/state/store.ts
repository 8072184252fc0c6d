import { localTiming } from '../../../../../infra/constructs/timing.ts';
import { systemClock } from '../../../../../shared/platform/clock.ts';
import { ulids } from '../../../../../shared/platform/ids.ts';
import { type Database, writeTimeoutMs } from '../../../../../shared/platform/sqlite/database.ts';
import { sqliteObjects } from '../../../../../shared/platform/sqlite/objects.ts';
import { type SqliteQueues, sqliteQueues } from '../../../../../shared/platform/sqlite/queues.ts';
import { sqliteTable } from '../../../../../shared/platform/sqlite/table.ts';
import type { Log } from '../../../../../shared/ports/log.ts';
import type { Redactor } from '../../../../../shared/redact/redactor.ts';
import type { Store } from '../../../../queries/reader.ts';
import { timingOf } from '../../../../runtime/settings.ts';
import type { Context } from '../../../model/context.ts';

export type LocalStore = Store & { readonly queues: SqliteQueues };

const timing = timingOf({
  LEASE_TTL_SECONDS: String(localTiming.leaseTtlSeconds),
  CLOCK_SKEW_SECONDS: String(localTiming.skewSeconds),
  FUNCTION_TIMEOUT_SECONDS: String(localTiming.lineTimeoutSeconds),
  LINE_TIMEOUT_SECONDS: String(localTiming.lineTimeoutSeconds),
});

/** Runners take their time from the database, and each reading of it is a little off. */
const sharedSkewMs = 1_000;

/** @param shared holds the items and objects in place of `database`, which then has only the queues. */
export function createLocalStore(
  database: Database,
  context: Context,
  shared?: Partial<Pick<Store, 'table' | 'objects' | 'clock'>>,
): LocalStore {
  const clock = shared?.clock ?? systemClock;
  return {
    mode: shared ? 'postgres' : 'folder',
    table: shared?.table ?? sqliteTable(database),
    objects: shared?.objects ?? sqliteObjects(database, clock),
    queues: sqliteQueues(database, clock),
    clock,
    ids: ulids(clock),
    timing: { ...timing, storeTimeout: writeTimeoutMs, ...(shared && { skew: sharedSkewMs }) },
    log: createLocalLog(context, context.redactor),
  };
}

/** Sends every entry to the debug log, and a summary of each error to the user. */
export function createLocalLog({ log, reporter }: Context, redactor: Redactor): Log {
  const at =
    (level: keyof Log) =>
    (message: string, fields: Record<string, unknown> = {}): void => {
      const plain: unknown = JSON.parse(
        JSON.stringify({ ...fields, level, message }, (_, value) => (value instanceof Error ? value.stack : value)),
      );
      log(JSON.stringify(redactor.maskJson(plain)));
      const code = fields['code'] ? ` (${fields['code']})` : '';
      const why = typeof fields['why'] === 'string' ? `: ${fields['why'].replace(/\.$/, '')}` : '';
      if (level === 'error')
        reporter.note(redactor.mask(`${message}${code}${why}. Set LOCKKEEPER_DEBUG=1 for details.`));
    };
  return { info: at('info'), warn: at('warn'), error: at('error') };
}
