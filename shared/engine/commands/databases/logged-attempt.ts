import { commandSettingsOf } from '../../../model/kinds/command.ts';
import type { CommandRecord } from '../../../model/ledger/command-entry.ts';
import { unreadNote } from '../../../model/ledger/migration-record.ts';
import type { CommandJobRecord } from '../../../model/run/lines/command-job.ts';
import type { ResultFields } from '../../../model/run/lines/line-result.ts';
import { isoNow } from '../../../time/timestamps.ts';
import { type EndedAttempt, withLoggedAttempt } from '../../migrations/attempts/schema-log.ts';
import type { CommandContext } from '../records/context.ts';

interface Ended extends Pick<EndedAttempt, 'earlier' | 'unrecorded' | 'recordedEarlier' | 'failed'> {
  readonly outcome: EndedAttempt['outcome'] | 'not-run';
  readonly stored: CommandJobRecord;
  /** The line's result. */
  readonly shown: Pick<ResultFields, 'warnings' | 'notes'>;
}

/**
 * The line's log with the attempt that has just ended. Save it in the write that ends the attempt: a repeated delivery
 * then finds no `begun`, and adds nothing.
 */
export function loggedAttempt(
  { ports, line: { spec } }: Pick<CommandContext, 'ports' | 'line'>,
  { begun: attempt, schemaLog = [] }: CommandRecord,
  { outcome, stored: { schema }, shown, ...ended }: Ended,
): Pick<CommandRecord, 'schemaLog'> {
  if (!attempt || outcome === 'not-run' || !commandSettingsOf(spec)?.history?.isLogged) return {};
  const unchecked = shown.notes?.[unreadNote];
  const warnings = [
    ...[...(shown.warnings ?? []), ...(spec.warnings ?? [])].map(({ message }) => message),
    ...(unchecked === undefined ? [] : [`Line ${spec.id}: ${unchecked}.`]),
  ].map((text) => ports.redactor.mask(text));
  const log = withLoggedAttempt(schemaLog, { ...ended, attempt, outcome, schema, warnings, at: isoNow(ports.clock) });
  return log.length > 0 ? { schemaLog: log } : {};
}
