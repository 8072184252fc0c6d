import { createHash } from 'node:crypto';
import { createServer, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { listenOnLoopback } from '../../../../shared/platform/loopback.ts';

export const latencyMs = 100;

export interface NeonStub {
  readonly url: string;
  created(): number;
  close(): Promise<void>;
}

const main = { id: 'br-main', name: 'main', default: true };
const databases = [{ name: 'neondb', owner_name: 'owner' }];
const passwordOf = (branch: string): string =>
  `npg_${createHash('sha256').update(branch).digest('base64url').slice(0, 12)}`;
const uriOf = (branch: string): string => `postgresql://owner:${passwordOf(branch)}@ep-${branch}.neon.test/neondb`;
const endpointsOf = (branch: string): object[] => [
  { id: `ep-${branch}`, host: `ep-${branch}.neon.test`, type: 'read_write' },
];

/**
 * Just enough of Neon's API to create branches. Looking up a line's branch and creating it each take `latencyMs`; other requests are
 * answered at once. The provider simulator would add Neon's project lock and its own CPU time to the measurement.
 */
export async function startNeonStub(): Promise<NeonStub> {
  const branches = new Map<string, { id: string; name: string }>([[main.name, main]]);
  let created = 0;

  async function create(request: IncomingMessage): Promise<object> {
    const { name } = ((await json(request)) as { branch: { name: string } }).branch;
    const branch = { id: `br-${name}`, name, parent_id: main.id };
    const connection = {
      connection_uri: uriOf(branch.id),
      connection_parameters: { database: 'neondb', host: `ep-${branch.id}.neon.test` },
    };
    branches.set(name, branch);
    created += 1;
    return setTimeout(latencyMs, {
      branch,
      databases,
      endpoints: endpointsOf(branch.id),
      operations: [],
      connection_uris: [connection],
    });
  }

  function list(search: string | null): object {
    const body = { branches: search === null ? [...branches.values()] : [branches.get(search)].filter(Boolean) };
    return search === main.name ? body : setTimeout(latencyMs, body);
  }

  function respond(request: IncomingMessage): object {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://neon.test');
    if (pathname.endsWith('/branches'))
      return request.method === 'POST' ? create(request) : list(searchParams.get('search'));
    const id = searchParams.get('branch_id') ?? pathname.split('/')[4] ?? '';
    // One body serves all other routes, because clients ignore the fields they do not need.
    return {
      branch: branches.get(id.slice('br-'.length)),
      databases,
      endpoints: endpointsOf(id),
      operations: [],
      uri: uriOf(id),
      password: passwordOf(id),
    };
  }

  const { url, close } = await listenOnLoopback(
    createServer(async (request, response) =>
      response.setHeader('content-type', 'application/json').end(JSON.stringify(await respond(request))),
    ),
  );
  return { url, close, created: () => created };
}
