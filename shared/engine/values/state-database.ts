/**
 * Keeps a plan away from the PostgreSQL database that holds the state. A migration, a reset or a removal there could
 * lose the only record of what Lockkeeper manages. Scans write nothing, so they are not checked.
 */
import { advised } from '../../errors/advice.ts';
import { LockkeeperError, type Problem } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import { type DatabaseAddress, type DatabaseLocation, databasesIn } from '../../model/op/database.ts';
import { allOps, type Op } from '../../model/op/op.ts';
import type { LiveResource, Reading } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { isScan } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { leaves } from '../../plan/resolve.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import type { SecretSet } from '../../secrets/secret-set.ts';
import { foreignText } from '../../text/quoted.ts';

type StatePorts = Pick<WorkerPorts, 'registry' | 'stateDatabase'>;

interface OpJob {
  readonly ports: StatePorts;
  readonly op: Op;
  readonly call: OpCall;
}

const isLoopback = (host: string): boolean => /^(localhost|127(\.\d+){3}|\[?::1\]?)$/.test(host);

/** A pooler usually shares its server's host. Only on this machine does another port mean another server. */
function serverOf({ registry }: StatePorts, address: DatabaseAddress): string {
  const known = allOps(registry).flatMap(({ adapter, databases }) => {
    const server = databases?.serverOf(address);
    return server === undefined ? [] : [`${adapter} ${server}`];
  });
  const { host, port } = address;
  return known[0] ?? (isLoopback(host) ? `localhost:${port}` : host.startsWith('/') ? `${host}:${port}` : host);
}

/** @param values by the name that the message gives them. The role does not matter: the database's owner can drop it. */
function refuseAddress(ports: StatePorts, run: Run, values: () => [string, unknown][]): Problem | undefined {
  const state = ports.stateDatabase;
  if (!state || isScan(run.request.intent)) return undefined;
  // mutation-point: state-database.address
  const isState = (one: DatabaseAddress): boolean =>
    one.database === state.database && serverOf(ports, one) === serverOf(ports, state);
  const [name] = values().find(([, value]) => databasesIn(String(value)).some(isState)) ?? [];
  if (name === undefined) return undefined;
  return { code: 'STATE_MANAGED', message: `${name} leads to the database that holds Lockkeeper’s state.` };
}

/** Checks a run's secrets, before any line starts. */
export const stateInSecrets = (ports: StatePorts, run: Run, { references }: SecretSet): Problem | undefined =>
  refuseAddress(ports, run, () => Object.entries(references).map(([name, value]) => [`Secret ${name}`, value]));

/** Checks what a line receives, which includes the outputs of other lines. */
export const stateInParams = (ports: StatePorts, run: Run, params: ResolvedParams): Problem | undefined =>
  refuseAddress(ports, run, () =>
    leaves(params).flatMap(({ path, value }) => (value.kind === 'known' ? [[`Parameter ${path}`, value.value]] : [])),
  );

async function locateState({ ports, op, call }: OpJob): Promise<DatabaseLocation | undefined> {
  const server = ports.stateDatabase && op.databases?.serverOf(ports.stateDatabase);
  const found = server === undefined ? undefined : await op.databases?.locate(server, call);
  return found && { ...found, label: foreignText(found.label) };
}

/** Refuses a line whose resource holds the state, and warns if the state is elsewhere in the line's account. */
export async function stateInResources(
  job: OpJob & { readonly run: Run },
  { resources, outputs }: Reading<unknown>,
): Promise<{ readonly refusal?: Problem | undefined; readonly warning?: Problem }> {
  const { ports, run } = job;
  if (!ports.stateDatabase || isScan(run.request.intent)) return {};
  const found = await locateState(job);
  const refuse = (message: string) => ({ refusal: { code: 'STATE_MANAGED', message } as const });
  // mutation-point: state-database.managed
  if (found && found.lifetime !== 'permanent' && resources.some(({ id }) => id === found.id))
    return refuse(`Lockkeeper’s state is in ${found.label}, which this line manages and could delete.`);
  // mutation-point: state-database.copy
  if (found?.lifetime === 'temporary')
    return refuse(
      `The state’s URL leads to ${found.label}, which is made to be deleted and may hold only a copy of the state.`,
    );
  const named = (): [string, unknown][] => Object.entries(outputs).map(([name, value]) => [`Output ${name}`, value]);
  const refusal = refuseAddress(ports, run, named);
  if (refusal || !found) return { refusal };
  return { warning: { code: 'STATE_EXPOSED', message: `Lockkeeper’s state is in ${found.label}. ${found.exposure}` } };
}

/** The state may have moved there after the resource was created. @throws LockkeeperError STATE_MANAGED */
export async function assertHoldsNoState(job: OpJob, { id, label }: LiveResource): Promise<void> {
  // mutation-point: state-database.delete
  if ((await locateState(job))?.id !== id) return;
  throw new LockkeeperError({
    code: 'STATE_MANAGED',
    message: `${label} holds Lockkeeper’s state, so it was not deleted.`,
    ...advised(
      { verb: 'state-copy', flags: { from: 'postgres', to: 'postgres:new' }, to: 'move the state' },
      { verb: 'forget', to: 'keep the resource instead' },
    ),
  });
}
