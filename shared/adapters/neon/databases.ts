import { orAbsent } from '../../http/absent.ts';
import type { DatabaseOp } from '../../model/op/database.ts';
import { oneValue } from '../../plan/params/param.ts';
import { branchKey } from '../params/branch-key.ts';
import { endpointIdOf } from './connection.ts';
import { isCopy } from './copy-removal.ts';
import { parentOf, reservedAs } from './parent.ts';
import {
  connectionUriOf,
  findBranch,
  isMarkedForReset,
  listBranches,
  listEndpoints,
  listProjectEndpoints,
} from './requests.ts';

export const neonDatabases: DatabaseOp = {
  serverOf: ({ host }) => endpointIdOf(host),

  urlOutput: 'direct_connection_string',

  copiedKey: ({ parent, schema_only }) => (typeof parent === 'string' && !schema_only ? branchKey(parent) : undefined),

  async whyKept(id, call) {
    const found = await findBranch(call, id);
    const reserved = found && reservedAs(found);
    if (reserved) return `is ${reserved}`;
    const hasChildren = (await listBranches(call)).some((one) => one.parent_id === id && !isCopy(one));
    return hasChildren ? 'has child branches' : undefined;
  },

  async parentUrl(params, { database, role }, call) {
    const wanted = oneValue(params, 'parent');
    if (!database || !role || (wanted && wanted.kind !== 'known')) return undefined;
    const { id } = parentOf(await listBranches(call), wanted && String(wanted.value));
    const [endpoint] = await listEndpoints(call, id);
    const login = { database_name: String(database), role_name: String(role) };
    return endpoint && orAbsent(connectionUriOf(call, { branch_id: id, endpoint_id: endpoint.id, ...login }));
  },

  async locate(server, call) {
    const endpoint = (await listProjectEndpoints(call)).find(({ id }) => id === server);
    const found = endpoint && (await findBranch(call, endpoint.branch_id));
    if (!found) return undefined;
    const reserved = reservedAs(found);
    return {
      id: found.id,
      label: `Neon branch ${found.name}`,
      lifetime: reserved ? 'permanent' : (await isMarkedForReset(call, found)) ? 'temporary' : undefined,
      exposure: 'Every branch created from it gets a copy, and a job with NEON_API_KEY can open or reset it.',
    };
  },
};
