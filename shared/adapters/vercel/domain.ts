/** A project's domains: their requests, and their form in the ledger. */
import { z } from 'zod';
import { failedRequest } from '../../errors/details.ts';
import { orAbsent } from '../../http/absent.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import { refusedIfExists } from '../http/refused-create.ts';
import { deleteAt, get, path } from '../http/requests.ts';
import { stateDigest } from '../params/digest.ts';
import { projectOf, teamQuery, type VercelCall } from './project.ts';

const domainRecord = z.object({
  name: z.string(),
  verified: z.boolean(),
  gitBranch: z.string().nullish(),
  customEnvironmentId: z.string().nullish(),
  redirect: z.string().nullish(),
  createdAt: z.number().optional(),
  updatedAt: z.number().optional(),
  verification: z.array(z.object({ type: z.string(), domain: z.string(), value: z.string() })).nullish(),
});
export type DomainRecord = z.infer<typeof domainRecord>;

/** A domain and the git branch that it should serve. */
export interface Assignment {
  readonly name: string;
  readonly branch: string;
}

export const domainKey = ({ name, branch }: Assignment): string => `domain:${branch}:${name}`;
export const domainLabel = ({ name, branch }: Assignment): string => `Vercel domain ${name} (${branch})`;
export const domainHash = ({ name, branch }: Assignment): string => stateDigest({ name, branch });

export function parseDomainKey(key: string): Assignment | undefined {
  const [, branch, name] = /^domain:(.+):([^:]+)$/.exec(key) ?? [];
  return branch === undefined || name === undefined ? undefined : { name, branch };
}

/** What the domain does instead of serving the branch, as a predicate. Undefined if it serves the branch. */
export function otherUse(
  { redirect, customEnvironmentId, gitBranch }: DomainRecord,
  branch: string,
): string | undefined {
  if (redirect) return `redirects to ${redirect}`;
  if (customEnvironmentId) return 'serves a custom environment';
  if (!gitBranch) return 'serves production';
  return gitBranch === branch ? undefined : `serves branch ${gitBranch}`;
}

/** Vercel gives a project domain no id. Its creation time tells it from one that somebody added again. */
export function domainResource(record: DomainRecord, assignment: Assignment): LiveResource {
  const { name, createdAt } = record;
  const use = otherUse(record, assignment.branch);
  return {
    key: domainKey(assignment),
    id: `${name}@${createdAt ?? 0}`,
    label: domainLabel(assignment),
    ...(use === undefined ? { hash: domainHash(assignment) } : { hash: stateDigest({ name, use }), moved: true }),
    ...(createdAt !== undefined && { createdAt }),
  };
}

export const findDomain = (call: VercelCall, name: string): Promise<DomainRecord | undefined> =>
  orAbsent(get(call, path`/v9/projects/${projectOf(call)}/domains/${name}`, domainRecord, teamQuery(call)));

/** Vercel refuses a domain that this or another project has (V30). */
export function addDomain(call: VercelCall, { name, branch }: Assignment): Promise<DomainRecord> {
  const added = call.http.send({
    method: 'POST',
    path: path`/v10/projects/${projectOf(call)}/domains`,
    query: teamQuery(call),
    body: { name, gitBranch: branch },
    answer: domainRecord,
  });
  return refusedIfExists(added, async () => (await findDomain(call, name)) !== undefined);
}

/** Asks Vercel to check the domain's DNS challenge. Returns `record` if the challenge is not met (V31). */
export async function verifyDomain(call: VercelCall, record: DomainRecord): Promise<DomainRecord> {
  if (record.verified) return record;
  try {
    const { verified } = await call.http.send({
      method: 'POST',
      path: path`/v9/projects/${projectOf(call)}/domains/${record.name}/verify`,
      query: teamQuery(call),
      idempotent: true,
      answer: domainRecord,
    });
    return { ...record, verified };
  } catch (thrown) {
    if (failedRequest(thrown).status === 400) return record;
    throw thrown;
  }
}

export const removeDomain = (call: VercelCall, name: string): Promise<void> =>
  deleteAt(call, path`/v9/projects/${projectOf(call)}/domains/${name}`, teamQuery(call));
