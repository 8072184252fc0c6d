import type { Declaration } from '../../engine/jobs/declaration.ts';
import { declarationOf, declaresKey, mayDeclare } from '../../engine/jobs/declaration.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import { type Entry, isOneTimeEntry, type LedgerLine } from '../../model/ledger/entry.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import type { Run } from '../../model/run/run.ts';
import type { RunLine } from '../../model/run/run-line.ts';
import { shellQuote } from '../../model/run/suggested-commands.ts';
import { contextOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';

export interface Orphans {
  /** New content of the ledger lines that change, by line. */
  readonly entries: ReadonlyMap<string, readonly Entry[]>;
  readonly drift: readonly DriftItem[];
}

/** Statuses for which a line's result lists all its desired resources. */
const observed: ReadonlySet<string> = new Set(['applied', 'unchanged', 'create', 'update', 'adopt']);

/**
 * Finds ledger entries that the plan no longer declares. They become orphans and stay until explicitly removed. A line that did not run keeps
 * its entries, and those of a removed line that it may be the new name of. Pure.
 */
export function findOrphans(ports: Pick<Ports, 'registry'>, run: Run, ledger: readonly LedgerLine[], lines: readonly RunLine[]): Orphans {
  const byId = new Map(lines.map((line) => [line.spec.id, line]));
  const entries = new Map<string, readonly Entry[]>();
  const drift: DriftItem[] = [];
  let unfinished: readonly Declaration[] | undefined;
  const recorded = new Map(ledger.map((line) => [line.line, line.entries]));
  const isAwaited = (entry: Entry): boolean =>
    unfinished?.some((one) => declaresKey(one, entry) || mayDeclare(one, recorded.get(one.line) ?? [], entry)) === true;
  for (const line of ledger) {
    const undeclared = unwantedIn(line, byId.get(line.line));
    if (undeclared.size === 0) continue;
    unfinished ??= unfinishedLines(ports, run, lines);
    const unwanted = new Set(line.entries.filter((entry) => undeclared.has(identityHash(entry)) && !isAwaited(entry)).map(identityHash));
    const next = line.entries.flatMap((entry) => (unwanted.has(identityHash(entry)) ? orphaned(entry) : [entry]));
    const recorded = new Set(line.entries.filter((entry) => entry.orphan).map(identityHash));
    drift.push(...next.filter((entry) => entry.orphan).map((entry) => orphanDrift(line, entry, recorded.has(identityHash(entry)))));
    if (JSON.stringify(next) !== JSON.stringify(line.entries)) entries.set(line.line, next);
  }
  return { entries, drift };
}

function unfinishedLines(ports: Pick<Ports, 'registry'>, run: Run, lines: readonly RunLine[]): Declaration[] {
  const unfinished = lines.filter(({ spec, applied, result }) => !spec.redeploy && !observed.has((applied ?? result)?.status ?? ''));
  return unfinished.map(({ spec }) => declarationOf(ports, contextOf(run), spec));
}

function unwantedIn(line: LedgerLine, ran: RunLine | undefined): ReadonlySet<string> {
  if (!ran) return new Set(line.entries.map(identityHash));
  const result = ran.applied ?? ran.result;
  if (!result || !observed.has(result.status)) return new Set();
  const account = result.account ?? ran.spec.account ?? {};
  // The ledger records a stack as one entry, not its individual resources.
  const keys = result.stack ? [result.stack.key] : result.changes.map(({ key }) => key);
  const wanted = new Set(keys.map((key) => identityHash({ adapter: ran.spec.adapter, account, key })));
  return new Set(line.entries.map(identityHash).filter((identity) => !wanted.has(identity)));
}

/**
 * Unmodified adopted resources and irreversible actions need no removal, so they are dropped. An overwritten adopted resource is kept so its
 * original value can be restored.
 */
export const orphaned = (entry: Entry): Entry[] => ((entry.createdBy === 'adopted' && !entry.original) || isFinal(entry) ? [] : [{ ...entry, orphan: true }]);

const isFinal = (entry: Entry): boolean => isOneTimeEntry(entry) && entry.manual?.undo === undefined && entry.action?.undo === undefined;

/** @param isRecorded whether an apply has recorded the orphan. Until then, a prune refuses it. */
export function orphanDrift(line: Pick<LedgerLine, 'line'>, entry: Entry, isRecorded = true): DriftItem {
  const resource = { key: entry.key, label: entry.label, ...(entry.id === undefined ? {} : { id: entry.id }) };
  return {
    kind: 'orphan',
    adapter: entry.adapter,
    op: entry.op,
    line: line.line,
    resource,
    message: `${entry.label} is no longer in the plan. ${isRecorded ? 'Run' : 'After the apply, run'} \`lockkeeper prune ${shellQuote(line.line)}\` to remove it.`,
  };
}
