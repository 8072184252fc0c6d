import { isDeepStrictEqual } from 'node:util';
import { inStack } from '../../../shared/engine/stacks/changes/effects.ts';
import { describeEntry } from '../../../shared/model/kinds/entry-kinds.ts';
import { type Entry, isIntent } from '../../../shared/model/ledger/entry.ts';
import { traitsOfKind } from '../../../shared/model/op/line-kind.ts';
import type { LineReport } from '../../../shared/model/run/report.ts';
import { changeTypeOf } from '../../../shared/render/text/planned-changes.ts';
import type { Receipt } from '../../../shared/store/receipts/receipt.ts';
import type { Badge, ChangeView, ResourceEvent, ResourceHistory } from '../model/views.ts';
import { changeTone, fieldView } from './display.ts';

type Change = readonly [id: string, change: ChangeView & Pick<ResourceEvent, 'earlierPlans'>];
type Snapshot = ReadonlyMap<string, Entry & { readonly line: string }>;

const resourceId = (line: string, key: string): string => `${line}/${key}`;

/**
 * Turns receipts, oldest first, into a history per resource, most recently changed first. A receipt lists the values that its last round
 * wrote. Comparing ledger snapshots adds the rest: removals, transfers, and writes of failed lines or earlier rounds.
 */
export function resourceHistories(receipts: readonly Receipt[]): ResourceHistory[] {
  const histories = new Map<string, ResourceHistory>();
  let before: Snapshot = new Map();
  for (const [index, receipt] of receipts.entries()) {
    const after = snapshotOf(receipt);
    const reported = receipt.lines.flatMap((line) => reportedChanges(line, receipt));
    const changes = new Map([...ledgerChanges(before, after, receipt), ...partialStackChanges(receipt), ...reported]);
    for (const [id, { line, label, ...event }] of changes)
      histories.set(id, {
        id,
        line,
        label,
        events: [{ ...event, receipt: index }, ...(histories.get(id)?.events ?? [])],
      });
    before = after;
  }
  return [...histories.values()].sort((a, b) => (b.events[0]?.receipt ?? 0) - (a.events[0]?.receipt ?? 0));
}

const snapshotOf = ({ ledger }: Receipt): Snapshot =>
  new Map(
    ledger.flatMap(({ line, entries }) =>
      entries.filter((entry) => !isIntent(entry)).map((entry) => [resourceId(line, entry.key), { ...entry, line }]),
    ),
  );

/** Receipts store each entry of `notUndone` as a label, which a note in parentheses may follow. */
const isListedIn = (notUndone: Receipt['notUndone'], label: string): boolean =>
  notUndone.some((entry) => entry === label || entry.startsWith(`${label} (`));

function reportedChanges({ id: line, status, changes }: LineReport, { notUndone }: Receipt): Change[] {
  if (!['applied', 'rolled_back', 'rollback_failed', 'destroyed'].includes(status)) return [];
  return changes
    .filter(({ kind }) => kind !== 'unchanged')
    .map((change) => {
      const type = changeTypeOf(change);
      const isUndone = status === 'rolled_back' && (type === 'create' || !isListedIn(notUndone, change.label));
      const badge: Badge = isUndone
        ? { text: `${type}, rolled back`, tone: 'neutral' }
        : { text: type, tone: changeTone(type) };
      return [resourceId(line, change.key), { line, label: change.label, badge, fields: change.fields.map(fieldView) }];
    });
}

/** A stack that fails partway reports no changes, but its `done` note lists the addresses that it finished. */
function partialStackChanges({ lines, ledger }: Receipt): Change[] {
  const badge: Badge = { text: 'changed in a failed run', tone: 'warn' };
  return lines.flatMap(({ id: line, notes: { done } = {} }) => {
    const entry =
      done && ledger.find((recorded) => recorded.line === line)?.entries.find((held) => traitsOfKind(held).isWhole);
    if (!entry) return [];
    // A quoted instance key can contain the separator.
    const addresses = done.replace(/ and \d+ more$/, '').match(/(?:"(?:\\.|[^"\\])*"|[^,])+/g) ?? [];
    return addresses
      .map((address) => address.trim())
      .map((label): Change => [resourceId(line, inStack(entry.key, label)), { line, label, badge, fields: [] }]);
  });
}

function ledgerChanges(before: Snapshot, after: Snapshot, receipt: Receipt): Change[] {
  const lines = new Map(receipt.lines.map((line) => [line.id, line]));
  const earlierPlans = receipt.stops?.map(({ approved }) => approved);
  return [...new Map([...before, ...after])].flatMap(([id, entry]): Change[] => {
    const { line, label } = entry;
    const badge = after.has(id)
      ? writeBadge(before.get(id), entry, receipt)
      : removalBadge(entry, lines.get(line), receipt);
    const isEarlier =
      earlierPlans &&
      after.has(id) &&
      !lines
        .get(line)
        ?.changes.some(({ key, kind }) => kind !== 'unchanged' && (traitsOfKind(entry).isWhole || key === entry.key));
    return badge ? [[id, { line, label, badge, fields: [], ...(isEarlier && { earlierPlans }) }]] : [];
  });
}

function writeBadge(before: Entry | undefined, after: Entry, { run, restores }: Receipt): Badge | undefined {
  if (before && before.id === after.id) {
    const content = (entry: Entry): unknown[] => [entry.fingerprint, entry.wrote, describeEntry(entry).stateVersion];
    const isWritten =
      (restores || after.updatedBy === run || traitsOfKind(after).isWhole) &&
      !isDeepStrictEqual(content(before), content(after));
    return isWritten ? { text: restores ? 'restore' : 'update', tone: 'warn' } : undefined;
  }
  if (after.use) return { text: 'use', tone: 'info' };
  if (after.run !== run) return { text: 'take over', tone: 'info' };
  const type = after.createdBy === 'adopted' ? 'adopt' : before ? 'replace' : 'create';
  return { text: type, tone: changeTone(type) };
}

function removalBadge({ label }: Entry, line: LineReport | undefined, { supersededBy, movesTo }: Receipt): Badge {
  if (movesTo !== undefined) return { text: `move to plan ${movesTo}`, tone: 'info' };
  if (supersededBy) return { text: `transfer to ${supersededBy}`, tone: 'info' };
  const isDeleted = [line?.notes?.['destroyed'], line?.notes?.['undone']].some((labels) =>
    `, ${labels}, `.includes(`, ${label}, `),
  );
  return isDeleted ? { text: 'delete', tone: 'bad' } : { text: 'stop managing', tone: 'neutral' };
}
