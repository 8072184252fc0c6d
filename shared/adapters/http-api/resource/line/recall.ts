import { z } from 'zod';
import { canonicalJson } from '../../../../json/canonical-json.ts';
import { valueAt } from '../../../../json/pointer.ts';
import { sha256 } from '../../../../json/sha256.ts';
import type { Recall } from '../../../../model/op/resource.ts';
import { sameJson } from '../../../../plan/params/value-tree.ts';
import { scalar } from '../../../../plan/value-forms.ts';
import { recallReader } from '../../parse-recall.ts';
import { comparable } from '../../sets.ts';
import { paging } from './paging.ts';

const operation = z.strictObject({ query: z.string(), errors_path: z.string().optional() });
/** `variables` is JSON text. The path stored with a query only names it in messages. */
const query = operation.extend({ variables: z.string() });

/**
 * Stored in the ledger so that the object can be found, compared and deleted without the plan. Paths are expanded except for `{id}`. `fields`
 * has names only, no values.
 */
const recallSchema = z.strictObject({
  find: z
    .strictObject({
      path: z.string(),
      list_path: z.string(),
      match: z.record(z.string(), scalar),
      ...paging.shape,
      graphql: query.optional(),
    })
    .optional(),
  read: z.string().optional(),
  read_graphql: query.optional(),
  if_match: z.literal(true).optional(),
  item_path: z.string(),
  id_path: z.string().optional(),
  fields: z.array(z.string()),
  sets: z.array(z.string()).optional(),
  url_query: z.strictObject({ field: z.string(), names: z.array(z.string()) }).optional(),
  remove: z
    .strictObject({
      method: z.enum(['DELETE', 'POST', 'PATCH']),
      contentType: z.string().optional(),
      path: z.string(),
      body: z.string().optional(),
      graphql: operation.optional(),
    })
    .optional(),
  gone: z.array(z.number()),
  exclusive: z
    .strictObject({
      field: z.string(),
      value: scalar,
      holder: z.string(),
      heirs: z.strictObject({ path: z.string(), match: z.record(z.string(), scalar) }),
      transfer: z.strictObject({ method: z.string(), path: z.string(), body: z.string() }),
    })
    .optional(),
});

export type ResourceRecall = z.infer<typeof recallSchema>;

export const recallOf = recallReader(recallSchema);

/** The path that reads the object, or else lists it. */
export const sourcePath = ({ read, find }: ResourceRecall): string => read ?? find?.path ?? '';

/** Drops undefined properties for storage. */
export const asRecall = (recall: object): Recall => JSON.parse(JSON.stringify(recall)) as Recall;

/** Hashes the managed fields only. */
export const hashOf = (recall: ResourceRecall, valueIn: (field: string) => unknown): string =>
  sha256(
    canonicalJson([...recall.fields].sort().map((field) => [field, comparable(recall, field, valueIn(field)) ?? null])),
  );

export const hashOfItem = (recall: ResourceRecall, item: unknown): string =>
  hashOf(recall, (field) => valueAt(item, field));

/** Whether the object satisfies `find.match`. */
export const isMatch = (recall: ResourceRecall, item: unknown): boolean =>
  Object.entries(recall.find?.match ?? {}).every(([field, wanted]) => sameJson(valueAt(item, field), wanted));
