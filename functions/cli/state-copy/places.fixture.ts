/** Stores in memory, for tests that interrupt a copy or give a store two sides. */
import { join } from 'node:path';
import { createDatabase, type Database, openDatabase } from '../../../shared/platform/sqlite/database.ts';
import { type ObjectRow, putObject } from '../../../shared/platform/sqlite/objects.ts';
import { putItem } from '../../../shared/platform/sqlite/table.ts';
import type { Item } from '../../../shared/ports/table.ts';
import { ResponseLost } from '../../../shared/ports/table.ts';
import type { StoreSide } from '../../../shared/table/side.ts';
import { newKey } from '../backends/key-secret.ts';
import { createLocalStore } from '../backends/local/state/store.ts';
import type { KeySecrets } from '../backends/state-key.ts';
import type { Context } from '../model/context.ts';
import type { CopyEnd, Part } from './copy-end.ts';
import { type CopyOutcome, copyState } from './copy-state.ts';
import { openLocalPlace } from './local-place.ts';

/** Runs each write. A test replaces `send` to lose or refuse some. */
export interface Wire {
  send<T>(kind: 'item' | 'object' | 'keys', write: () => Promise<T>): Promise<T>;
}

export const openWire = (): Wire => ({ send: (_kind, write) => write() });

/** Stops the process at write number `at`, before or after that write has taken effect. */
export function killAt(wire: Wire, at: number, isDone: boolean): void {
  let writes = 0;
  wire.send = async (_kind, write) => {
    const number = writes++;
    if (number < at) return write();
    if (number === at && isDone) await write();
    throw new Error('killed');
  };
}

/** Every write to the table takes effect, and gets no response. */
export function loseResponses(wire: Wire): void {
  wire.send = async (kind, write) => {
    const result = await write();
    if (kind === 'item') throw new ResponseLost();
    return result;
  };
}

export interface MemoryPart extends Part {
  readonly database: Database;
  items(): Promise<Item[]>;
}

export interface MemoryPlace extends CopyEnd {
  readonly parts: readonly [MemoryPart, ...MemoryPart[]];
}

function memoryPart(side: StoreSide, wire: Wire, context: Context, keys?: KeySecrets): MemoryPart {
  const database = createDatabase(':memory:');
  const { table, objects, ...rest } = createLocalStore(database, context);
  let secrets = keys ?? { fingerprint: newKey(), sealing: newKey() };
  return {
    side,
    database,
    store: {
      ...rest,
      table: { ...table, write: (...given) => wire.send('item', () => table.write(...given)) },
      objects: { ...objects, put: (...given) => wire.send('object', () => objects.put(...given)) },
    },
    get secrets() {
      return secrets;
    },
    saveKeys: (next) =>
      wire.send('keys', async () => {
        secrets = next;
        return undefined;
      }),
    async items() {
      const rows = database.sql<Item>('SELECT pk, sk FROM items ORDER BY pk, sk');
      return (await Promise.all(rows.map((key) => table.get(key)))) as Item[];
    },
  };
}

/** An empty store in which the repository has the id `id`. */
export function emptyPlace(id: string, context: Context, sides: 1 | 2 = 1, wire: Wire = openWire()): MemoryPlace {
  const part = (side: StoreSide): MemoryPart => memoryPart(side, wire, context);
  return {
    kind: 'postgres',
    name: `store ${id}`,
    repository: { id, owner: 'acme', name: 'storefront', defaultBranch: 'main' },
    parts: sides === 1 ? [part('single')] : [part('production'), part('preview')],
    flags: {},
    close: async () => undefined,
  };
}

/** Reads the project's state folder once, and returns a function that makes copies of it. */
export async function snapshotOf(context: Context): Promise<(wire?: Wire) => Promise<MemoryPlace>> {
  const folder = await openLocalPlace('.lockkeeper', { role: 'source', access: 'read' }, context);
  const file = openDatabase(join(context.cwd, '.lockkeeper', 'state.db'));
  const [{ store, secrets }] = folder.parts;
  const items = await Promise.all(file.sql<Item>('SELECT pk, sk FROM items').map((key) => store.table.get(key)));
  const objects = file.sql<ObjectRow>('SELECT * FROM objects ORDER BY id');
  file.close();
  await folder.close();
  return async (wire = openWire()) => {
    const part = memoryPart('single', wire, context, secrets);
    await part.database.commit(() => {
      for (const item of items) putItem(part.database, item as Item);
      for (const object of objects) putObject(part.database, object);
    });
    return { ...emptyPlace(folder.repository.id, context), parts: [part] };
  };
}

export const move = (source: CopyEnd, target: CopyEnd, context: Context): Promise<CopyOutcome> =>
  copyState(
    { source, target, flags: '--from a --to b', isProtected: (environment) => environment === 'production' },
    { ...context, dryRun: false, environments: ['production'] },
  );
