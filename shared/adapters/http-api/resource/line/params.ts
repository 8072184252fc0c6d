import { z } from 'zod';
import { isKeep, type Params } from '../../../../model/config/plan.ts';
import type { OutputSpec } from '../../../../model/op/op.ts';
import { valueTree } from '../../../../plan/params/value-tree.ts';
import { secretsIn } from '../../../../plan/references.ts';
import { scalar, templated, value } from '../../../../plan/value-forms.ts';
import { mayMutate } from '../../graphql-document.ts';
import { placeholdersIn } from '../../placeholders.ts';
import {
  addIssues,
  apiName,
  body,
  checkPlaceholders,
  contentType,
  field,
  fieldName,
  graphql,
  idempotencyKey,
  ifMatch,
  outputName,
  type ParamIssue,
  path,
  queryValues,
  requestIssues,
  statuses,
  variables,
} from '../../request-params.ts';
import { setIssues, sets } from '../../sets.ts';
import { unmanagedSettings } from '../../unmanaged/settings.ts';
import { paging, pagingIssues } from './paging.ts';
import { hasParameter } from './url-query.ts';

const find = z.strictObject({
  path: path.optional().describe('Path that lists the objects.'),
  graphql: graphql.optional(),
  list_path: field.optional().describe('Location of the list in the response. Default: the whole response.'),
  match: z.record(fieldName, value(scalar)).describe('Field values that identify the object. Also sent on create.'),
  ...paging.shape,
});

const sendFields = z
  .boolean()
  .describe('Use `false` to send only `body`, in which `"{fields.NAME}"` is the value of a field.');

const create = z.strictObject({
  method: z.enum(['POST', 'PUT', 'PATCH']).optional().describe('HTTP method. Default: `POST`.'),
  path: path.optional(),
  graphql: graphql.optional(),
  send_fields: sendFields.optional(),
  item_path: field
    .optional()
    .describe('Location of the object in the create response. Default: the line’s `item_path`.'),
  body: body
    .optional()
    .describe(
      'Write-only fields, sent with `match` and `fields` on create. A later change is reported, or sent if `update.body` has the field too.',
    ),
  content_type: contentType.optional(),
  idempotency_key: idempotencyKey
    .optional()
    .describe(
      'Sends an idempotency key, which allows the create to be retried. Use `true` for the `Idempotency-Key` header, or give a header name.',
    ),
  locate: z
    .literal(true)
    .optional()
    .describe('Looks the object up after creating it, even if the create response has an object with an ID.'),
});

const update = z.strictObject({
  method: z
    .enum(['PATCH', 'PUT', 'POST'])
    .optional()
    .describe(
      '`PUT` and `POST` send unmanaged fields back. `PATCH` does so only inside the maps that it writes to. Default: `PATCH`.',
    ),
  graphql: graphql.optional(),
  body: body.optional().describe('Extra values, sent with every update.'),
  send_fields: sendFields.optional(),
  path: path.optional().describe('Request path. Default: `read.path`.'),
  content_type: contentType.optional(),
  ...unmanagedSettings.shape,
});

const remove = z.strictObject({
  method: z.enum(['DELETE', 'POST', 'PATCH']).optional().describe('HTTP method. Default: `DELETE`.'),
  graphql: graphql.optional(),
  body: body.optional().describe('Request body. May contain `{id}`, but no secrets, because it is stored until sent.'),
  path: path.optional().describe('Request path. Default: `read.path`.'),
  content_type: contentType.optional(),
});

const output = z.union([
  field,
  z.strictObject({
    path: field,
    sensitive: z.boolean().optional(),
    once: z.boolean().optional().describe('The value appears only in the create response.'),
    domain: z.string().min(1).optional().describe('Domain of a host name, appended if the value has no dot.'),
  }),
]);

const exclusive = z.strictObject({
  field: fieldName,
  value: value(scalar),
  holder: z.strictObject({ path }).describe('Lists the object that has the value, with the paging of `find`.'),
  heirs: z
    .strictObject({ path, match: z.record(fieldName, value(scalar)) })
    .describe(
      'Lists the objects that had the value, newest first. The first match gets it when this object is removed.',
    ),
  transfer: z
    .strictObject({ path, body: body.optional() })
    .describe('Gives the value to the object `{id}`, with the method of `update`.'),
});

const ready = z.strictObject({
  path: path.optional().describe('Path to poll. Default: the object itself.'),
  match: z
    .record(fieldName, templated(scalar))
    .describe('Field values that must all match for the object to be ready.'),
  failed: z
    .record(fieldName, templated(scalar))
    .optional()
    .describe('Field values, any of which means that creation failed.'),
});

export const params = z
  .strictObject({
    api: apiName,
    vars: variables.optional(),
    find: find.optional(),
    read: z
      .strictObject({ path: path.optional(), graphql: graphql.optional() })
      .optional()
      .describe('Request that reads the object. With `find`, the path may contain `{id}`.'),
    create,
    update: update.optional(),
    delete: remove.optional(),
    if_match: ifMatch.optional(),
    destroy: z
      .enum(['delete', 'keep'])
      .optional()
      .describe('Use `keep` to leave the object in place on destroy. Default: `delete`.'),
    item_path: field
      .optional()
      .describe('Location of the object in read and create responses. Default: the whole response.'),
    id_path: field.optional().describe('Location of the ID in the object. Default: `/id`.'),
    fields: z
      .record(fieldName, valueTree)
      .optional()
      .describe('Desired field values. Only these fields are compared and restored.'),
    sets: sets.optional(),
    url_query: queryValues
      .optional()
      .describe(
        'Query parameters to add to the URL in `url_field`. They can be secrets, and do not identify the object.',
      ),
    url_field: fieldName
      .optional()
      .describe('The one of `fields` or `find.match` that `url_query` extends. Default: `url`.'),
    outputs: z
      .record(outputName, output)
      .optional()
      .describe('Outputs for other lines, each a field or `{ path, sensitive, once }`. `id` is built in.'),
    exists_status: statuses.optional().describe('Extra status codes that mean the object already exists.'),
    gone_status: statuses.optional().describe('Status codes besides 404 and 410 that mean the object does not exist.'),
    taken_status: statuses.optional().describe('Status codes of a read that mean that another account has the name.'),
    exclusive: exclusive
      .optional()
      .describe('A value that a create takes from another object. It is taken only from an object of this line.'),
    permanent: z
      .boolean()
      .optional()
      .describe('The object cannot be deleted, so a recorded one still exists when `find` stops listing it.'),
    ignore_changes: z
      .array(z.string())
      .optional()
      .describe('Names in `create.body` or its GraphQL variables whose changes do not matter.'),
    sensitive: z
      .array(z.string())
      .optional()
      .describe('Values that reports hide even if they are literals, such as `create.body.value`.'),
    ready: ready.optional().describe('Polls a new object until it is ready, for up to ten minutes.'),
  })
  .superRefine((line, context) => addIssues(context, findIssues(line)));

type Line = Omit<z.infer<typeof params>, never>;

/** Validates constraints that involve several parameters. */
function findIssues(line: Line): readonly ParamIssue[] {
  return [
    ...requestsIssues(line),
    ...pagingIssues(line.find ?? {}),
    ...sourceIssues(line),
    ...placeholderIssues(line),
    ...outputIssues(line),
    ...fieldIssues(line),
    ...setIssues(line, Object.keys(line.fields ?? {})),
    ...exclusiveIssues(line),
    ...permanentIssues(line),
    ...urlQueryIssues(line),
  ];
}

function urlQueryIssues({ url_query, url_field = 'url', find, fields, create, update }: Line): readonly ParamIssue[] {
  if (!url_query) return [];
  const url = new Map(Object.entries({ ...find?.match, ...fields })).get(url_field);
  const refuse = (message: string): ParamIssue[] => [[['url_query'], message]];
  if (url === undefined) return refuse('set `url_field` to the one of `fields` or `find.match` that holds the URL');
  if (!update) return refuse('add `update`, so that a changed value can be written');
  if ([create, update].some((request) => request.graphql || request.send_fields === false))
    return refuse('this does not work with GraphQL or `send_fields: false`');
  const twice = Object.keys(url_query).find((name) => typeof url === 'string' && hasParameter(url, name));
  return twice === undefined ? [] : refuse(`the URL already has the parameter \`${twice}\`: remove it there`);
}

function exclusiveIssues({ exclusive: given, find, vars = {} }: Line): readonly ParamIssue[] {
  if (!given) return [];
  if (!find?.path) return [[['exclusive'], '`exclusive` needs `find.path`']];
  return (['holder', 'heirs', 'transfer'] as const).flatMap((name) =>
    checkPlaceholders(['exclusive', name, 'path'], given[name].path, vars, name === 'transfer'),
  );
}

const permanentIssues = ({ permanent, destroy, fields, outputs }: Line): readonly ParamIssue[] =>
  permanent && (destroy !== 'keep' || fields || outputs)
    ? [[['permanent'], '`permanent` needs `destroy: keep`, and no `fields` or `outputs`']]
    : [];

function requestsIssues(line: Line): readonly ParamIssue[] {
  const found = (['find', 'read', 'create', 'update', 'delete'] as const).flatMap((name) => {
    const issues = [...requestIssues(name, line[name], name !== 'update' && name !== 'delete')];
    const request: Pick<z.infer<typeof remove>, 'graphql' | 'body'> = line[name] ?? {};
    const values = (request.body ?? request.graphql?.variables ?? {}) as Params;
    const isStored = name !== 'create' && name !== 'update';
    if (isStored && secretsIn(values).length > 0)
      issues.push([[name], 'this request is stored in the ledger, so it cannot contain a secret']);
    if ((name === 'find' || name === 'read') && mayMutate(request.graphql?.query ?? ''))
      issues.push([
        [name, 'graphql', 'query'],
        'this request runs during a plan, so it cannot contain the word `mutation`',
      ]);
    return [...issues, ...bodyPlaceholderIssues(line, name, JSON.stringify(values), isStored)];
  });
  if (line.delete?.method === 'PATCH' && !line.delete.body)
    found.push([['delete'], 'a `PATCH` needs a `body` that tells the API what to delete']);
  if (line.if_match && (line.read?.path === undefined || line.update?.graphql || line.delete?.graphql))
    found.push([['if_match'], '`if_match` needs `read.path`, which provides the ETag, and does not apply to GraphQL']);
  return found;
}

function bodyPlaceholderIssues(line: Line, name: string, json: string, isStored: boolean): readonly ParamIssue[] {
  const { find, create, fields = {} } = line;
  if (name === 'create' && !create.graphql && create.send_fields !== false) return [];
  const lacksId = name === 'find' || name === 'create' || (name === 'read' && !find);
  if (lacksId && json.includes('"{id}"')) return [[[name], '`{id}` is not available in this request']];
  return [...json.matchAll(/"\{fields\.([^"]+)\}"/g)]
    .filter(([, used = '']) => isStored || !Object.hasOwn(fields, used))
    .map(([, used]) => [
      [name],
      `\`{fields.${used}}\` must name one of \`fields\`, and works only in \`create\` and \`update\``,
    ]);
}

function sourceIssues({ find, read, update, delete: removal, destroy }: Line): readonly ParamIssue[] {
  if (!find && !read) return [[[], 'set `find`, `read` or both, so that Lockkeeper can locate the object']];
  const found: ParamIssue[] = [];
  if (find && Object.keys(find.match).length === 0)
    found.push([['find', 'match'], 'add at least one field that identifies the object']);
  if (!find && read?.path && placeholdersIn(read.path).includes('id'))
    found.push([['read', 'path'], '`{id}` requires `find`']);
  if (!read?.path && update && !update.path && !update.graphql)
    found.push([['update'], 'set `update.path` or `read.path`']);
  if (!read?.path && destroy !== 'keep' && !removal?.path && !removal?.graphql)
    found.push([['delete'], 'set `delete.path`, `read.path` or `destroy: keep`']);
  return found;
}

function placeholderIssues(line: Line): readonly ParamIssue[] {
  const { vars = {} } = line;
  const found = (['find', 'read', 'create', 'update', 'delete', 'ready'] as const).flatMap((key) =>
    checkPlaceholders([key, 'path'], line[key]?.path, vars, key !== 'find' && key !== 'create'),
  );
  return Object.hasOwn(vars, 'id') ? [[['vars', 'id'], '`id` is reserved: rename the variable'], ...found] : found;
}

function outputIssues({ outputs = {}, ready, create }: Line): readonly ParamIssue[] {
  return Object.entries(outputs).flatMap(([name, given]): ParamIssue[] => {
    const at = ['outputs', name];
    if (name === 'id') return [[at, '`id` is a built-in output: rename this one']];
    if (typeof given === 'string' || given.once !== true) return [];
    if (given.sensitive !== true) return [[at, '`once` requires `sensitive: true`']];
    if (create.graphql && create.graphql.data_path === undefined)
      return [[at, '`once` needs the create response: set `create.graphql.data_path`']];
    if (ready) return [[at, '`once` needs the create response, which `ready` discards: remove one of them']];
    return create.locate ? [[at, '`once` needs the create response, which `locate` ignores: remove one of them']] : [];
  });
}

function fieldIssues({ find, fields = {} }: Line): readonly ParamIssue[] {
  const kept = Object.entries(find?.match ?? {}).filter(([, given]) => isKeep(given));
  const both = Object.keys(fields).filter((name) => find !== undefined && Object.hasOwn(find.match, name));
  return [
    ...kept.map(
      ([name]): ParamIssue => [['find', 'match', name], 'this value identifies the object, so it cannot be `keep`'],
    ),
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
