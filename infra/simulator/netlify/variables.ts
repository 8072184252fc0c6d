import { z } from 'zod';
import { iso } from '../kit/context.ts';
import { uuid } from '../kit/ids.ts';
import { created, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { netlifyError, notFound } from './errors.ts';
import type { Context, ContextValue, NetlifySite, NetlifyVariable } from './state.ts';

const contextValue = z
  .object({
    context: z.enum(['all', 'dev', 'dev-server', 'branch-deploy', 'deploy-preview', 'production', 'branch']),
    context_parameter: z.string().optional(),
    value: z.string().max(5_000),
  })
  .refine(({ context, context_parameter }) => (context === 'branch') === (context_parameter !== undefined));
const wholeVariable = z.object({
  key: z.string().max(255),
  scopes: z.array(z.string()).optional(),
  is_secret: z.boolean().optional(),
  values: z.array(contextValue),
});

const secretScopes = ['builds', 'functions', 'runtime'];

/** The free plan's rules for scopes, and the policy for secrets (T4, T10). */
function refusalOf({ scopes, is_secret, values }: z.output<typeof wholeVariable>): SimResponse | undefined {
  if (is_secret && (scopes === undefined || scopes.includes('post-processing')))
    return netlifyError(422, 'A secret cannot have the post-processing scope');
  if (scopes && !(is_secret ? secretScopes : [...secretScopes, 'post-processing']).every((one) => scopes.includes(one)))
    return netlifyError(403, 'Upgrade your Netlify account to set specific scopes');
  return is_secret && values.some(({ context }) => context === 'all')
    ? netlifyError(422, 'A secret needs explicit deploy contexts')
    : undefined;
}

export const variableShape = ({ key, secret, values, updatedAt }: NetlifyVariable): unknown => ({
  key,
  is_secret: secret,
  scopes: [...secretScopes, ...(secret ? [] : ['post-processing'])],
  values: values.map((one) =>
    secret && one.context !== 'dev' ? { ...one, value: `${'*'.repeat(16)}${one.value.slice(-4)}` } : one,
  ),
  updated_at: iso(updatedAt),
});

/** Sets values, creating the variable if necessary. */
export function putValues(
  ctx: Context,
  site: NetlifySite,
  key: string,
  values: readonly ContextValue[],
): NetlifyVariable {
  const variable = site.variables.find((one) => one.key === key) ?? { key, secret: false, values: [], updatedAt: 0 };
  if (!site.variables.includes(variable)) site.variables.push(variable);
  const others = variable.values.filter(
    (old) => !values.some((one) => one.context === old.context && one.context_parameter === old.context_parameter),
  );
  variable.values = [...others, ...values.map((one) => ({ ...one, id: uuid(ctx.source) }))];
  variable.updatedAt = ctx.moment();
  return variable;
}

export function createVariables(site: NetlifySite, request: SimRequest, ctx: Context): SimResponse {
  const { data } = z.array(wholeVariable).safeParse(request.body);
  if (!data) return netlifyError(400, 'Invalid request structure');
  const [refusal] = data.flatMap((one) => refusalOf(one) ?? []);
  if (refusal) return refusal;
  if (data.some(({ key }) => site.variables.some((one) => one.key === key)))
    return netlifyError(422, 'A variable with this key already exists');
  return created(data.map((one) => variableShape(putVariable(ctx, site, one))));
}

const putVariable = (
  ctx: Context,
  site: NetlifySite,
  { key, values, is_secret }: z.output<typeof wholeVariable>,
): NetlifyVariable => Object.assign(putValues(ctx, site, key, values), { secret: is_secret === true });

/** Values that the request omits are lost. */
export function replaceVariable(site: NetlifySite, { params: { key }, body }: SimRequest, ctx: Context): SimResponse {
  const variable = site.variables.find((one) => one.key === key);
  if (!variable) return notFound;
  const { data } = wholeVariable.safeParse(body);
  if (!data || data.key !== key) return netlifyError(400, 'Invalid request structure');
  if (variable.secret && !data.is_secret) return netlifyError(422, 'A secret cannot be made readable');
  const refusal = refusalOf(data);
  if (refusal) return refusal;
  variable.values = [];
  return ok(variableShape(putVariable(ctx, site, data)));
}

export function patchValue(site: NetlifySite, { params: { key = '' }, body }: SimRequest, ctx: Context): SimResponse {
  if (!site.variables.some((one) => one.key === key)) return notFound;
  const { data } = contextValue.safeParse(body);
  return data
    ? created(variableShape(putValues(ctx, site, key, [data])))
    : netlifyError(400, 'Invalid request structure');
}

export function deleteVariable(site: NetlifySite, { params: { key } }: SimRequest): SimResponse {
  if (!site.variables.some((one) => one.key === key)) return notFound;
  site.variables = site.variables.filter((one) => one.key !== key);
  return { status: 204 };
}

export function deleteValue(site: NetlifySite, { params: { key, id } }: SimRequest, ctx: Context): SimResponse {
  const variable = site.variables.find((one) => one.key === key);
  if (!variable?.values.some((one) => one.id === id)) return notFound;
  variable.values = variable.values.filter((one) => one.id !== id);
  variable.updatedAt = ctx.moment();
  return { status: 204 };
}
