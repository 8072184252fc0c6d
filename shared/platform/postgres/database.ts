import type { Advice, Step } from '../../errors/advice.ts';
import { codedError } from '../../errors/error.ts';
import type { Clock } from '../../ports/clock.ts';
import type { StoreSide } from '../../table/side.ts';
import { systemClock } from '../clock.ts';
import { addressText, parseAddress } from './address.ts';
import { databaseClock } from './clock.ts';
import { migrate, readSchemaVersion } from './migrate.ts';
import { schemaSteps } from './schema.ts';
import { connectStatements, type Statements, type Timeouts, timeouts } from './statements.ts';

/** A PostgreSQL database that many runners share. */
export interface PostgresDatabase extends Statements {
  /** Host, port and database, for messages. */
  readonly name: string;
  /** The server's time. */
  readonly clock: Clock;
  /** False if the database had no state when it was opened for reading. Its tables cannot be used then. */
  readonly hasSchema: boolean;
  /** Why the server would refuse a write, and the remedy. */
  readonly writeFault?: readonly [reason: string, ...remedy: Advice] | undefined;
  /** The side of the role that is logged in. Undefined if the sides have roles and this is neither. */
  readonly side: StoreSide | undefined;
}

export interface OpenOptions {
  /** `write` creates the schema if there is none. Both upgrade an older one. */
  readonly access: 'read' | 'write';
  /** This machine's clock. */
  readonly clock?: Clock;
  readonly timeouts?: Partial<Timeouts>;
  /** Receives a sentence about a server that is away, while it is still awaited. */
  readonly onWait?: (reason: string) => void;
}

interface Server {
  readonly replica: boolean;
  readonly readonly: boolean;
  readonly encoding: string;
}

/**
 * Connects, and waits for a server that is waking up.
 * @throws LockkeeperError STATE_DATABASE or STORE_UNREACHABLE. No error contains the password.
 */
export async function openPostgres(url: string, options: OpenOptions): Promise<PostgresDatabase> {
  const { access, clock: local = systemClock } = options;
  const address = parseAddress(url);
  const name = addressText(address);
  const statements = connectStatements(address, local, { ...timeouts, ...options.timeouts }, options.onWait);
  try {
    const [server] = await statements.query<Server>(
      `SELECT pg_is_in_recovery() AS replica, current_setting('transaction_read_only')::boolean AS readonly,
         current_setting('server_encoding') AS encoding`,
    );
    const fault = server && serverFault(server, access);
    if (fault) throw codedError('STATE_DATABASE', `The state database at ${name} ${fault[0]}.`, ...fault.slice(1));
    const clock = await databaseClock(statements, local);
    const version = await readSchemaVersion(statements, schemaSteps);
    const hasSchema = version > 0 || access === 'write';
    if (hasSchema && version < schemaSteps.length) await migrate(statements, schemaSteps);
    const side = hasSchema ? await readSide(statements) : 'single';
    return { ...statements, name, clock, hasSchema, side, writeFault: server && serverFault(server, 'write') };
  } catch (error) {
    await statements.close();
    throw error;
  }
}

async function readSide({ query }: Statements): Promise<StoreSide | undefined> {
  const roles = await query<{ side: StoreSide; ours: boolean }>(
    'SELECT side, role = current_user AS ours FROM lockkeeper.roles',
  );
  return roles.length === 0 ? 'single' : roles.find(({ ours }) => ours)?.side;
}

/** What is wrong with the server, and the remedy. */
function serverFault(server: Server, access: OpenOptions['access']): [string, ...Advice] | undefined {
  // Not even for reading: a plan made from a replica that lags would be wrong.
  if (server.replica) return ['is a read-only replica', 'Use the URL of the primary server.'];
  if (server.readonly && access === 'write')
    return [
      'is read-only',
      'Turn off default_transaction_read_only. Some providers set it when the storage is full.',
      ...['preview', 'production'].map(
        (side): Step => ({
          verb: 'state-init',
          flags: { 'new-password': side },
          when: `If the ${side} role has set it for itself`,
        }),
      ),
    ];
  if (server.encoding !== 'UTF8' && server.encoding !== 'SQL_ASCII')
    return [`has the encoding ${server.encoding}`, 'Use a database that was created with ENCODING UTF8.'];
  return undefined;
}
