/** The simulator, with a PostgreSQL server for each Neon branch. Its connection strings really connect. */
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

export async function startPostgresSim(options: SimOptions = {}): Promise<PostgresSim> {
  const servers = openServers();
  const served = new Map<string, NeonBranch>();
  const sim = await startSim({
    ...options,
    changed({ neon }) {
      const branches = neon.projects.flatMap((project) => project.branches);
      for (const id of served.keys()) {
        if (branches.some((branch) => branch.id === id)) continue;
        servers.remove(serverOf(id));
        served.delete(id);
      }
      for (const branch of branches) {
        update(servers, branch, served.get(branch.id));
        served.set(branch.id, structuredClone(branch));
      }
    },
  });
  sim.control.set({ neon: { socketFolder: servers.folder } });
  return {
    ...sim,
    urlOf(name) {
      const branch = [...served.values()].find((one) => one.name === name);
      if (!branch) throw new Error(`there is no Neon branch ${name}`);
      const [role, database] = [branch.roles[0], branch.databases[0]];
      return `postgresql://${role?.name}:${role?.password}@neon/${database?.name}?host=${servers.folder}/${serverOf(branch.id)}`;
    },
    stop: () => sim.stop().finally(servers.close),
  };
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
