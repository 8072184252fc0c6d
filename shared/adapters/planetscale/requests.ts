import { z } from 'zod';
import { goneOrHidden, orAbsent } from '../../http/absent.ts';
import type { OpCall } from '../../model/op/call.ts';
import { fetchAllPages } from '../http/pages.ts';
import { deleteAt, get, path, timestamp } from '../http/requests.ts';

const branch = z.object({
  id: z.string().min(1),
  name: z.string(),
  kind: z.string().optional(),
  parent_branch: z.string().nullish(),
  ready: z.boolean(),
  production: z.boolean(),
  deletion_protected: z.boolean().optional(),
  created_at: timestamp,
});
export type Branch = z.infer<typeof branch>;

const password = z.object({
  id: z.string().min(1),
  name: z.string().nullable(),
  role: z.string(),
  username: z.string(),
  access_host_url: z.string(),
  created_at: timestamp,
});
export type Password = z.infer<typeof password>;
const newPassword = password.extend({ plain_text: z.string().min(1) });

const deployRequest = z.object({
  id: z.string().min(1),
  number: z.int(),
  branch: z.string(),
  branch_deleted: z.boolean().optional(),
  into_branch: z.string(),
  state: z.string(),
  html_url: z.string(),
  created_at: timestamp,
});
export type DeployRequest = z.infer<typeof deployRequest>;

const databasePath = ({ identity: { organization = '', database = '' } }: OpCall): string =>
  path`/organizations/${organization}/databases/${database}`;
const branchesPath = (call: OpCall): string => `${databasePath(call)}/branches`;
const deployRequestsPath = (call: OpCall): string => `${databasePath(call)}/deploy-requests`;
const branchPath = (call: OpCall, name: string): string => branchesPath(call) + path`/${name}`;
const passwordsPath = (call: OpCall, branchName: string): string => `${branchPath(call, branchName)}/passwords`;

const listedDatabase = z.object({ id: z.string(), name: z.string(), default_branch: z.string().nullish() });

/** Access to any database allows this, whereas reading one database needs a permission of its own. */
export const listDatabases = (call: OpCall): Promise<z.infer<typeof listedDatabase>[]> =>
  listAll(call, 'databases', path`/organizations/${call.identity['organization'] ?? ''}/databases`, listedDatabase);

export const listBranches = (call: OpCall): Promise<Branch[]> => listAll(call, 'branches', branchesPath(call), branch);

/**
 * The branches of a database that may have been deleted. A token without access gets the same 404, so the database counts as deleted only if
 * the organization's list lacks it.
 * @throws LockkeeperError PROVIDER_AUTH otherwise.
 */
export async function listRemainingBranches(call: OpCall): Promise<Branch[]> {
  const branches = await orAbsent(listBranches(call));
  if (branches) return branches;
  const { organization = '', database = '' } = call.identity;
  const databases = await orAbsent(listDatabases(call));
  if (databases?.every(({ name }) => name !== database)) return [];
  throw goneOrHidden(`PlanetScale database ${organization}/${database}`);
}

export const findBranch = (call: OpCall, name: string): Promise<Branch | undefined> =>
  orAbsent(get(call, branchPath(call, name), branch));

export const createBranch = (call: OpCall, name: string, parent: string | undefined): Promise<Branch> =>
  call.http.send({
    method: 'POST',
    path: branchesPath(call),
    body: { name, ...(parent === undefined ? {} : { parent_branch: parent }) },
    answer: branch,
  });

export const deleteBranch = (call: OpCall, name: string): Promise<void> => deleteAt(call, branchPath(call, name));

/** Empty if the branch does not exist. */
export const listPasswords = async (call: OpCall, branchName: string): Promise<Password[]> =>
  (await orAbsent(listAll(call, 'passwords', passwordsPath(call, branchName), password))) ?? [];

/** Like {@link listPasswords}. @throws LockkeeperError PROVIDER_AUTH if the passwords may only be hidden from the token. */
export async function listRemainingPasswords(call: OpCall, branchName: string): Promise<Password[]> {
  const passwords = await orAbsent(listAll(call, 'passwords', passwordsPath(call, branchName), password));
  if (!passwords && (await listRemainingBranches(call)).some(({ name }) => name === branchName))
    throw goneOrHidden(`PlanetScale branch ${branchName}`);
  return passwords ?? [];
}

export const createPassword = (
  call: OpCall,
  branchName: string,
  body: { name: string; role: string },
): Promise<z.infer<typeof newPassword>> =>
  call.http.send({ method: 'POST', path: passwordsPath(call, branchName), body, answer: newPassword });

export const deletePassword = (call: OpCall, branchName: string, id: string): Promise<void> =>
  deleteAt(call, passwordsPath(call, branchName) + path`/${id}`);

export async function listOpenDeployRequests(call: OpCall, branchName: string): Promise<DeployRequest[]> {
  const filter = { state: 'open', branch: branchName };
  const found = await listAll(call, 'deploy requests', deployRequestsPath(call), deployRequest, filter);
  return found.filter((one) => one.state === 'open' && !one.branch_deleted);
}

export const createDeployRequest = (
  call: OpCall,
  body: { branch: string; into_branch: string; notes: string; auto_delete_branch: boolean },
): Promise<DeployRequest> =>
  call.http.send({ method: 'POST', path: deployRequestsPath(call), body, answer: deployRequest });

export async function closeDeployRequest(call: OpCall, number: number): Promise<void> {
  const target = `${deployRequestsPath(call)}/${number}`;
  await call.http.send({ method: 'PATCH', path: target, body: { state: 'closed' }, answer: z.unknown() });
}

function listAll<T extends { id: string }>(
  call: OpCall,
  what: string,
  target: string,
  item: z.ZodType<T>,
  filter: Readonly<Record<string, string>> = {},
): Promise<T[]> {
  const answer = z.object({ data: z.array(item), next_page: z.number().nullish() });
  return fetchAllPages<T>(
    `PlanetScale ${what}`,
    ({ id }) => id,
    async (page) => {
      const response = await get(call, target, answer, { ...filter, per_page: 100, page });
      return { items: response.data, next: response.next_page?.toString() };
    },
  );
}
