import { unescape as percentDecoded } from 'node:querystring';
import { together } from '../../async/together.ts';
import { badResponse } from '../../errors/error.ts';
import type { OutputReasons, Outputs } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { invalid, known, oneValue } from '../../plan/params/param.ts';
import type { NeonCall } from './provider.ts';
import { connectionUriOf, listDatabases, listEndpoints, listRoles, revealPassword } from './requests.ts';
import { type BranchDetails, type BranchRecord, lastResetOf } from './responses.ts';

/** The database that Neon creates with a project. */
const defaultDatabase = 'neondb';

/** The line's optional `database` and `role`. */
export interface Selection {
  readonly database?: string | undefined;
  readonly role?: string | undefined;
}

export interface Login {
  readonly role: string;
  /** The most distant ancestor with the same password for this role. @throws the error of a failed password request. */
  sharedWith(): BranchRecord | undefined;
}

/** Returns undefined while either value is waiting for another line's output. */
export function selectionOf(params: ResolvedParams): Selection | undefined {
  const [database, role] = [oneValue(params, 'database'), oneValue(params, 'role')];
  if (database?.kind === 'keep' || role?.kind === 'keep')
    throw invalid('`database` and `role` cannot be `keep`: leave them out to use the defaults.');
  if ([database, role].some((one) => one !== undefined && one.kind !== 'known')) return undefined;
  return { database: database && known(database, 'database'), role: role && known(role, 'role') };
}

/**
 * Fills in the defaults. Undefined for a branch without a database.
 *
 * @throws LockkeeperError PARAM_INVALID if the branch lacks the database or role.
 */
export async function resolveSelection(
  call: NeonCall,
  { branch, databases: listed }: BranchDetails,
  wanted: Selection,
): Promise<{ database: string; role: string } | undefined> {
  const databases = listed ?? (await listDatabases(call, branch.id));
  if (wanted.database !== undefined) requireAmong(databases, 'database', wanted.database, branch);
  if (wanted.role !== undefined) requireAmong(await listRoles(call, branch.id), 'role', wanted.role, branch);
  const database = databases.find(({ name }) => name === (wanted.database ?? defaultDatabase)) ?? databases[0];
  return database && { database: database.name, role: wanted.role ?? database.owner_name };
}

function requireAmong(found: readonly { name: string }[], kind: string, wanted: string, branch: BranchRecord): void {
  const names = found.map(({ name }) => name);
  if (!names.includes(wanted))
    throw invalid(
      `Neon branch \`${branch.name}\` has no ${kind} \`${wanted}\`. Its ${kind}s: ${names.slice(0, 20).join(', ') || 'none'}.`,
    );
}

/** Returns the branch's outputs and login. Outputs are partial if the branch has no endpoint or database. */
export async function connectionOf(
  call: NeonCall,
  details: BranchDetails,
  ancestors: readonly BranchRecord[],
  wanted: Selection,
): Promise<{ outputs: Outputs; login?: Login }> {
  const { branch } = details;
  const [endpoints, databases] = await together([
    details.endpoints ?? listEndpoints(call, branch.id),
    details.databases ?? listDatabases(call, branch.id),
  ]);
  const endpoint = endpoints.find(({ type }) => type === 'read_write') ?? endpoints[0];
  const state = { branch_id: branch.id, last_reset: lastResetOf(branch) };
  if (endpoint === undefined) return { outputs: state };
  const hosts = { ...state, host: endpoint.host, pooled_host: withSuffix(endpoint.host, '-pooler') };
  const selected = await resolveSelection(call, { branch, databases }, wanted);
  if (selected === undefined) return { outputs: hosts };
  const query = { branch_id: branch.id, endpoint_id: endpoint.id, database_name: selected.database };
  // The URI in a create response is not used: if it had another form, the output would change on the next run.
  const [uri, inherited] = await together([
    connectionUriOf(call, { ...query, role_name: selected.role }),
    Promise.allSettled(ancestors.map(({ id }) => revealPassword(call, id, selected.role))),
  ]);
  const url = URL.parse(uri);
  if (url === null) throw badResponse(`neon: the connection string of branch \`${branch.name}\` is not a URI.`);
  const sharedWith: Login['sharedWith'] = () =>
    ancestors[inherited.findLastIndex((result) => unwrap(result) === percentDecoded(url.password))];
  const variant = (suffix: string): string => uri.replace(`@${url.hostname}`, `@${withSuffix(url.hostname, suffix)}`);
  return {
    outputs: {
      ...hosts,
      ...selected,
      port: url.port || '5432',
      ...(url.password !== '' && { password: percentDecoded(url.password) }),
      connection_string: uri,
      pooled_connection_string: variant('-pooler'),
      direct_connection_string: variant(''),
    },
    ...(url.password === '' ? {} : { login: { role: selected.role, sharedWith } }),
  };
}

/** Explains the outputs that {@link connectionOf} left out. */
export function whyUnreachable({ name }: BranchRecord, outputs: Outputs): OutputReasons {
  const reason = {
    message: `Neon branch ${name} has no ${outputs['host'] ? 'database' : 'compute endpoint'}.`,
    hint: 'Add one in Neon’s console.',
  };
  const uris = ['connection_string', 'pooled_connection_string', 'direct_connection_string'];
  const parts = ['host', 'pooled_host', 'port', 'database', 'role', 'password'];
  const missing = [...uris, ...parts].filter((one) => !Object.hasOwn(outputs, one));
  const noPassword = { ...reason, message: `The role of Neon branch ${name} has no stored password.` };
  return Object.fromEntries(missing.map((output) => [output, outputs['role'] ? noPassword : reason]));
}

function unwrap<T>(result: PromiseSettledResult<T>): T {
  if (result.status === 'rejected') throw result.reason;
  return result.value;
}

/** A host's first label is the id of its endpoint, with `-pooler` for the pooler. */
export const endpointIdOf = (host: string): string | undefined =>
  /^(ep-[a-z0-9-]+?)(?:-pooler)?\.(?:.+\.)?neon\.tech$/.exec(host)?.[1];

export const withSuffix = (host: string, suffix: string): string => host.replace(/(-pooler)?\./, `${suffix}.`);
