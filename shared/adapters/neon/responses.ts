/** Schemas for the parts of Neon API v2 responses that the adapter uses. */
import { z } from 'zod';

const branchRecord = z.object({
  id: z.string().min(1),
  name: z.string(),
  /** Absent on the project's root branch. */
  parent_id: z.string().optional(),
  default: z.boolean().optional(),
  /** The former name of `default`. */
  primary: z.boolean().optional(),
  protected: z.boolean().optional(),
  created_at: z.string().optional(),
  init_source: z.string().nullish(),
  last_reset_at: z.string().nullish(),
  expires_at: z.string().nullish(),
});
export type BranchRecord = z.infer<typeof branchRecord> & {
  /** A schema-only branch that Lockkeeper created. Neon makes it a root; `parent_id` here is its schema's source. */
  readonly schemaOnly?: true;
  /** In a list: the owner's mark. */
  readonly mark?: string;
  /** In a list: Lockkeeper created it as a short-lived copy, under this name and parent. */
  readonly markedAsCopy?: true;
};

export const lastResetOf = (branch: BranchRecord): string => branch.last_reset_at ?? 'never';

/** Neon takes `schema-only`, and lists the same branch as `parent-schema`. */
export const hasSchemaSource = ({ init_source: source }: BranchRecord): boolean =>
  source === 'schema-only' || source === 'parent-schema';

const endpointRecord = z.object({ id: z.string().min(1), host: z.string().min(1), type: z.string() });
export type EndpointRecord = z.infer<typeof endpointRecord>;

const databaseRecord = z.object({ name: z.string().min(1), owner_name: z.string().min(1) });
export type DatabaseRecord = z.infer<typeof databaseRecord>;

const operationRecord = z.object({ branch_id: z.string().nullish(), action: z.string(), status: z.string() });
export type OperationRecord = z.infer<typeof operationRecord>;

const annotation = z.object({ value: z.record(z.string(), z.unknown()).nullish() }).nullish();

export const branchPage = z.object({
  annotations: z.record(z.string(), annotation).optional().catch(undefined),
  branches: z.array(branchRecord),
  pagination: z.object({ next: z.string().nullish() }).nullish(),
});
const oneBranch = z.object({ branch: branchRecord });
export const endpointList = z.object({ endpoints: z.array(endpointRecord) });
const projectEndpoint = z.object({
  id: z.string(),
  branch_id: z.string(),
  host: z.string().optional(),
  type: z.string().optional(),
});
export type ProjectEndpoint = z.infer<typeof projectEndpoint>;
export const projectEndpoints = z.object({ endpoints: z.array(projectEndpoint) });
export const databaseList = z.object({ databases: z.array(databaseRecord) });
export const connectionUri = z.object({ uri: z.string().min(1) });
export const annotatedBranch = oneBranch.extend({
  annotation,
});
export const roleList = z.object({ roles: z.array(z.object({ name: z.string() })) });
export const rolePassword = z.object({ password: z.string() });
export const operationList = z.object({ operations: z.array(operationRecord) });

/** The response to creating a branch. The branch exists by then, so a missing or invalid list is fetched later instead of failing the line. */
export const branchDetails = oneBranch.extend({
  endpoints: z.array(endpointRecord).min(1).optional().catch(undefined),
  databases: z.array(databaseRecord).min(1).optional().catch(undefined),
  operations: z.array(operationRecord).optional().catch(undefined),
});
export type BranchDetails = z.infer<typeof branchDetails> & { readonly branch: BranchRecord };
