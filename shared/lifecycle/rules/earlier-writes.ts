/**
 * Finds the release that last wrote a resource. Rules compare with that one, not with the latest: a release without changes needs no
 * approval, so it could rename a line or edit its code unseen.
 */

import { readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import { codeFilesIn } from '../../engine/stacks/files/code-files.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { Declaration } from '../../model/approval/plan-facts.ts';
import { type Entry, entryOf } from '../../model/ledger/entry.ts';
import { isValidLedgerLine } from '../../model/ledger/stored-shape.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import { usesToolJob } from '../../model/run/lines/line-spec.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import { runAddress } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { declarations } from '../../store/approvals/rule-records.ts';
import { writerOf } from '../../store/ledger/written-by.ts';
import { receiptKey } from '../../store/receipts/chain.ts';
import { receiptCodec } from '../../store/receipts/codec.ts';
import type { Receipt } from '../../store/receipts/receipt.ts';
import { scopePath } from '../../table/keys.ts';
import { endsTheRun } from '../plan/load-plan.ts';
import { type DeclaredLine, declare } from './declare.ts';

export interface EarlierWrites {
  /** The receipt of the release that last wrote the entry, if it did so through this line. */
  receiptOf(line: string, entry: Entry): Promise<Receipt | undefined>;
  /** What the line declared in that release. Undefined if that can no longer be told. */
  declarationIn(receipt: Receipt, line: LineSpec): Promise<Declaration | undefined>;
}

export function earlierWrites(ports: Ports, run: Run): EarlierWrites {
  const receipts = remembered((writer) => receiptsOfRun(ports, run, writer));
  const stored = remembered((writer) => declarations.read(ports, writer));
  const plans = remembered((commit) => unlessGone(readPlanLines(ports, { ...run, commit, plan: committed(run) })));
  const files = remembered((commit) =>
    unlessGone(
      ports.codeHost
        .archive(run.repository, commit, undefined, run.request.options.worktree)
        .then((archive) => codeFilesIn(ports, run, archive).digestOf),
    ),
  );

  /** For a release that ran without rules, or whose record has expired. */
  async function declareAgain({ commit, plan }: Receipt, spec: LineSpec): Promise<Declaration | undefined> {
    const then = await plans(commit);
    const line = then?.hash === plan.hash ? then?.lines.find(({ id }) => id === spec.id) : undefined;
    if (!then || !line) return undefined;
    // The archive of a local run's own commit is the working tree as it is now.
    const hasFiles = usesToolJob(spec) && !(modeOf(ports).readsCheckout && commit === run.commit);
    const code = hasFiles
      ? (await files(commit))?.({ ...spec, adapter: line.adapter, op: line.op, params: line.params })
      : {};
    return declare(ports, { ...line, ...code }, new Map<string, DeclaredLine>(then.lines.map((one) => [one.id, one])));
  }

  return {
    async receiptOf(line, entry) {
      const writer = writerOf(entry);
      return writer === undefined ? undefined : (await receipts(writer)).find((one) => wrote(one, line, entry));
    },
    async declarationIn(receipt, line) {
      const all = (await stored(receipt.run)) ?? {};
      return Object.hasOwn(all, line.id) ? all[line.id] : declareAgain(receipt, line);
    },
  };
}

const committed = ({ plan: { name, path } }: Run): Run['plan'] => ({ name, path });

function wrote({ ledger, lines }: Receipt, id: string, entry: Entry): boolean {
  const shown = lines.find((line) => line.id === id);
  const then = entryOf(
    ledger.find(({ line }) => line === id),
    entry,
  );
  // mutation-point: rules.written-by-line
  return then?.op === entry.op && shown !== undefined && (shown.status !== 'unchanged' || shown.earlier !== undefined);
}

/** A run has a receipt for each round that it finalized. */
async function receiptsOfRun({ objects }: Ports, run: Run, writer: string): Promise<Receipt[]> {
  const prefix = receiptKey(scopePath(runAddress(run)), writer, 0).replace(/0\.json$/, '');
  const keys = new Set((await objects.list(prefix)).versions.map(({ key }) => key));
  const found = await Promise.all([...keys].map((key) => objects.get(key)));
  return found.flatMap((one) => (one ? unlessDamaged(one.body) : []));
}

function unlessDamaged(body: string): Receipt[] {
  try {
    const stored = JSON.parse(body);
    return stored.ledger.every(isValidLedgerLine) && Array.isArray(stored.lines) ? [receiptCodec.decode(stored)] : [];
  } catch {
    return [];
  }
}

/** An outage is thrown, so that the step is repeated. */
async function unlessGone<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (error instanceof LockkeeperError && (endsTheRun(error.problem) || error.code === 'PROVIDER_NOT_FOUND'))
      return undefined;
    throw error;
  }
}

function remembered<T>(read: (key: string) => Promise<T>): (key: string) => Promise<T> {
  const known = new Map<string, Promise<T>>();
  return (key) => known.get(key) ?? (known.set(key, read(key)).get(key) as Promise<T>);
}
