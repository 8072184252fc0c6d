import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import { invalid } from '../../plan/params/param.ts';
import { path } from '../http/path.ts';
import { get } from '../http/requests.ts';
import { projectOf, teamQuery, type VercelCall } from './provider.ts';
import { isTarget } from './target.ts';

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
