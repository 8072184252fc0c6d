import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import { sha256 } from '../../json/sha256.ts';
import type { OpCall } from '../../model/op/call.ts';
import { fetchAllPages, type Page } from '../http/pages.ts';
import { get, path } from '../http/requests.ts';
import { branchKey } from '../params/branch-key.ts';
import type { Creation } from './creation.ts';
import { type NeonCall, projectOf } from './provider.ts';
import {
  annotatedBranch,
  type BranchDetails,
  type BranchRecord,
  branchDetails,
  branchPage,
  connectionUri,
  type DatabaseRecord,
  databaseList,
  type EndpointRecord,
  endpointList,
  hasSchemaSource,
  type OperationRecord,
  operationList,
  type ProjectEndpoint,
  projectEndpoints,
  roleList,
  rolePassword,
} from './responses.ts';

/** Neon allows up to 10,000. */
const pageSize = 1_000;

export interface BranchQuery {
  readonly search?: string | undefined;
  readonly sort_by?: 'name' | 'created_at';
  readonly sort_order?: 'asc';
  readonly limit?: number;
  readonly cursor?: string | undefined;
}

const projectPath = (call: NeonCall): string => path`/projects/${projectOf(call)}`;
export const branchPath = (call: NeonCall, id: string): string => projectPath(call) + path`/branches/${id}`;

/** The annotation that says which preview created a branch. */
const ownerMark = 'lockkeeper-owner';

/** The annotation of a short-lived copy. It stops matching if the branch is renamed or gets another parent. */
const copyMark = 'lockkeeper-copy';
const copyProof = (name: string, parentId: string | undefined): string => sha256(JSON.stringify([name, parentId]));

export async function fetchBranchPage(call: NeonCall, query: BranchQuery): Promise<Page<BranchRecord>> {
  const page = await get(call, `${projectPath(call)}/branches`, branchPage, { ...query });
  const items = page.branches.map((found) => {
    const { [ownerMark]: mark, [copyMark]: copy } = page.annotations?.[found.id]?.value ?? {};
    const markedAsCopy = copy !== undefined && copy === copyProof(found.name, found.parent_id);
    return { ...found, ...(typeof mark === 'string' && { mark }), ...(markedAsCopy && { markedAsCopy }) };
  });
  return { items, next: page.pagination?.next || undefined };
}

export function listBranches(call: NeonCall, query: BranchQuery = {}): Promise<BranchRecord[]> {
  return fetchAllPages(
    'Neon branches',
    (found) => found.id,
    (cursor) => fetchBranchPage(call, { ...query, limit: pageSize, cursor }),
  );
}

/** Holds the id of the branch that a schema-only branch was copied from, which Neon does not keep. */
const sourceMark = 'lockkeeper-schema-source';

/** Neon lists these as root branches. Only an annotation tells Lockkeeper's own from one that may be production. */
export const mayBeOurSchemaCopy = (found: BranchRecord): boolean =>
  found.parent_id === undefined && hasSchemaSource(found);

export async function findBranch(call: NeonCall, id: string): Promise<BranchRecord | undefined> {
  const { branch, annotation } = (await orAbsent(get(call, branchPath(call, id), annotatedBranch))) ?? {};
  const source = annotation?.value?.[sourceMark];
  return branch && mayBeOurSchemaCopy(branch) && typeof source === 'string'
    ? { ...branch, parent_id: source, schemaOnly: true }
    : branch;
}

/** Annotates the branches whose password Lockkeeper resets. It is part of the create request, so no crash can lose it. */
const resetMark = 'lockkeeper-own-password';

export async function isMarkedForReset(call: NeonCall, { id, name }: BranchRecord): Promise<boolean> {
  const { annotation } = await get(call, branchPath(call, id), annotatedBranch);
  return annotation?.value?.[resetMark] === sha256(name);
}

/** Creates a branch with a read-write endpoint. Not safe to resend, because Neon has no idempotency keys. */
export async function createBranch(
  call: NeonCall & Pick<OpCall, 'markFor'>,
  name: string,
  parentId: string,
  { schemaOnly, expiresAt }: Creation,
): Promise<BranchDetails> {
  const body = {
    branch: {
      name,
      parent_id: parentId,
      ...(schemaOnly && { init_source: 'schema-only' }),
      ...(expiresAt && { expires_at: expiresAt }),
    },
    endpoints: [{ type: 'read_write' }],
    annotation_value: {
      [resetMark]: sha256(name),
      ...(schemaOnly && { [sourceMark]: parentId }),
      ...(call.markFor && { [ownerMark]: call.markFor(branchKey(name)) }),
    },
  };
  const target = `${projectPath(call)}/branches`;
  const created = await call.http.send({ method: 'POST', path: target, body, answer: branchDetails });
  return schemaOnly ? { ...created, branch: { ...created.branch, parent_id: parentId, schemaOnly } } : created;
}

/** Creates a short-lived copy with a read-write endpoint. Like {@link createBranch}, it is not safe to resend. */
export async function createCopy(call: NeonCall, name: string, parentId: string, expiresAt: string): Promise<void> {
  const body = {
    branch: { name, parent_id: parentId, expires_at: expiresAt },
    endpoints: [{ type: 'read_write' }],
    annotation_value: { [copyMark]: copyProof(name, parentId) },
  };
  await call.http.send({ method: 'POST', path: `${projectPath(call)}/branches`, body, answer: z.unknown() });
}

/** Replaces the branch's data with the source's current data. Neon keeps no backup. */
export async function restoreBranch(call: NeonCall, id: string, sourceId: string): Promise<void> {
  const body = { source_branch_id: sourceId };
  await call.http.send({ method: 'POST', path: `${branchPath(call, id)}/restore`, body, answer: z.unknown() });
}

export const listEndpoints = async (call: NeonCall, id: string): Promise<EndpointRecord[]> =>
  (await get(call, `${branchPath(call, id)}/endpoints`, endpointList)).endpoints;

export const listProjectEndpoints = async (call: NeonCall): Promise<ProjectEndpoint[]> =>
  (await get(call, `${projectPath(call)}/endpoints`, projectEndpoints)).endpoints;

export const listDatabases = async (call: NeonCall, id: string): Promise<DatabaseRecord[]> =>
  (await get(call, `${branchPath(call, id)}/databases`, databaseList)).databases;

export const listRoles = async (call: NeonCall, id: string): Promise<{ name: string }[]> =>
  (await get(call, `${branchPath(call, id)}/roles`, roleList)).roles;

type UriQuery = Readonly<Record<'branch_id' | 'endpoint_id' | 'database_name' | 'role_name', string>>;

export const connectionUriOf = async (call: NeonCall, query: UriQuery): Promise<string> =>
  (await get(call, `${projectPath(call)}/connection_uri`, connectionUri, query)).uri;

/** Undefined if the branch has no such role. */
export async function revealPassword(call: NeonCall, id: string, role: string): Promise<string | undefined> {
  const target = branchPath(call, id) + path`/roles/${role}/reveal_password`;
  return (await orAbsent(get(call, target, rolePassword)))?.password;
}

export async function resetPassword(call: NeonCall, id: string, role: string): Promise<void> {
  const target = branchPath(call, id) + path`/roles/${role}/reset_password`;
  await call.http.send({ method: 'POST', path: target, answer: z.unknown() });
}

/** The project's newest operations. */
export const listOperations = async (call: NeonCall): Promise<OperationRecord[]> =>
  (await get(call, `${projectPath(call)}/operations`, operationList, { limit: 200 })).operations;
