/** Reads the files of dynalite 4, fauxqs 2 and the S3 emulator, in which older CLIs kept their state. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { type Database, loadSqlite } from '../../../../../shared/platform/sqlite/database.ts';
import { putObject } from '../../../../../shared/platform/sqlite/objects.ts';
import { type MessageRow, putMessage, type QueueName } from '../../../../../shared/platform/sqlite/queues.ts';
import { putItem } from '../../../../../shared/platform/sqlite/table.ts';
import type { Item } from '../../../../../shared/ports/table.ts';

type Attributes = Record<string, AttributeValue>;
type AttributeValue =
  | { S: string }
  | { N: string }
  | { BOOL: boolean }
  | { NULL: true }
  | { SS: string[] }
  | { L: AttributeValue[] }
  | { M: Attributes };

interface JournalEntry {
  readonly change: string;
  readonly version?: {
    key: string;
    id: string;
    blob: string;
    at: number;
    etag: string;
    size: number;
    deleteMarker: boolean;
  };
}

/** Copies every item, object version and queued message. @throws Error if any of them is unreadable. */
export async function importEmulatorState(database: Database, folder: string, journal: string): Promise<void> {
  await importItems(database, join(folder, 'table'));
  await database.commit(() => {
    importObjects(database, join(folder, 'bucket', 'blobs'), journal);
    importMessages(database, join(folder, 'queues', 'fauxqs.db'));
  });
}

async function importItems(database: Database, folder: string): Promise<void> {
  // A command that was killed during its first start leaves no data files. With data files, creating a new table would discard them.
  const createIfMissing = !existsSync(folder) || !readdirSync(folder).some((name) => /\.(ldb|log)$/.test(name));
  const level = new ClassicLevel<string, Attributes>(folder, { valueEncoding: 'json', createIfMissing });
  await level.open().catch((error: Error) => Promise.reject(error.cause ?? error));
  try {
    const items = level.values({ gte: 'item-', lt: 'item.' });
    for (let page = await items.nextv(1_000); page.length > 0; page = await items.nextv(1_000)) {
      await database.commit(() => {
        for (const attributes of page) putItem(database, unmarshal({ M: attributes }) as Item);
      });
    }
  } finally {
    await level.close();
  }
}

function unmarshal(value: AttributeValue): unknown {
  if ('S' in value) return value.S;
  if ('N' in value) return Number(value.N);
  if ('BOOL' in value) return value.BOOL;
  if ('NULL' in value) return null;
  if ('SS' in value) return new Set(value.SS);
  if ('L' in value) return value.L.map(unmarshal);
  if ('M' in value) return Object.fromEntries(Object.entries(value.M).map(([name, inner]) => [name, unmarshal(inner)]));
  throw new Error(`the table has an attribute of the unsupported type ${Object.keys(value).join()}`);
}

/** Keeps version ids and ETags, because ledger heads and receipts refer to them. */
function importObjects(database: Database, blobs: string, journal: string): void {
  for (const line of journal.split('\n').filter(Boolean)) {
    const { change, version } = JSON.parse(line) as JournalEntry;
    if (change === 'bucket') continue;
    if (!version || version.deleteMarker) throw new Error('a stored object was deleted outside Lockkeeper');
    const body = readFileSync(join(blobs, version.blob));
    if (body.length !== version.size)
      throw new Error(`${join(blobs, version.blob)} (${version.key}) has ${body.length} of ${version.size} bytes`);
    putObject(database, { ...version, version: version.id, body });
  }
}

function importMessages(database: Database, file: string): void {
  if (!existsSync(file)) return;
  const queues = new (loadSqlite().DatabaseSync)(file);
  try {
    if (!queues.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'sqs_messages'").get()) return;
    const messages = queues.prepare(`
      SELECT queue_name AS queue, body, approximate_receive_count AS receives, coalesce(visibility_deadline, delay_until, 0) AS visibleAt
      FROM sqs_messages ORDER BY sent_timestamp`);
    for (const message of messages.all() as unknown as MessageRow[])
      putMessage(database, { ...message, queue: queueOf(message.queue) });
  } finally {
    queues.close();
  }
}

/** The old names look like `lockkeeper-QueuesLinesDead74426189`. */
function queueOf(name: string): QueueName {
  if (name.includes('Dead')) return 'dead';
  return name.includes('Lines') ? 'lines' : 'control';
}
