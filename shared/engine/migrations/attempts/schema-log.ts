/** Adds an attempt to its line's log: which files it really ran, and what that did to the schema. */

import { leadingItems } from '../../../json/leading-items.ts';
import type { FailedMigrations } from '../../../model/iac/tool-work.ts';
import type { CommandAttempt, CommandOutcome, CommandRecord } from '../../../model/ledger/command-entry.ts';
import { isLoss, type SchemaRecord } from '../../../model/schema/difference.ts';
import { filesIn, type LoggedFiles, type LoggedRun, placeOf, type SchemaLog } from '../../../model/schema/log.ts';
import { packageChange } from '../history/packages.ts';
import { pairMigrations } from '../history/pairs.ts';
import { hasRun, loggedAs, type RecordedMigration, slotOf, slotsOf, unpackMigrations } from '../model/record.ts';

export interface EndedAttempt {
  /** As it began, before any correction from its job. */
  readonly attempt: Pick<CommandAttempt, 'run' | 'at' | 'migrations'>;
  /** The attempt before it on the same database. */
  readonly earlier: Pick<NonNullable<CommandRecord['last']>, 'run' | 'at' | 'migrations' | 'outcome'> | undefined;
  readonly outcome: CommandOutcome;
  readonly at: string;
  readonly schema: SchemaRecord | undefined;
  readonly warnings: readonly string[];
  /** Undefined if the job could not compare the files with the tool's table. */
  readonly unrecorded?: readonly string[] | undefined;
  readonly recordedEarlier?: readonly string[] | undefined;
  readonly failed?: FailedMigrations | undefined;
}

/** The ledger item also holds two attempts and their teardowns. */
const [maxBytes, maxChangeBytes, maxWarnings, maxWarningLength] = [32 * 1024, 4 * 1024, 4, 400];

const notRead: SchemaRecord = { is: 'unread', why: 'the job did not report it' };

/** Returns `log` itself if the attempt had neither a pending migration nor new packages. */
export function withLoggedAttempt(log: SchemaLog, ended: EndedAttempt): SchemaLog {
  const { attempt, earlier, outcome, at, schema = notRead, warnings } = ended;
  const open = openFiles(log, ended);
  const { packages } = attempt.migrations ?? {};
  if (open.length === 0 && !packageChange(packages, earlier)) return log;
  const files = sortFiles(open, ended);
  const shown = filesIn(files).length > 0 ? warnings.slice(0, maxWarnings) : [];
  const entry: LoggedRun = {
    run: attempt.run,
    began: attempt.at,
    at,
    ...files,
    schema: shortened(schema),
    ...(packages !== undefined && { packages }),
    ...(!earlier && { isFirst: true }),
    ...(outcome !== 'succeeded' && { failed: true }),
    ...(shown.length > 0 && { warnings: shown.map((text) => text.slice(0, maxWarningLength).toWellFormed()) }),
  };
  return withinLimit([...log, ...missedAttempt(log, open, earlier), entry]);
}

interface OpenFile {
  readonly file: RecordedMigration;
  /** `retried`: an earlier attempt may have run some or all of it. `edited`: one has run another text. */
  readonly is: 'new' | 'retried' | 'edited';
  /** For `retried`: that attempt had another text. */
  readonly isCorrected?: boolean;
  /** For `retried`: that attempt may have completed it. */
  readonly mayBeDone?: boolean;
}

function openFiles(log: SchemaLog, { attempt, earlier }: EndedAttempt): OpenFile[] {
  // The record has no mark for a helper that only a failed attempt had.
  const triedLast = new Set(log.at(-1)?.tried);
  const current = attempt.migrations ? unpackMigrations(attempt.migrations) : [];
  const known = pairMigrations(current, earlier?.migrations ? unpackMigrations(earlier.migrations) : []);
  return current.flatMap((file): OpenFile | [] => {
    const before = known.get(file);
    if (file.caveat === 'gone') return [];
    if (!before || (before.caveat === 'unclear' && file.caveat !== 'unclear')) return { file, is: 'new' };
    const isCorrected = before.digest !== file.digest;
    const isUncertain = before.caveat === 'unclear' ? triedLast.has(loggedAs(before)) : before.isUncertain === true;
    const mayBeDone = earlier?.outcome !== 'succeeded' && isUncertain;
    if (mayBeDone || !hasRun(before)) return { file, is: 'retried', isCorrected, mayBeDone };
    return isCorrected ? { file, is: 'edited' } : [];
  });
}

function sortFiles(open: readonly OpenFile[], ended: EndedAttempt): LoggedFiles {
  const { earlier, outcome, unrecorded, failed } = ended;
  const wasListed = among(failed?.recordedEarlier ?? ended.recordedEarlier);
  const [isSkipped, isNotRun, isListed] = [among(unrecorded), among(failed?.notRun), among(failed?.recorded)];
  function fateOf({ file, is, isCorrected, mayBeDone }: OpenFile): keyof LoggedFiles | 'untouched' {
    if (isNotRun(file) || (is === 'new' && wasListed(file))) return 'untouched';
    if (file.caveat === 'unclear') return outcome === 'succeeded' ? 'helpers' : 'tried';
    // mutation-point: forecast.really-ran
    if (is === 'edited' || isSkipped(file) || (wasListed(file) && (isCorrected || !mayBeDone))) return 'tried';
    if (outcome !== 'succeeded') return isListed(file) ? 'ran' : 'tried';
    // Without the tool's table, only the line's own record tells that the database lacked the file.
    return unrecorded || (earlier?.migrations && !(isCorrected && mayBeDone)) ? 'ran' : 'tried';
  }
  const { ran = [], tried = [], helpers = [] } = Object.groupBy(open, fateOf);
  const logged = (files: readonly OpenFile[]): string[] => files.map(({ file }) => loggedAs(file));
  return { ran: logged(ran), tried: logged(tried), helpers: logged(helpers) };
}

function among(paths: readonly string[] = []): (file: RecordedMigration) => boolean {
  const slots = new Set(paths.flatMap(slotsOf));
  return (file) => slots.has(slotOf(file));
}

/** An attempt that was abandoned, or made by an earlier version, may have dropped what its retry no longer finds. */
function missedAttempt(log: SchemaLog, open: readonly OpenFile[], earlier: EndedAttempt['earlier']): LoggedRun[] {
  const tried = open.flatMap(({ file, is }) => (is === 'retried' ? loggedAs(file) : []));
  const isLogged = log.some(({ run, began }) => run === earlier?.run && began === earlier.at);
  // mutation-point: forecast.missed-attempt
  if (!earlier || isLogged || tried.length === 0) return [];
  const schema = { is: 'unread', why: 'an earlier attempt left no record of its changes' } as const;
  return [{ run: earlier.run, began: earlier.at, at: earlier.at, ran: [], tried, helpers: [], schema, failed: true }];
}

function shortened(schema: SchemaRecord): SchemaRecord {
  if (schema.is === 'unread') return schema;
  const changes = leadingItems(schema.changes, maxChangeBytes);
  const cut = schema.changes.slice(changes.length);
  if (cut.length === 0) return schema;
  const { changes: more = 0, losses = 0 } = schema.omitted ?? {};
  return { ...schema, changes, omitted: { changes: more + cut.length, losses: losses + cut.filter(isLoss).length } };
}

/** Once the attempt that began a file is gone, its retries no longer cover it: their differences are only a part. */
function withinLimit(log: SchemaLog): SchemaLog {
  const kept = leadingItems(log.toReversed(), maxBytes).reverse();
  const begun = new Set(log.slice(0, log.length - kept.length).flatMap(({ tried }) => tried.map(placeOf)));
  const isPart = (file: string): boolean => begun.has(placeOf(file));
  return kept.map((entry) => ({
    ...entry,
    ran: entry.ran.filter((file) => !isPart(file)),
    tried: [...entry.tried, ...entry.ran.filter(isPart)],
  }));
}
