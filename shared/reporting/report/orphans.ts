import {
  type Declaration,
  declarationOf,
  declaresKey,
  mayDeclare,
} from '../../engine/inspect/ownership/declaration.ts';
import { type AdviceParts, advised, type Step } from '../../errors/advice.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { orphanedDependants } from '../../model/kinds/orphaned-dependants.ts';
import { type Successors, successorsIn } from '../../model/kinds/successor.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import { declaredKeysOf, formerKeyOf } from '../../model/run/lines/line-result.ts';
import { isOpaqueLine } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isPartialRun } from '../../model/run/purpose/selection.ts';
import type { Run } from '../../model/run/run.ts';
import { contextOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { listed, listedLines } from '../../text/quoted.ts';
import { findNamesake } from './namesake.ts';
import { liveDependants, mayBeInTheWay, unfinishedUsers } from './unfinished-users.ts';

export interface Orphans {
  /** New content of the ledger lines that change, by line. */
  readonly entries: ReadonlyMap<string, readonly Entry[]>;
  readonly drift: readonly DriftItem[];
}

/** Statuses for which a line's result lists all its desired resources. */
const observed: ReadonlySet<string> = new Set(['applied', 'unchanged', 'create', 'update', 'adopt']);

/**
 * Finds ledger entries that the plan no longer declares. They become orphans and stay until explicitly removed. A line that did not run keeps
 * its entries, and those of a removed line that it may be the new name of. An entry that another line declares is no orphan, nor is one that an
 * unfinished line may still use. Pure.
 */
export function findOrphans(
  ports: Pick<Ports, 'registry'>,
  run: Run,
  ledger: readonly LedgerLine[],
  lines: readonly RunLine[],
): Orphans {
  const { onlyReads, mayOrphan } = traitsOf(run);
  // A line that is left out may declare any entry. A whole plan or scan shows what an apply would orphan.
  // mutation-point: selection.no-orphans
  if (onlyReads ? isPartialRun(run) : !mayOrphan) return { entries: new Map(), drift: [] };
  // What a rollback has left is meant to stay.
  if (lines.some(({ spec }) => spec.commit)) return { entries: new Map(), drift: [] };
  const byId = new Map(lines.map((line) => [line.spec.id, line]));
  const entries = new Map<string, readonly Entry[]>();
  const drift: DriftItem[] = [];
  let unfinished: readonly Declaration[] | undefined;
  const recorded = new Map(ledger.map((line) => [line.line, line.entries]));
  const searching = adaptersStillSearching(ports, lines, recorded);
  const isAwaited = (entry: Entry): boolean =>
    unfinished?.some((one) => declaresKey(one, entry) || mayDeclare(one, recorded.get(one.line) ?? [], entry)) ===
      true ||
    (!entry.orphan && searching.has(entry.adapter));
  let moved: ReadonlySet<string> | undefined;
  let successors: Successors | undefined;
  for (const line of ledger) {
    const undeclared = unwantedIn(line, byId.get(line.line));
    if (undeclared.size === 0) continue;
    unfinished ??= unfinishedLines(ports, run, lines);
    moved ??= wantedWithoutEntry(lines, recorded);
    successors ??= successorsIn(ports.registry, ledger);
    const declared = successors;
    const users = unfinishedUsers(ledger, lines, line.line);
    const next = line.entries.flatMap((entry): Entry[] => {
      const { orphan: _orphan, ...wanted } = entry;
      if (moved?.has(identityHash(entry)) || awaitsHeir(entry, ledger, byId)) return [wanted];
      if (!undeclared.has(identityHash(entry)) || isAwaited(entry)) return [entry];
      const orphans = orphaned(withAccount(entry, lines));
      if (entry.orphan || users.length === 0 || mayBeInTheWay(ledger, lines, entry)) return orphans;
      const why = `It is kept until ${listedLines(users)} ${users.length > 1 ? 'have' : 'has'} been applied, because it may still be in use.`;
      drift.push(...orphans.map((one) => driftOf(line, one, why)));
      return orphans.length > 0 ? [entry] : [];
    });
    const marked = new Set(line.entries.filter((entry) => entry.orphan).map(identityHash));
    drift.push(
      ...next
        .filter((entry) => entry.orphan)
        .map((entry) =>
          orphanDrift({ ledger, declared, lines }, { ...line, entries: next }, entry, marked.has(identityHash(entry))),
        ),
    );
    if (JSON.stringify(next) !== JSON.stringify(line.entries)) entries.set(line.line, next);
  }
  return { entries, drift };
}

/** No plan declares inherited teardowns. They become an orphan together with the entry that they wait for. */
function awaitsHeir(entry: Entry, ledger: readonly LedgerLine[], planned: ReadonlyMap<string, RunLine>): boolean {
  const heir = describeEntry(entry).awaits;
  return (
    heir !== undefined &&
    ledger.some(
      ({ line, entries }) => planned.has(line) && entries.some(({ sequence, orphan }) => sequence === heir && !orphan),
    )
  );
}

/** Adds the project to the label, if the plan has a resource with the same label in another project. */
function withAccount(entry: Entry, lines: readonly RunLine[]): Entry {
  const namesakes = lines.flatMap(({ spec, applied, result }) => {
    const last = applied ?? result;
    const isNamesake = spec.adapter === entry.adapter && last?.changes.some(({ label }) => label === entry.label);
    return isNamesake ? [last?.account ?? spec.account ?? {}] : [];
  });
  const names = Object.entries(entry.account)
    .filter(([key, id]) => namesakes.some((account) => account[key] !== id))
    .map(([key, id]) => `${key} ${typeof entry.provider[key] === 'string' ? entry.provider[key] : id}`);
  return names.length === 0 ? entry : { ...entry, label: `${entry.label} in ${names.join(', ')}` };
}

function unfinishedLines(ports: Pick<Ports, 'registry'>, run: Run, lines: readonly RunLine[]): Declaration[] {
  const unfinished = lines.filter(
    ({ spec, applied, result }) => !spec.redeploy && !observed.has((applied ?? result)?.status ?? ''),
  );
  return unfinished.map(({ spec }) => declarationOf(ports, contextOf(run), spec));
}

/**
 * The adapters of new lines that may yet find a removed line's object under another key, as one that waits for `adopt` has. A line that
 * failed does not count, because it may need that object to be pruned.
 */
function adaptersStillSearching(
  { registry }: Pick<Ports, 'registry'>,
  lines: readonly RunLine[],
  recorded: ReadonlyMap<string, readonly Entry[]>,
): ReadonlySet<string> {
  const searching = lines.filter(({ spec, applied, result }) => {
    const status = (applied ?? result)?.status ?? '';
    const isOpen = ['blocked', 'skipped', 'waiting'].includes(status) && !recorded.get(spec.id)?.length;
    return isOpen && registry.find(spec.adapter, spec.op)?.aliases !== undefined;
  });
  return new Set(searching.map(({ spec }) => spec.adapter));
}

/** The identities that a line declared in this run. Undefined if it did not get far enough to tell. */
function wantedBy({ spec, applied, result }: RunLine): string[] | undefined {
  const last = applied ?? result;
  if (!last || !observed.has(last.status)) return undefined;
  const account = last.account ?? spec.account ?? {};
  const keys = declaredKeysOf(last).concat(formerKeyOf(last) ?? []);
  return keys.map((key) => identityHash({ adapter: spec.adapter, account, key }));
}

/** What lines declare but have no entry for. In a plan, or until the move is certain, the entry is still with the resource's former line. */
function wantedWithoutEntry(
  lines: readonly RunLine[],
  recorded: ReadonlyMap<string, readonly Entry[]>,
): ReadonlySet<string> {
  return new Set(
    lines.flatMap((line) => {
      const held = new Set(recorded.get(line.spec.id)?.map(identityHash));
      return (wantedBy(line) ?? []).filter((identity) => !held.has(identity));
    }),
  );
}

function unwantedIn(line: LedgerLine, ran: RunLine | undefined): ReadonlySet<string> {
  const wanted = ran ? wantedBy(ran) : [];
  if (!wanted) return new Set();
  const declared = new Set(wanted);
  return new Set(line.entries.map(identityHash).filter((identity) => !declared.has(identity)));
}

/**
 * Unmodified adopted resources and irreversible actions need no removal, so they are dropped. An overwritten adopted resource is kept so its
 * original value can be restored.
 */
export const orphaned = (entry: Entry): Entry[] =>
  (entry.createdBy === 'adopted' && !entry.original) || isFinal(entry) ? [] : [{ ...entry, orphan: true }];

function isFinal(entry: Entry): boolean {
  const { removal, remembersDatabase } = describeEntry(entry);
  return removal === 'nothing' && !remembersDatabase;
}

interface OrphanContext {
  readonly ledger: readonly LedgerLine[];
  readonly declared: Successors;
  readonly lines: readonly RunLine[];
}

/** @param isRecorded whether an apply has recorded the orphan. Until then, a prune refuses it. */
export function orphanDrift(
  { ledger, declared, lines }: OrphanContext,
  { line, entries }: LedgerLine,
  entry: Entry,
  isRecorded = true,
): DriftItem {
  const forget: Step = { verb: 'forget', line, flags: { orphans: true } };
  const namesake = findNamesake(entry, ledger, lines);
  if (namesake?.isSameRelease) {
    const step = {
      ...forget,
      to: 'drop that entry and keep the release',
      how: isRecorded ? undefined : 'after the apply',
      note: alsoForgets(entries, entry).trim() || undefined,
    };
    return {
      ...driftOf({ line }, entry, step),
      message: `${entry.label} has an entry under an earlier address of its cluster.`,
    };
  }
  const successor = isRecorded ? declared.possible(entry) : undefined;
  const { isInCluster, remembersDatabase, removal } = describeEntry(entry);
  // The prune of a release leaves the objects that another line has taken.
  const other = isRecorded && !isInCluster ? declared.unknown(entry, line) : undefined;
  const isOnlyRecord = remembersDatabase && removal === 'nothing';
  // A prune keeps the record while a line that failed may be its new name.
  const mustWait =
    isOnlyRecord && lines.some(({ spec, applied, result }) => isOpaqueLine(spec) && (applied ?? result)?.problem);
  const order =
    isRecorded && !mustWait ? beforePrune(ledger, line) : { when: `After ${mustWait ? 'a successful' : 'the'} apply` };
  const to = isOnlyRecord ? 'forget what it has run, unless the line will come back' : 'remove it';
  return driftOf(
    { line },
    entry,
    successor && `Line ${successor.line} may manage the same object, so a prune keeps it.`,
    namesake &&
      `Line ${namesake.line} now has its name in another backend or cluster, so the prune may keep it and name the steps to take by hand.`,
    successor ? { ...forget, to: 'stop managing it twice' } : { verb: 'prune', line, to, ...order },
    other && !successor && { ...forget, when: `If line ${other.line} has taken it over`, how: 'instead' },
  );
}

/** `forget --orphans` takes a whole line. Empty if the line has no other orphan. */
export function alsoForgets(entries: readonly Entry[], entry: Entry): string {
  const others = entries
    .filter((one) => one.orphan && identityHash(one) !== identityHash(entry))
    .map(({ label }) => label);
  return others.length === 0 ? '' : ` That also forgets ${listed(others, 'and', 5)}, and deletes nothing.`;
}

function beforePrune(ledger: readonly LedgerLine[], line: string): Pick<Step, 'first'> {
  const [before, users] = [orphanedDependants(ledger, line), liveDependants(ledger, line)];
  const steps = [
    ...(users.length > 0 ? [`check that nothing live from ${listedLines(users)} still uses it`] : []),
    ...(before.length > 0 ? [`prune ${listed(before, 'and')}`] : []),
  ];
  return steps.length === 0 ? {} : { first: steps.join(', and ') };
}

function driftOf({ line }: Pick<LedgerLine, 'line'>, entry: Entry, ...advice: AdviceParts): DriftItem {
  const resource = { key: entry.key, label: entry.label, ...(entry.id === undefined ? {} : { id: entry.id }) };
  const { hint = '', next } = advised(`${entry.label} is no longer in the plan.`, ...advice);
  return { kind: 'orphan', adapter: entry.adapter, op: entry.op, line, resource, message: hint, ...(next && { next }) };
}
