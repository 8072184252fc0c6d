import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import { fetchAllPages } from '../http/pages.ts';
import { get, path } from '../http/requests.ts';
import { findCustomEnvironment, projectOf, requireCustomEnvironment, teamQuery, type VercelCall } from './project.ts';
import { everyBranch, isTarget } from './target.ts';
import { isAt, targetsOf, type VariableLocation, type VariableRecord, variableRecord } from './variable.ts';

const listing = z.object({
  envs: z.array(variableRecord),
  hiddenProductionEnvCount: z.number().nullish(),
  pagination: z.object({ next: z.number().nullish() }).nullish(),
});

/** An entry in the response's `failed` list. */
const refusedVariable = z.object({
  error: z.object({
    code: z.string(),
    message: z.string().optional(),
    key: z.string().optional(),
    envVarKey: z.string().optional(),
  }),
});
export type RefusedVariable = z.infer<typeof refusedVariable>;

const created = z.object({
  created: z.union([z.array(variableRecord), variableRecord]).nullish(),
  failed: z.array(refusedVariable).default([]),
});

export interface VariableWrite {
  readonly place: VariableLocation;
  readonly value: string;
  readonly sensitive: boolean;
}

interface VariableFilter {
  readonly target: string;
  readonly branch?: string;
  /** Lists the whole project. Vercel does not document whether a filtered list counts hidden variables. */
  readonly unfiltered?: boolean;
}

/** Vercel refuses a longer `gitBranch` filter. */
const maxBranchLength = 250;

/** The filters that Vercel's CLI uses (V24). There is none for names. */
async function filterQuery(call: VercelCall, filter: VariableFilter): Promise<Record<string, string | undefined>> {
  const { target, branch = everyBranch, unfiltered } = filter;
  if (unfiltered) return {};
  if (!isTarget(target)) return { customEnvironmentId: await findCustomEnvironment(call, target) };
  return { target, gitBranch: branch === everyBranch || branch.length > maxBranchLength ? undefined : branch };
}

/**
 * Lists the variables of a target or branch without decrypting them. The result can include others, so callers select with `isAt`.
 *
 * @param wanted names in `target` whose absence the caller acts on.
 * @throws LockkeeperError PROVIDER_AUTH when one of those may be hidden from the token.
 */
export async function listVariables(
  call: VercelCall,
  filter: VariableFilter,
  wanted: readonly string[] = [],
): Promise<VariableRecord[]> {
  const { target } = filter;
  const filters = await filterQuery(call, filter);
  let hidden = false;
  const records = await fetchAllPages<VariableRecord>(
    'Vercel variables',
    (record) => record.id,
    async (until) => {
      const query = { ...teamQuery(call), ...filters, until };
      const page = await get(call, path`/v10/projects/${projectOf(call)}/env`, listing, query);
      if (page.hiddenProductionEnvCount) hidden = true;
      return { items: page.envs, next: page.pagination?.next == null ? undefined : String(page.pagination.next) };
    },
  );
  const unseen =
    hidden && target === 'production'
      ? wanted.find((name) => !records.some((one) => isAt(one, { target, branch: everyBranch, name })))
      : undefined;
  if (unseen === undefined) return withCustomTarget(call, target, records);
  throw new LockkeeperError({
    code: 'PROVIDER_AUTH',
    message: `Vercel hides production variables from this token, so Lockkeeper cannot tell whether ${unseen} exists.`,
    hint: 'Use a VERCEL_TOKEN whose role can manage production variables.',
    details: { adapter: 'vercel' },
  });
}

/** Vercel lists custom environments apart from targets, by id. This moves the one named `target` among the targets. */
export async function withCustomTarget(
  call: VercelCall,
  target: string,
  records: readonly VariableRecord[],
): Promise<VariableRecord[]> {
  const id = await findCustomEnvironment(call, target);
  return records.map((record) =>
    id !== undefined && record.customEnvironmentIds?.includes(id)
      ? {
          ...record,
          target: [...targetsOf(record), target],
          customEnvironmentIds: record.customEnvironmentIds.filter((other) => other !== id),
        }
      : record,
  );
}

export function findVariable(call: VercelCall, id: string): Promise<VariableRecord | undefined> {
  return orAbsent(get(call, path`/v1/projects/${projectOf(call)}/env/${id}`, variableRecord, teamQuery(call)));
}

/** Creates variables of one target in one request. Existing names are returned in `refused`, not overwritten. */
export async function createVariables(
  call: VercelCall,
  writes: readonly VariableWrite[],
): Promise<{ records: VariableRecord[]; refused: RefusedVariable[] }> {
  const target = writes[0]?.place.target ?? 'preview';
  const custom = await requireCustomEnvironment(call, target);
  const body = writes.map(({ place, value, sensitive }) => ({
    key: place.name,
    value,
    // mutation-point: vercel.variable-type
    type: sensitive ? 'sensitive' : 'encrypted',
    ...(custom === undefined ? { target: [target] } : { customEnvironmentIds: [custom] }),
    ...(place.branch === everyBranch ? {} : { gitBranch: place.branch }),
  }));
  const answer = await call.http.send({
    method: 'POST',
    path: path`/v10/projects/${projectOf(call)}/env`,
    query: teamQuery(call),
    body,
    answer: created,
  });
  const records = answer.created ?? [];
  return { records: await withCustomTarget(call, target, [records].flat()), refused: answer.failed };
}

/** Updates a variable's value and type. Vercel does not allow changing the type of a `sensitive` variable. */
export function updateVariable(
  call: VercelCall,
  record: VariableRecord,
  value: string,
  type: 'encrypted' | 'plain' | 'sensitive' = 'encrypted',
): Promise<VariableRecord> {
  const body = record.type === 'sensitive' ? { value } : { value, type };
  return call.http.send({
    method: 'PATCH',
    path: path`/v9/projects/${projectOf(call)}/env/${record.id}`,
    query: teamQuery(call),
    body,
    idempotent: true,
    answer: variableRecord,
  });
}
