import { z } from 'zod';
import { quoted } from '../../../errors/quoted.ts';
import { isKeep, type Params } from '../../../model/config/plan.ts';
import type { OutputSpec } from '../../../model/op/op.ts';
import { scalar, templated, value } from '../../../plan/value-forms.ts';
import { valueTree } from '../../params/value-tree.ts';
import { placeholdersIn } from '../placeholders.ts';
import { isField } from '../pointer.ts';

export const path = z.string().regex(/^\/(?!\/)[^\s#]*$/, 'a path must start with a single `/` and contain no whitespace or `#`');
export const field = z.string().refine(isField, 'expected a field name or a JSON Pointer such as `/data/id`');
export const fieldName = z.string().min(1).refine(isField, 'expected a field name or a JSON Pointer such as `/data/id`');
export const contentType = z.string().regex(/^[a-z]+\/[a-z0-9.+-]+$/i, 'expected a media type, such as `application/merge-patch+json`');
export const apiName = z.string().min(1).meta({ description: 'Name of an API under `providers.http`.' });
export const variables = z
  .record(z.string().regex(/^[a-z][a-z0-9_]*$/, 'a variable name must start with a letter and contain only lowercase letters, digits and `_`'), value(scalar))
  .meta({ description: 'Values for `{name}` placeholders in paths, URL-encoded on use. `{id}` is reserved for the object’s ID.' });
const statuses = z.array(z.int().min(400).max(599));

const find = z.strictObject({
  path: path.meta({ description: 'Path that lists the objects.' }),
  list_path: field.optional().meta({ description: 'Location of the list in the response. Default: the whole response.' }),
  match: z.record(fieldName, value(scalar)).meta({ description: 'Field values that identify the object. Also sent on create.' }),
  next: field.optional().meta({ description: 'Location of the next page’s cursor in the response. Default: no pagination.' }),
  cursor_param: z.string().min(1).optional().meta({ description: 'Query parameter for the cursor. Default: `cursor`.' }),
});

const create = z.strictObject({
  method: z.enum(['POST', 'PUT', 'PATCH']),
  path,
  body: z.record(z.string(), valueTree).optional().meta({ description: 'Write-only fields, sent with `match` and `fields` on create and never compared.' }),
  content_type: contentType.optional(),
  idempotency_key: z
    .union([z.literal(true), z.string().regex(/^[A-Za-z][A-Za-z0-9-]*$/)])
    .optional()
    .meta({
      description: 'Sends an idempotency key, which allows the create to be retried. Use `true` for the `Idempotency-Key` header, or give a header name.',
    }),
  locate: z.literal(true).optional().meta({ description: 'Looks the object up after creating it, instead of using the create response.' }),
});

const update = z.strictObject({
  method: z
    .enum(['PATCH', 'PUT', 'POST'])
    .meta({ description: '`PATCH` and `POST` send all fields except `keep` fields. `PUT` sends `match` and every field.' }),
  path: path.optional().meta({ description: 'Request path. Default: `read.path`.' }),
  content_type: contentType.optional(),
});

const remove = z.strictObject({
  method: z.enum(['DELETE', 'POST']).optional().meta({ description: 'HTTP method. Default: `DELETE`.' }),
  path: path.optional().meta({ description: 'Request path. Default: `read.path`.' }),
});

const output = z.union([
  field,
  z.strictObject({
    path: field,
    sensitive: z.boolean().optional(),
    once: z.boolean().optional().meta({ description: 'The value appears only in the create response.' }),
  }),
]);

const ready = z.strictObject({
  path: path.optional().meta({ description: 'Path to poll. Default: the object itself.' }),
  match: z.record(fieldName, templated(scalar)).meta({ description: 'Field values that must all match for the object to be ready.' }),
  failed: z.record(fieldName, templated(scalar)).optional().meta({ description: 'Field values, any of which means that creation failed.' }),
});

export const params = z
  .strictObject({
    api: apiName,
    vars: variables.optional(),
    find: find.optional(),
    read: z.strictObject({ path }).optional().meta({ description: 'Request that reads the object. With `find`, the path may contain `{id}`.' }),
    create,
    update: update.optional(),
    delete: remove.optional(),
    destroy: z.enum(['delete', 'keep']).optional().meta({ description: 'Use `keep` to leave the object in place on destroy. Default: `delete`.' }),
    item_path: field.optional().meta({ description: 'Location of the object in read and create responses. Default: the whole response.' }),
    id_path: field.optional().meta({ description: 'Location of the ID in the object. Default: `/id`.' }),
    fields: z.record(fieldName, valueTree).optional().meta({ description: 'Desired field values. Only these fields are compared and restored.' }),
    outputs: z
      .record(z.string().regex(/^[a-z][a-z0-9_]*$/, 'an output name must start with a letter and contain only lowercase letters, digits and `_`'), output)
      .optional()
      .meta({ description: 'Outputs for other lines, each a field or `{ path, sensitive, once }`. `id` is built in.' }),
    exists_status: statuses.optional().meta({ description: 'Extra status codes that mean the object already exists.' }),
    gone_status: statuses.optional().meta({ description: 'Status codes besides 404 that mean the object does not exist.' }),
    ready: ready.optional().meta({ description: 'Polls a new object until it is ready, for up to ten minutes.' }),
  })
  .superRefine((line, context) => {
    for (const [at, message] of findIssues(line)) context.addIssue({ code: 'custom', path: [...at], message });
  });

type Line = Omit<z.infer<typeof params>, never>;
type ParamIssue = readonly [at: readonly string[], message: string];

/** Validates constraints that involve several parameters. */
function findIssues(line: Line): readonly ParamIssue[] {
  return [...sourceIssues(line), ...placeholderIssues(line), ...outputIssues(line), ...fieldIssues(line)];
}

function sourceIssues({ find, read, update, delete: removal, destroy }: Line): readonly ParamIssue[] {
  const found: ParamIssue[] = [];
  if (!find && !read) found.push([[], 'set `find`, `read` or both, so that Lockkeeper can locate the object']);
  if (find && Object.keys(find.match).length === 0) found.push([['find', 'match'], 'add at least one field that identifies the object']);
  if (!find && read && placeholdersIn(read.path).includes('id')) found.push([['read', 'path'], '`{id}` requires `find`']);
  if (!read && update && update.path === undefined) found.push([['update'], 'set `update.path` or `read.path`']);
  if (!read && destroy !== 'keep' && removal?.path === undefined) found.push([['delete'], 'set `delete.path`, `read.path` or `destroy: keep`']);
  return found;
}

function placeholderIssues(line: Line): readonly ParamIssue[] {
  const { find, read, create, update, delete: removal, ready, vars = {} } = line;
  const declared = Object.keys(vars);
  const own: readonly ParamIssue[] = declared.includes('id') ? [[['vars', 'id'], '`id` is reserved: rename the variable']] : [];
  const paths: readonly (readonly [string, string | undefined, boolean])[] = [
    ['find', find?.path, false],
    ['read', read?.path, true],
    ['create', create.path, false],
    ['update', update?.path, true],
    ['delete', removal?.path, true],
    ['ready', ready?.path, true],
  ];
  return [
    ...own,
    ...paths.flatMap(([key, text, takesId]) => checkPlaceholders(text ?? '', declared, takesId).map((message): ParamIssue => [[key, 'path'], message])),
  ];
}

/** Returns an error message for each placeholder that has no value. */
export function checkPlaceholders(text: string, declared: readonly string[], takesId: boolean): readonly string[] {
  return placeholdersIn(text).flatMap((name) => {
    if (name === 'id') return takesId ? [] : ['`{id}` is not available in this path'];
    return declared.includes(name) ? [] : [`${quoted(`{${name}}`)} has no value: add ${quoted(name)} to \`vars\``];
  });
}

function outputIssues({ outputs = {}, ready, create }: Line): readonly ParamIssue[] {
  return Object.entries(outputs).flatMap(([name, given]): ParamIssue[] => {
    const at = ['outputs', name];
    if (name === 'id') return [[at, '`id` is a built-in output: rename this one']];
    if (typeof given === 'string' || given.once !== true) return [];
    if (given.sensitive !== true) return [[at, '`once` requires `sensitive: true`']];
    if (ready) return [[at, '`once` needs the create response, which `ready` discards: remove one of them']];
    return create.locate ? [[at, '`once` needs the create response, which `locate` ignores: remove one of them']] : [];
  });
}

function fieldIssues({ find, fields = {} }: Line): readonly ParamIssue[] {
  const kept = Object.entries(find?.match ?? {}).filter(([, given]) => isKeep(given));
  const both = Object.keys(fields).filter((name) => find !== undefined && Object.hasOwn(find.match, name));
  return [
    ...kept.map(([name]): ParamIssue => [['find', 'match', name], 'this value identifies the object, so it cannot be `keep`']),
    ...both.map((name): ParamIssue => [['fields', name], 'this field is also in `find.match`: remove one of them']),
  ];
}

/** Returns the line's declared outputs, so that `from` references can be validated without calling the API. */
export function outputsFor(line: Params): Record<string, OutputSpec> {
  const parsed = z.record(z.string(), output).safeParse(line['outputs'] ?? {});
  if (!parsed.success) return {};
  return Object.fromEntries(
    Object.entries(parsed.data).map(([name, given]): [string, OutputSpec] => {
      const { path: from, sensitive, once } = typeof given === 'string' ? { path: given } : given;
      const marks = { ...(sensitive || once ? { sensitive: true } : {}), ...(once ? { once: true } : {}) };
      return [name, { available: 'immediate', ...marks, about: `The field ${from}.` }];
    }),
  );
}
