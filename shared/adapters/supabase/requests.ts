import { z } from 'zod';
import { failedRequest } from '../../errors/details.ts';
import { hasCode, type LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import { identityFrom } from '../../plan/params/param.ts';
import { get, path, timestamp } from '../http/requests.ts';

const branch = z.object({
  name: z.string(),
  project_ref: z.string().min(1),
  is_default: z.boolean(),
  persistent: z.boolean().optional(),
  /** Progress of migrations. The database has its own status. */
  status: z.string().optional(),
  created_at: timestamp,
});
export type Branch = z.infer<typeof branch>;

const database = z.object({
  status: z.string(),
  db_host: z.string(),
  db_port: z.number(),
  db_user: z.string().nullish(),
  db_pass: z.string().nullish(),
});
export type Database = z.infer<typeof database>;

/** Not paged. Supabase responds with 422 for a project that has never had a branch. */
export async function listBranches(call: OpCall): Promise<Branch[]> {
  try {
    return await get(call, path`/projects/${projectOf(call)}/branches`, z.array(branch));
  } catch (error) {
    if (failedRequest(error).status === 422) return [];
    throw error;
  }
}

interface NewBranch {
  readonly branch_name: string;
  readonly is_default?: true;
  readonly desired_instance_size?: string | undefined;
  readonly git_branch?: string | undefined;
}

export const createBranch = (call: OpCall, body: NewBranch): Promise<Branch> =>
  call.http.send({ method: 'POST', path: path`/projects/${projectOf(call)}/branches`, body, answer: branch });

export const findDatabase = (call: OpCall, ref: string): Promise<Database | undefined> =>
  orAbsent(get(call, path`/branches/${ref}`, database));

const service = z.object({ name: z.string(), status: z.string() });

/** A service that is not usable yet. Undefined also if the token may not ask. The Data API counts only while starting, because it can be turned off. */
export async function findUnreadyService(call: OpCall, ref: string): Promise<z.infer<typeof service> | undefined> {
  const query = { services: 'auth,db,pooler,rest' };
  const services = await orRefusal(get(call, path`/projects/${ref}/health`, z.array(service), query));
  return Array.isArray(services)
    ? services.find(({ name, status }) => (name === 'rest' ? status === 'COMING_UP' : status !== 'ACTIVE_HEALTHY'))
    : undefined;
}

/** Returns the error if Supabase refuses a request that a line can do without. */
export async function orRefusal<T>(response: Promise<T>): Promise<T | LockkeeperError> {
  try {
    return await response;
  } catch (error) {
    if (hasCode(error, 'PROVIDER_AUTH', 'PROVIDER_NOT_FOUND', 'PROVIDER_INVALID')) return error as LockkeeperError;
    throw error;
  }
}

/** The field is required: treating its absence as an empty list would erase the real one. The config's other fields hold secrets and are dropped. */
const authConfig = z.object({ uri_allow_list: z.string().nullable() });

/** Returns the entries untrimmed, so that writing them back changes nothing. */
export async function readAllowList(call: OpCall, ref: string): Promise<string[]> {
  const config = await get(call, path`/projects/${ref}/config/auth`, authConfig);
  return config.uri_allow_list ? config.uri_allow_list.split(',') : [];
}

/** Sends only this field, because Supabase rejects some settings that it returns, such as hooks on smaller plans. */
export async function writeAllowList(call: OpCall, ref: string, entries: readonly string[]): Promise<void> {
  const body = { uri_allow_list: entries.join(',') };
  await call.http.send({ method: 'PATCH', path: path`/projects/${ref}/config/auth`, body, answer: authConfig });
}

export const projectRef = z
  .string()
  .regex(/^[\w-]+$/, 'expected a project ref: the `<ref>` in `https://<ref>.supabase.co`');

/** What all Supabase ops share. A project ref has no aliases, so it serves as the identity. */
export const supabase = {
  adapter: 'supabase',
  credentials: [{ variable: 'SUPABASE_ACCESS_TOKEN', createAt: 'https://supabase.com/dashboard/account/tokens' }],
  baseUrl: { variable: 'SUPABASE_API_URL', default: 'https://api.supabase.com/v1' },
  provider: z.strictObject({ project: projectRef.describe('Project ref, as in `https://<ref>.supabase.co`.') }),
  identity: identityFrom('project'),
  writesEnvironment: () => undefined,
} satisfies Partial<Op>;

export const projectOf = (call: Pick<OpCall, 'identity'>): string => call.identity['project'] ?? '';
