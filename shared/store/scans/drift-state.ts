import { codec } from '../../json/codec.ts';
import { leadingItems } from '../../json/leading-items.ts';
import type { DetailRef } from '../../model/run/lines/job-record.ts';
import type { ScannedEdits } from '../../model/scan/scanned-edits.ts';
import type { KnownResource, ScanFailure } from '../../model/scan/scanned-line.ts';
import { absent, always, equal, type Item } from '../../ports/table.ts';
import { assertReadableItem, isText, unlessDamaged } from '../../table/damaged.ts';
import { driftFoundKey, driftFoundPrefix, scopePartition } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { maxLineBytes } from '../ledger/ledger-line.ts';
import { type DetailPorts, readDetail, storeDetail } from '../runs/lines/detail.ts';

/**
 * A line's known drift, stored as `SCOPE#<scope>` / `DRIFT#<line>`. It is unfenced and separate from the ledger. An
 * older scan never overwrites a newer one.
 */
export interface DriftState {
  readonly line: string;
  /** The run that produced this state. `at` is the time of its observation (ISO 8601). */
  readonly run: string;
  readonly at: string;
  /** When the line was last seen without drift (ISO 8601). */
  readonly cleanAt?: string;
  /** Drifted resources from the last successful scan, if any. */
  readonly drifted?: readonly KnownResource[];
  /** Fingerprints of current drift that has already been notified. */
  readonly notified?: readonly string[];
  /** The run that wrote the line last. */
  readonly lastRun?: string;
  /** Set if the last scan failed, with the number of consecutive failures and the time of the first. Earlier findings are kept. */
  readonly failed?: ScanFailure & { readonly times: number; readonly since: string };
  /** The policy does not enable scans, so the next scan takes no history from this state. */
  readonly unwatched?: true;
  /** What releases consult. A failed scan, or one of a draft, leaves it as it is. */
  readonly known?: ScannedEdits;
  readonly version: string;
  /** `drifted`, `notified` and `known` of a wide stack. While this is set, the item has only the first drifted resources. */
  readonly detail?: DetailRef;
}

type DriftContent = Omit<DriftState, 'line' | 'version'>;
type DriftPorts = Writer & DetailPorts;

const driftStateCodec = codec<DriftState>({ notified: 'told' });

export function parseDriftState(item: Item): DriftState {
  assertReadableItem(
    item,
    `Item ${item.pk} ${item.sk}`,
    1,
    ({ line, run, at, version }) => isText(line) && isText(run) && isText(at) && isText(version),
  );
  const { pk: _pk, sk: _sk, format: _format, writeId: _writeId, ...found } = item;
  return driftStateCodec.decode(found);
}

/** Returns a scope's drift states by line id. */
export async function readDriftStates(
  ports: Pick<DriftPorts, 'table' | 'objects'>,
  scope: string,
): Promise<ReadonlyMap<string, DriftState>> {
  const states = new Map<string, DriftState>();
  for (const item of await ports.table.query(scopePartition(scope), driftFoundPrefix))
    states.set(String(item['line']), await wholeState(ports, item));
  return states;
}

/** Returns what releases may rely on, by line id. A damaged item stops no release. */
export async function readScannedEdits(
  ports: Pick<DriftPorts, 'table' | 'objects'>,
  scope: string,
): Promise<ReadonlyMap<string, ScannedEdits>> {
  const edits = new Map<string, ScannedEdits>();
  for (const item of await ports.table.query(scopePartition(scope), driftFoundPrefix)) {
    const state = unlessDamaged(() => parseDriftState(item)) && (await wholeState(ports, item));
    if (state?.known) edits.set(state.line, state.known);
  }
  return edits;
}

/** Every scan stores the detail anew. If it has expired or was altered, the next scan reports the drift again. */
async function wholeState(ports: Pick<DriftPorts, 'objects'>, item: Item): Promise<DriftState> {
  const { detail, ...state } = parseDriftState(item);
  return {
    ...state,
    ...(detail && (await readDetail<Pick<DriftState, 'drifted' | 'notified' | 'known'>>(ports, detail))),
  };
}

async function storedContent(ports: DetailPorts, content: DriftContent): Promise<DriftContent> {
  if (Buffer.byteLength(JSON.stringify(content)) <= maxLineBytes) return content;
  const { drifted = [], notified, known, ...rest } = content;
  const detail = await storeDetail(ports, content.run, { drifted, notified, known });
  return { ...rest, drifted: leadingItems(drifted, 32 * 1024), detail };
}

/** Computes the new state, or returns undefined to skip the write. */
type DriftUpdate = (before: DriftState | undefined) => DriftContent | undefined;

/** Updates a line's drift state by compare-and-swap. After a conflict, calls `next` again with the current state. */
export async function updateDriftState(
  writer: DriftPorts,
  scope: string,
  line: string,
  known: DriftState | undefined,
  next: DriftUpdate,
): Promise<void> {
  const content = next(known);
  if (content === undefined) return;
  const stored = await storedContent(writer, content);
  const when = known ? equal('version', known.version) : absent;
  const result = await write(
    writer,
    driftFoundKey(scope, line),
    (version) => ({ put: { format: 1, line, ...driftStateCodec.encode(stored), version } }),
    when,
  );
  if (!result.won)
    await updateDriftState(writer, scope, line, result.found && (await wholeState(writer, result.found)), next);
}

/** For a scope that was destroyed. Safe to repeat. */
export async function deleteDriftStates(writer: Writer, scope: string): Promise<void> {
  for (const { pk, sk } of await writer.table.query(scopePartition(scope), driftFoundPrefix))
    await write(writer, { pk, sk }, { delete: true }, always);
}

export async function deleteDriftState(writer: Writer, scope: string, { line, version }: DriftState): Promise<void> {
  await write(writer, driftFoundKey(scope, line), { delete: true }, equal('version', version));
}
