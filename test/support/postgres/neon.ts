/** The simulator, with a PostgreSQL server for each Neon branch. Its connection strings really connect. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { pipeline } from 'node:stream';
import pg from 'pg';
import { type NeonBranch, serverOf } from '../../../infra/simulator/neon/state.ts';
import { type Sim, type SimOptions, startSim } from '../../../infra/simulator/sim.ts';
import { isInstalled } from '../installed-tools.ts';
import { openServers, type Servers } from './server.ts';

/** For `describe.skipIf`. Says what is skipped. @throws Error if LOCKKEEPER_REQUIRE_TOOLS forbids skipping. */
export function lacksPostgres(tests: string): boolean {
  if (isInstalled('postgres')) return false;
  process.stderr.write(`Skipped ${tests}: postgres is not on the PATH. Install it with .ci/tools.\n`);
  return true;
}

export interface PostgresSim extends Sim {
  /** The owner's current connection string. @throws Error if there is no such branch. */
  urlOf(branch: string): string;
}

export interface PostgresSimOptions extends SimOptions {
  /** Each branch is at 127.0.0.1 and a port of its own, without TLS, instead of a Unix socket. A rehearsal needs this. */
  readonly tcp?: boolean;
}

export async function startPostgresSim({ tcp, ...options }: PostgresSimOptions = {}): Promise<PostgresSim> {
  const servers = openServers();
  const fronts = new Map<string, Server>();
  const served = new Map<string, NeonBranch>();
  const sim = await startSim({
    ...options,
    changed({ neon }) {
      const branches = neon.projects.flatMap((project) => project.branches);
      for (const id of served.keys()) {
        if (branches.some((branch) => branch.id === id)) continue;
        servers.remove(serverOf(id));
        served.delete(id);
        fronts.get(id)?.close();
        fronts.delete(id);
      }
      for (const branch of branches) {
        update(servers, branch, served.get(branch.id));
        served.set(branch.id, structuredClone(branch));
        if (tcp && !fronts.has(branch.id)) fronts.set(branch.id, openFront(servers, branch));
      }
    },
  });
  sim.control.set({ neon: { socketFolder: servers.folder } });
  await Promise.all([...fronts.values()].map((front) => front.listening || once(front, 'listening')));
  return {
    ...sim,
    urlOf(name) {
      const branch = [...served.values()].find((one) => one.name === name);
      if (!branch) throw new Error(`there is no Neon branch ${name}`);
      const [role, database] = [branch.roles[0], branch.databases[0]];
      const port = (fronts.get(branch.id)?.address() as AddressInfo | null | undefined)?.port;
      if (port)
        return `postgresql://${role?.name}:${role?.password}@127.0.0.1:${port}/${database?.name}?sslmode=disable`;
      return `postgresql://${role?.name}:${role?.password}@neon/${database?.name}?host=${servers.folder}/${serverOf(branch.id)}`;
    },
    stop() {
      for (const front of fronts.values()) front.close();
      return sim.stop().finally(servers.close);
    },
  };
}

/** Forwards a loopback port to the branch's socket. The port is known before the simulator's next request. */
function openFront(servers: Servers, branch: NeonBranch): Server {
  const socket = `${servers.folder}/${serverOf(branch.id)}/.s.PGSQL.5432`;
  const front = createServer({ noDelay: true }, (client) => pipeline(client, connect(socket), client, () => {}));
  return front.listen(0, '127.0.0.1', () => {
    branch.port = (front.address() as AddressInfo).port;
  });
}

/** Brings a branch's server from the state `served` to the state `branch`. */
function update(servers: Servers, branch: NeonBranch, served: NeonBranch | undefined): void {
  const server = serverOf(branch.id);
  const before = served?.restored?.at === branch.restored?.at ? served : undefined;
  if (served && !before) servers.remove(server);
  if (!before) servers.start(server);
  for (const { name, password } of branch.roles) {
    const known = before?.roles.find((role) => role.name === name);
    if (known?.password === password) continue;
    const role = `ROLE ${pg.escapeIdentifier(name)} LOGIN PASSWORD ${pg.escapeLiteral(password)}`;
    servers.execute(server, 'postgres', `${known ? 'ALTER' : 'CREATE'} ${role}`);
  }
  const source = before ? undefined : (branch.restored?.from ?? branch.parentId ?? branch.schemaFrom);
  for (const { name, owner } of branch.databases) {
    if (before?.databases.some((database) => database.name === name)) continue;
    const create = `CREATE DATABASE ${pg.escapeIdentifier(name)} OWNER ${pg.escapeIdentifier(owner)}`;
    servers.execute(server, 'postgres', create);
    const what = branch.schemaFrom && !branch.restored ? 'schema' : 'all';
    if (source) servers.execute(server, name, servers.dump(serverOf(source), name, what));
  }
}

/** Connects as an application would, and returns the first column of the result. */
export async function query(connectionString: string, sql: string): Promise<unknown[]> {
  const client = new pg.Client({ connectionString });
  await client.connect();
  try {
    const { rows = [] } = await client.query<unknown[]>({ text: sql, rowMode: 'array' });
    return rows.map(([first]) => first);
  } finally {
    await client.end();
  }
}
