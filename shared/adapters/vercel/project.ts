import { z } from 'zod';
import type { OpCall } from '../../model/op/call.ts';
import { path } from '../http/path.ts';
import { get } from '../http/requests.ts';
import { baseUrl, credential, provider, teamQuery } from './provider.ts';

/** The project's linked repository, with the fields needed to start a build. */
const repository = z.union([
  z.object({ type: z.enum(['github', 'github-limited']), repoId: z.union([z.number(), z.string()]) }),
  z.object({ type: z.literal('gitlab'), projectId: z.union([z.number(), z.string()]) }),
  z.object({ type: z.literal('bitbucket'), uuid: z.string(), workspaceUuid: z.string() }),
]);
const gitLink = repository.and(z.object({ productionBranch: z.string().nullish() }));
export type GitLink = z.infer<typeof gitLink>;

/** `accountId` is the owning team or user. Unsupported link types are treated as no link. */
const projectRecord = z.object({
  id: z.string().min(1),
  name: z.string().min(1),
  accountId: z.string().min(1),
  link: gitLink.nullish().catch(undefined),
  /** Whether Vercel promotes production builds by itself. Absent means that it does. */
  autoAssignCustomDomains: z.boolean().nullish(),
  /** Set if promotions go through rolling releases. */
  rollingRelease: z.object({}).nullish().catch(undefined),
  /** The last promotion or rollback. Only returned with `rollbackInfo`. */
  lastAliasRequest: z
    .object({ jobStatus: z.string(), requestedAt: z.number(), toDeploymentId: z.string(), type: z.string().nullish() })
    .nullish()
    .catch(undefined),
});
export type ProjectRecord = z.infer<typeof projectRecord>;

export function findProject(
  call: Pick<OpCall, 'http' | 'provider'>,
  idOrName: string,
  query: { readonly rollbackInfo?: true } = {},
): Promise<ProjectRecord> {
  return get(call, path`/v9/projects/${idOrName}`, projectRecord, { ...teamQuery(call), ...query });
}

/** Resolves the project and owner ids, so that the identity is the same whether the plan uses names or ids. */
async function identity(call: Pick<OpCall, 'http' | 'provider'>): Promise<Record<string, string>> {
  const found = await findProject(call, String(call.provider['project'] ?? ''));
  return { project: found.id, team: found.accountId };
}

/** What all Vercel ops share. */
export const vercelOp = { adapter: 'vercel', credentials: [credential], baseUrl, provider, identity };

export const promotesAutomatically = (project: ProjectRecord): boolean => project.autoAssignCustomDomains !== false;
