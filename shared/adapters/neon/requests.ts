import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import { sha256 } from '../../json/sha256.ts';
import { fetchAllPages, type Page } from '../http/pages.ts';
import { path } from '../http/path.ts';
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
  type OperationRecord,
  oneBranch,
  operationList,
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

export async function fetchBranchPage(call: NeonCall, query: BranchQuery): Promise<Page<BranchRecord>> {
  const page = await call.http.send({
    method: 'GET',
    path: path`/projects/${projectOf(call)}/branches`,
    query: { ...query },
    answer: branchPage,
  });
  return { items: page.branches, next: page.pagination?.next || undefined };
}

export function listBranches(call: NeonCall, query: BranchQuery = {}): Promise<BranchRecord[]> {
  return fetchAllPages(
    'Neon branches',
    (found) => found.id,
    (cursor) => fetchBranchPage(call, { ...query, limit: pageSize, cursor }),
  );
}

export async function findBranch(call: NeonCall, id: string): Promise<BranchRecord | undefined> {
  return (
    await orAbsent(
      call.http.send({ method: 'GET', path: path`/projects/${projectOf(call)}/branches/${id}`, answer: oneBranch }),
    )
  )?.branch;
}

/** Annotates the branches whose password Lockkeeper resets. It is part of the create request, so no crash can lose it. */
const resetMark = 'lockkeeper-own-password';

export async function isMarkedForReset(call: NeonCall, { id, name }: BranchRecord): Promise<boolean> {
  const { annotation } = await call.http.send({
    method: 'GET',
    path: path`/projects/${projectOf(call)}/branches/${id}`,
    answer: annotatedBranch,
  });
  return annotation?.value?.[resetMark] === sha256(name);
}

/** Creates a branch with a read-write endpoint. Not safe to resend, because Neon has no idempotency keys. */
export function createBranch(call: NeonCall, name: string, parentId: string): Promise<BranchDetails> {
  const body = {
    branch: { name, parent_id: parentId },
    endpoints: [{ type: 'read_write' }],
    annotation_value: { [resetMark]: sha256(name) },
  };
  return call.http.send({
    method: 'POST',
    path: path`/projects/${projectOf(call)}/branches`,
    body,
    answer: branchDetails,
  });
}

/** Succeeds if the branch is already deleted. */
export async function deleteBranch(call: NeonCall, id: string): Promise<void> {
  await orAbsent(
    call.http.send({ method: 'DELETE', path: path`/projects/${projectOf(call)}/branches/${id}`, answer: z.unknown() }),
  );
}

export async function listEndpoints(call: NeonCall, id: string): Promise<EndpointRecord[]> {
  return (
    await call.http.send({
      method: 'GET',
      path: path`/projects/${projectOf(call)}/branches/${id}/endpoints`,
      answer: endpointList,
    })
  ).endpoints;
}

export async function listDatabases(call: NeonCall, id: string): Promise<DatabaseRecord[]> {
  return (
    await call.http.send({
      method: 'GET',
      path: path`/projects/${projectOf(call)}/branches/${id}/databases`,
      answer: databaseList,
    })
  ).databases;
}

export async function connectionUriOf(
  call: NeonCall,
  branchId: string,
  endpointId: string,
  database: string,
  role: string,
): Promise<string> {
  const query = { branch_id: branchId, endpoint_id: endpointId, database_name: database, role_name: role };
  return (
    await call.http.send({
      method: 'GET',
      path: path`/projects/${projectOf(call)}/connection_uri`,
      query,
      answer: connectionUri,
    })
  ).uri;
}

export async function listRoles(call: NeonCall, id: string): Promise<{ name: string }[]> {
  return (
    await call.http.send({
      method: 'GET',
      path: path`/projects/${projectOf(call)}/branches/${id}/roles`,
      answer: roleList,
    })
  ).roles;
}

/** Undefined if the branch has no such role. */
export async function revealPassword(call: NeonCall, id: string, role: string): Promise<string | undefined> {
  const answer = call.http.send({
    method: 'GET',
    path: path`/projects/${projectOf(call)}/branches/${id}/roles/${role}/reveal_password`,
    answer: rolePassword,
  });
  return (await orAbsent(answer))?.password;
}

export async function resetPassword(call: NeonCall, id: string, role: string): Promise<void> {
  await call.http.send({
    method: 'POST',
    path: path`/projects/${projectOf(call)}/branches/${id}/roles/${role}/reset_password`,
    answer: z.unknown(),
  });
}

/** The project's newest operations. */
export async function listOperations(call: NeonCall): Promise<OperationRecord[]> {
  return (
    await call.http.send({
      method: 'GET',
      path: path`/projects/${projectOf(call)}/operations`,
      query: { limit: 200 },
      answer: operationList,
    })
  ).operations;
}
