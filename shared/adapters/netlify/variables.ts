/** A site's environment variables (`/accounts/{account_id}/env`). Without `site_id`, these routes would address the whole team's. */
import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import { deleteAt, get, path } from '../http/requests.ts';
import { type StoredValue, variableResource } from '../params/named-variable.ts';
import { readSite, type Site } from './site.ts';
import type { Slot } from './slot.ts';

const variable = z.object({
  key: z.string(),
  is_secret: z.boolean().nullish(),
  scopes: z.array(z.string()).nullish(),
  updated_at: z.iso.datetime({ offset: true }).nullish(),
  values: z.array(
    z.object({
      id: z.string(),
      context: z.string(),
      context_parameter: z.string().nullish(),
      value: z.string().nullish(),
    }),
  ),
});
export type Variable = z.infer<typeof variable>;

export interface SiteVariables {
  readonly site: Site;
  readonly variables: readonly Variable[];
}

export type SlotWrite = Slot & { readonly text: string; readonly secret?: boolean };

/** The list is not paginated. It is read unfiltered, because the context filter rejects branches. */
const listVariables = (call: OpCall, { account, id }: Site): Promise<Variable[]> =>
  get(call, path`/accounts/${account}/env`, z.array(variable), { site_id: id });

export async function readVariables(call: OpCall): Promise<SiteVariables> {
  const site = await readSite(call);
  return { site, variables: await listVariables(call, site) };
}

/** Only a missing site means that its values are gone. A 404 from the list means a wrong team. */
export async function readUnlessDeleted(call: OpCall): Promise<SiteVariables | undefined> {
  const site = await orAbsent(readSite(call));
  return site && { site, variables: await listVariables(call, site) };
}

/** A secret's values come back masked, except in the `dev` context. */
export function valueIn(
  variables: readonly Variable[],
  slot: Slot,
): (StoredValue & { readonly id: string; readonly of: Variable }) | undefined {
  const of = variables.find(({ key }) => key === slot.name);
  const found = of?.values.find(
    ({ context, context_parameter }) =>
      context === slot.context && (context !== 'branch' || context_parameter === slot.branch),
  );
  return (
    of && found && { id: found.id, of, text: of.is_secret && slot.context !== 'dev' ? undefined : (found.value ?? '') }
  );
}

/** `updated_at` moves with any context's value, so it dates a write but cannot show drift. */
export function resourceIn(variables: readonly Variable[], slot: Slot): LiveResource | undefined {
  const found = valueIn(variables, slot);
  const updated = found?.of.updated_at;
  return found && { ...variableResource(slot, found), ...(updated && { changedAt: Date.parse(updated) }) };
}

const valueBody = ({ context, branch, text }: SlotWrite) => ({
  context,
  ...(context === 'branch' && { context_parameter: branch }),
  value: text,
});

/** A secret cannot have the post-processing scope. The free plan accepts this list for secrets, and no `scopes` otherwise. */
const secretScopes = ['builds', 'functions', 'runtime'];

export function createVariables(call: OpCall, site: Site, writes: readonly SlotWrite[]): Promise<Variable[]> {
  const body = writes.map((write) => ({
    key: write.name,
    ...(write.secret && { is_secret: true, scopes: secretScopes }),
    values: [valueBody(write)],
  }));
  const target = path`/accounts/${site.account}/env`;
  return call.http.send({ method: 'POST', path: target, query: { site_id: site.id }, body, answer: z.array(variable) });
}

export const setValue = (call: OpCall, { account, id }: Site, write: SlotWrite): Promise<Variable> =>
  call.http.send({
    method: 'PATCH',
    path: path`/accounts/${account}/env/${write.name}`,
    query: { site_id: id },
    body: valueBody(write),
    idempotent: true,
    answer: variable,
  });

/** Replaces all of the variable's values with this one. Keeps its scopes where a secret can have them. */
export const replaceWithSecret = (
  call: OpCall,
  { site, variables }: SiteVariables,
  write: SlotWrite,
): Promise<Variable> => {
  const scopes = variables.find(({ key }) => key === write.name)?.scopes ?? secretScopes;
  return call.http.send({
    method: 'PUT',
    path: path`/accounts/${site.account}/env/${write.name}`,
    query: { site_id: site.id },
    body: {
      key: write.name,
      is_secret: true,
      scopes: scopes.filter((scope) => secretScopes.includes(scope)),
      values: [valueBody(write)],
    },
    answer: variable,
  });
};

const scopeCount = 4;

/**
 * Deletes a value, and the variable with its last one. A variable that is secret or limited to some scopes stays, so that the next
 * value is protected too.
 */
export async function deleteValue(call: OpCall, { site, variables }: SiteVariables, slot: Slot): Promise<void> {
  const found = valueIn(variables, slot);
  if (!found) return;
  const { values, is_secret, scopes } = found.of;
  const stays = values.length > 1 || is_secret || (scopes?.length ?? scopeCount) < scopeCount;
  const whole = path`/accounts/${site.account}/env/${slot.name}`;
  await deleteAt(call, stays ? whole + path`/value/${found.id}` : whole, { site_id: site.id });
}
