import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import type { CredentialSpec } from '../../http/credential.ts';
import type { OpCall } from '../../model/op/call.ts';
import { invalid } from '../../plan/params/param.ts';
import { get, path } from '../http/requests.ts';
import { isTarget } from './target.ts';

const credential: CredentialSpec = {
  variable: 'VERCEL_TOKEN',
  createAt: 'https://vercel.com/account/settings/tokens',
};
const baseUrl = { variable: 'VERCEL_API_URL', default: 'https://api.vercel.com' };

const provider = z.strictObject({
  project: z.string().min(1).describe('Project ID or name.'),
  team: z.string().min(1).optional().describe("Team ID or slug. Default: the token's default team."),
});

export type VercelCall = Pick<OpCall, 'http' | 'provider' | 'identity'>;
export const projectOf = (call: VercelCall): string => call.identity['project'] ?? '';

/**
 * Vercel uses different query parameters for a team id and a slug. Without `team`, this names the project's owner: a token with another
 * default team would get a 404, as if the project were deleted.
 */
export function teamQuery(call: Pick<OpCall, 'provider'> & Partial<Pick<OpCall, 'identity'>>): Record<string, string> {
  const owner = call.identity?.['team'];
  const team = call.provider['team'] ?? (owner?.startsWith('team_') ? owner : undefined);
  if (team === undefined) return {};
  return String(team).startsWith('team_') ? { teamId: String(team) } : { slug: String(team) };
}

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

const listing = z.object({ environments: z.array(z.object({ id: z.string().min(1), slug: z.string() })) });
type Listing = z.infer<typeof listing>;

/** One request per job: a call object lives as long as its job. */
const listed = new WeakMap<VercelCall, Listing>();

async function customEnvironments(call: VercelCall): Promise<Listing['environments']> {
  const target = path`/v9/projects/${projectOf(call)}/custom-environments`;
  const found = listed.get(call) ?? (await get(call, target, listing, teamQuery(call)));
  listed.set(call, found);
  return found.environments;
}

/** The id of the custom environment that `target` names; undefined for a built-in target or an unknown name. */
export async function findCustomEnvironment(call: VercelCall, target: string): Promise<string | undefined> {
  return isTarget(target) ? undefined : (await customEnvironments(call)).find(({ slug }) => slug === target)?.id;
}

/** False once the custom environment that `target` names, or its project, was deleted. Sends no request for a built-in target. */
export const hasTarget = async (call: VercelCall, target: string): Promise<boolean> =>
  isTarget(target) || (await orAbsent(findCustomEnvironment(call, target))) !== undefined;

/** Like {@link findCustomEnvironment}. @throws LockkeeperError PARAM_INVALID for an unknown name. */
export async function requireCustomEnvironment(call: VercelCall, target: string): Promise<string | undefined> {
  const id = await findCustomEnvironment(call, target);
  if (id !== undefined || isTarget(target)) return id;
  const names = (await customEnvironments(call)).map(({ slug }) => slug).join(', ') || 'none';
  throw invalid(
    `The Vercel project has no custom environment \`${target}\` (it has: ${names}). Correct \`custom_environment\`, or create it under Settings, Environments.`,
  );
}
