import { z } from 'zod';
import { LockkeeperError } from '../../../../errors/error.ts';
import { deepMerge, valueAt, withValueAt } from '../../../../json/pointer.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import type { LiveResource, Previous } from '../../../../model/op/resource.ts';
import type { SendOptions } from '../../graphql.ts';
import { isRoundedAt } from '../../rounded.ts';
import { unmanagedSettings } from '../../unmanaged/settings.ts';
import { fillTemplate } from '../diff/body-template.ts';
import { type LiveObject, pathWith } from '../find/locate.ts';
import { recallOf } from '../line/recall.ts';
import { type DesiredField, isKept, type ResourceSpec } from '../line/spec.ts';
import { joinQuery } from '../line/url-query.ts';
import { providerId, readAgain, writeObject } from '../write/requests.ts';
import { sendUpdate } from '../write/update.ts';

/**
 * Captures the managed fields as an update body that restores them. A PUT body includes the identifying fields and omits missing ones. Other
 * methods send missing fields as `null`. Returns undefined if the update is a template in which some managed field cannot be found.
 */
export function captureFields(spec: ResourceSpec, { item, id, hidden }: LiveObject): Previous | undefined {
  const { update, match, fields } = spec;
  if (update === undefined || hidden) return undefined;
  if (fields.some(({ field, tree }) => !isKept(tree) && isRoundedAt(item, field))) return undefined;
  const { method, path, contentType, graphql, sendsFields } = update;
  const unbound = new Set(sendsFields ? [] : fields.filter(({ tree }) => !isKept(tree)));
  const valueFor = (wanted: DesiredField): unknown => {
    unbound.delete(wanted);
    return valueAt(item, wanted.field) ?? null;
  };
  const template = fillTemplate(update.body ?? {}, { id, fields, valueFor });
  if (unbound.size > 0) return undefined;
  const isPut = method === 'PUT';
  const named = isPut ? match.reduce<unknown>((body, { field, value }) => withValueAt(body, field, value), {}) : {};
  const held = fields
    .map(({ field }) => ({ field, value: valueAt(item, field) }))
    .filter(({ value }) => !isPut || value !== undefined);
  const body = held.reduce<unknown>((partial, { field, value }) => withValueAt(partial, field, value ?? null), named);
  // A GraphQL capture has no method, so that an older version refuses it.
  const target = graphql ? { query: graphql.query, errors_path: graphql.errors_path ?? '' } : { method, path };
  const kept = fields.filter(({ tree }) => isKept(tree)).map(({ field }) => field);
  const coverage: Coverage = { sendsFields, managed: spec.recall.fields, kept, settings: spec.unmanaged };
  return {
    secret: JSON.stringify(joinQuery(spec.recall.url_query, deepMerge(sendsFields ? body : {}, template), item)),
    form: { ...target, ...(contentType === undefined ? {} : { contentType }), coverage: JSON.stringify(coverage) },
  };
}

/** Which fields a captured body stands for. Captures of 0.2.0 do not say. */
const coverageSchema = z.object({
  sendsFields: z.boolean(),
  managed: z.array(z.string()),
  kept: z.array(z.string()),
  settings: unmanagedSettings,
});

type Coverage = z.infer<typeof coverageSchema>;

export function coverageOf(previous: Previous): Coverage | undefined {
  const stored = previous.form?.['coverage'];
  return stored === undefined ? undefined : coverageSchema.parse(JSON.parse(String(stored)));
}

const form = z.union([
  z.object({ method: z.enum(['PATCH', 'PUT', 'POST']), path: z.string(), contentType: z.string().optional() }),
  z.object({ query: z.string(), errors_path: z.string() }).transform(({ query, errors_path }) => ({
    method: 'POST',
    path: '',
    graphql: { query, errors_path: errors_path || undefined },
  })),
]);

/** Sends the captured body, with the unmanaged fields as they are now. @throws LockkeeperError SEAL_UNREADABLE if its format is unknown. */
export async function restoreFields(live: LiveResource, previous: Previous, call: OpCall): Promise<void> {
  const { data } = form.safeParse(previous.form);
  if (!data)
    throw new LockkeeperError({
      code: 'SEAL_UNREADABLE',
      message: 'Cannot restore the object: its previous values were saved by an incompatible Lockkeeper version.',
    });
  const endpoint = { ...data, path: pathWith(data.path, live.id) };
  const [recall, id] = [recallOf(live.recall, live.key), providerId(live)];
  const coverage = coverageOf(previous) ?? { sendsFields: false, managed: recall.fields, kept: [], settings: {} };
  const write = { ...coverage, recall, endpoint, body: JSON.parse(previous.secret) };
  const send = async (options: SendOptions, checked?: LiveObject): Promise<void> =>
    sendUpdate(write, checked ?? (await readAgain(recall, id, call)), call, {
      idempotent: data.method !== 'POST',
      ...options,
    });
  await writeObject(recall, { id, hash: live.hash }, call, send);
}
