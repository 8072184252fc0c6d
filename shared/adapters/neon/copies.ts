/** A copy is a child branch that expires. Each step is decided from what Neon reports, so any call continues where the last one stopped. */

import { requestOf } from '../../errors/details.ts';
import { badResponse, hasCode, LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { OpCall } from '../../model/op/call.ts';
import { type DatabaseAddress, databaseAddress } from '../../model/op/database.ts';
import type { CopyProgress, CopyRequest, DatabaseCopies } from '../../model/op/database-copy.ts';
import { isoTime, startOfSecond } from '../../time/timestamps.ts';
import { endpointIdOf, withSuffix } from './connection.ts';
import { deleteCopies, isCopy } from './copy-removal.ts';
import { unfinishedOperation, type Waiting, waitIfUnconfirmed, waiting } from './operations.ts';
import type { NeonCall } from './provider.ts';
import {
  connectionUriOf,
  createCopy,
  findBranch,
  listEndpoints,
  listProjectEndpoints,
  resetPassword,
  revealPassword,
} from './requests.ts';
import type { BranchRecord, ProjectEndpoint } from './responses.ts';
import { searchBranches } from './search.ts';

export const neonCopies: DatabaseCopies = {
  async findSource(address, call) {
    const endpoint = await endpointAt(call, address);
    const found = endpoint && (await findBranch(call, endpoint.branch_id));
    if (!found) return undefined;
    const pooled = withSuffix(address.host, '') !== address.host;
    return { id: found.id, label: `Neon branch ${found.name}`, pooled, readOnly: endpoint.type === 'read_only' };
  },

  async create(request, call) {
    let [found] = await branchesNamed(call, request.name);
    if (!found) {
      const stopped = await start(call, request);
      if (stopped) return stopped;
      [found] = await branchesNamed(call, request.name);
    }
    if (!found) return wait(waiting(`Neon does not list branch ${request.name} yet`));
    // mutation-point: neon.use-only-copies
    if (!isCopy(found) || found.parent_id !== request.source)
      return unavailable(`another Neon branch is already named ${request.name}`);
    return (await running(call, found)) ?? connect(call, found, request);
  },

  async remove(name, call) {
    await deleteCopies(call, await branchesNamed(call, name));
  },
};

const wait = ({ seconds, why }: Waiting): CopyProgress => ({ is: 'waiting', seconds, why });
const unavailable = (why: string): CopyProgress => ({ is: 'unavailable', why });

const statusOf = (error: unknown): number | undefined =>
  error instanceof LockkeeperError ? requestOf(error.problem).status : undefined;

/** @throws the error if the write failed for good. */
const tryAgain = (write: string, error: unknown): CopyProgress =>
  wait(statusOf(error) === 423 ? waiting('Other operations run in the Neon project') : waitIfUnconfirmed(write, error));

const branchesNamed = async (call: NeonCall, name: string): Promise<BranchRecord[]> =>
  (await searchBranches(call, name)).filter((one) => one.name === name);

async function running(call: NeonCall, branch: BranchRecord): Promise<CopyProgress | undefined> {
  const operation = await unfinishedOperation(call, branch);
  return operation && wait(operation);
}

/** Under neon.tech, the host names the endpoint. Elsewhere, endpoints may share a host, and only their connection strings have the port. */
async function endpointAt(call: NeonCall, address: DatabaseAddress): Promise<ProjectEndpoint | undefined> {
  const endpoints = await listProjectEndpoints(call);
  const id = endpointIdOf(address.host);
  if (id !== undefined) return endpoints.find((one) => one.id === id);
  const login = { role: address.user, database: address.database };
  for (const endpoint of endpoints.filter(({ host }) => host === withSuffix(address.host, ''))) {
    const served = await orAbsent(addressOf(call, endpoint, login));
    if (served?.port === address.port) return endpoint;
  }
  return undefined;
}

async function addressOf(
  call: NeonCall,
  { id, branch_id }: ProjectEndpoint,
  { role, database }: Pick<CopyRequest, 'role' | 'database'>,
): Promise<DatabaseAddress> {
  const uri = await connectionUriOf(call, { branch_id, endpoint_id: id, database_name: database, role_name: role });
  const address = databaseAddress(uri);
  if (!address) throw badResponse(`neon: the connection string of endpoint \`${id}\` is not a URI.`);
  return address;
}

/** Sends the create request. Undefined if the branch now exists. */
async function start(call: NeonCall, request: CopyRequest): Promise<CopyProgress | undefined> {
  const obstacle = await whyNotCopied(call, request);
  if (obstacle) return unavailable(obstacle);
  try {
    await createCopy(call, request.name, request.source, isoTime(startOfSecond(request.expiresAt)));
    return undefined;
  } catch (error) {
    if (error instanceof LockkeeperError && requestOf(error.problem).overQuota)
      return unavailable('the Neon project has reached its limit of branches');
    const isDuplicate = hasCode(error, 'PROVIDER_CONFLICT') && (await branchesNamed(call, request.name)).length > 0;
    return isDuplicate ? undefined : tryAgain('creation of the copy', error);
  }
}

async function whyNotCopied(call: NeonCall, { source, role }: CopyRequest): Promise<string | undefined> {
  const parent = await findBranch(call, source);
  if (!parent) return `Neon branch ${source} no longer exists`;
  if (parent.expires_at) return `Neon branch ${parent.name} expires, and Neon does not copy such a branch`;
  try {
    if ((await revealPassword(call, source, role)) !== undefined) return undefined;
    return `Neon does not manage the connection's role on branch ${parent.name}`;
  } catch (error) {
    // Only the answer to a reset would hold the new password, so each repeated call would have to change it.
    if (statusOf(error) === 412) return 'the Neon project does not store passwords';
    throw error;
  }
}

/** Resets a password that is inherited, or that Neon does not know because it was set with SQL. */
async function connect(call: OpCall, branch: BranchRecord, request: CopyRequest): Promise<CopyProgress> {
  const { role, source, sourcePassword } = request;
  const password = await revealPassword(call, branch.id, role);
  if (password === undefined) return unavailable(`Neon does not manage the connection's role on branch ${branch.name}`);
  // mutation-point: neon.copy-own-password
  if (['', sourcePassword, await revealPassword(call, source, role)].includes(password)) {
    try {
      await resetPassword(call, branch.id, role);
    } catch (error) {
      return tryAgain('password reset', error);
    }
    return wait({ ...waiting(`Neon branch ${branch.name} is getting its own password`), seconds: 1 });
  }
  const endpoint = (await listEndpoints(call, branch.id)).find(({ type }) => type === 'read_write');
  if (!endpoint) return unavailable(`Neon branch ${branch.name} has no compute endpoint`);
  const address = await orAbsent(addressOf(call, { id: endpoint.id, branch_id: branch.id }, request));
  if (!address) return unavailable(`Neon does not list the connection's database on branch ${branch.name}`);
  const hasPooler = endpointIdOf(endpoint.host) !== undefined;
  const hosts = { host: endpoint.host, pooledHost: hasPooler ? withSuffix(endpoint.host, '-pooler') : endpoint.host };
  const takenAt = Date.parse(branch.created_at ?? '') || call.now();
  return {
    is: 'ready',
    copy: { label: `Neon branch ${branch.name}`, ...hosts, port: address.port, password, takenAt },
  };
}
