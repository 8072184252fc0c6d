import { z } from 'zod';
import { valueAt } from '../../../json/pointer.ts';
import { isKeep, type Params, type PlanValue, type ProviderBlock } from '../../../model/config/plan.ts';
import { invalid, invalidParam } from '../../../plan/params/param.ts';
import { valueTree } from '../../../plan/params/value-tree.ts';
import { secretsIn } from '../../../plan/references.ts';
import { fromForm, scalar, value } from '../../../plan/value-forms.ts';
import { providerFor } from '../api-block.ts';
import { headerName, isAddress } from '../block-values.ts';
import {
  addIssues,
  apiName,
  body,
  checkPlaceholders,
  contentType,
  field,
  graphql,
  idempotencyKey,
  outputName,
  type ParamIssue,
  path,
  queryValues,
  requestIssues,
  statuses,
  variables,
} from '../request-params.ts';

const implicitApi = 'url';

/** An action with `request.url` runs as a request to an implicit API without credentials, so the host policy applies to it unchanged. */
const originOf = (address: unknown): string | undefined =>
  typeof address === 'string' ? /^https:\/\/[^/?#@\\\s]+(?=[/?]|$)/.exec(address)?.[0] : undefined;

const url = z
  .union([z.string(), fromForm])
  .refine((given) => typeof given === 'string' && !given.includes('${lines.'), {
    error:
      'a URL from another line’s output is not supported, because policy checks hosts before the run: write the host, and pass outputs in `vars`',
  })
  .refine(
    (given) => typeof given !== 'string' || given.includes('${lines.') || originOf(given) !== undefined,
    'expected an https URL without a user',
  )
  .describe(
    'An https URL to call without `api` or credentials. Its host must be in `http_hosts` or `private_hosts`, and cannot come from an output.',
  );

export const pathOfUrl = (address: string): string => address.slice(originOf(address)?.length).replace(/^(?!\/)/, '/');

export const withImplicitApi = (given: Params): Params =>
  valueAt(given, '/request/url') === undefined ? given : { ...given, api: implicitApi };

export function actionProvider(
  blocks: ProviderBlock,
  given: Params,
  variableOf: (name: string) => string | undefined,
): ProviderBlock {
  const address = valueAt(given, '/request/url');
  if (address === undefined) return providerFor(blocks, given, variableOf);
  const base_url = originOf(address);
  if (base_url === undefined || !isAddress(base_url))
    throw invalid('`request.url` must be an https URL with a valid host.');
  return { [implicitApi]: { base_url } };
}

const requestHeader = headerName.refine(
  (name) => !/^(accept|authorization|idempotency-key)$/i.test(name),
  'this header is set by Lockkeeper: remove it',
);

const undo = z.strictObject({
  method: z.enum(['POST', 'PUT', 'PATCH', 'DELETE', 'GET']).optional().describe('HTTP method. Default: `POST`.'),
  path: path.optional(),
  url: url.optional(),
  query: queryValues
    .optional()
    .describe('Query parameters. They can be secrets, except in `undo`, and do not identify the action.'),
  graphql: graphql.optional(),
  body: body.optional().describe('Request body.'),
  headers: z.record(requestHeader, value(scalar)).optional().describe('Extra headers for this request.'),
  content_type: contentType.optional(),
});

const request = undo.extend({
  idempotency_key: idempotencyKey
    .optional()
    .describe(
      'Sends an idempotency key so that the API can ignore duplicates. Use `true` for the `Idempotency-Key` header, or give a header name.',
    ),
});

/** The keys of `request` that may be written on the line instead. */
const shorthand = request.pick({ method: true, path: true, body: true, content_type: true, idempotency_key: true });

const line = z.strictObject({
  api: apiName.optional(),
  request: request
    .optional()
    .describe('The request. A simple one can be written on the line instead, with `method`, `path` and `body`.'),
  ...shorthand.shape,
  vars: variables.optional(),
  trigger: valueTree
    .optional()
    .describe(
      'The request is sent again when these values change. Default: the method, path, body and any query values that are not secret.',
    ),
  ok_status: statuses
    .optional()
    .describe('Error status codes to treat as success. They skip `expect` and give no outputs.'),
  done_status: statuses.optional().describe('Same as `ok_status`.'),
  expect: z
    .record(field, valueTree)
    .optional()
    .describe('Values that the response must have. Otherwise the action fails, and the next apply sends it again.'),
  expect_one_of: z
    .record(field, z.array(scalar).min(1))
    .optional()
    .describe('Like `expect`, with a list of accepted values for each field.'),
  outputs: z
    .record(outputName, field)
    .optional()
    .describe('Response fields for other lines and for placeholders in `undo`. Stored unencrypted.'),
  undo: undo
    .optional()
    .describe('Request to send on destroy if the action has run. Stored until then, so it cannot contain secrets.'),
});

type Line = z.infer<typeof line>;

export const params = line.superRefine((given, context) =>
  addIssues(context, [...formIssues(given), ...targetIssues(given), ...placeholderIssues(given)]),
);

function formIssues(given: Line): readonly ParamIssue[] {
  const found = (['request', 'undo'] as const).flatMap((name) =>
    requestIssues(name, given[name], given[name]?.url === undefined),
  );
  const misplaced = given.request ? Object.keys(shorthand.shape).filter((key) => key in given) : [];
  for (const key of misplaced) found.push([[key], 'move this key into `request`']);
  if (!given.request && given.path === undefined) found.push([[], 'set `request` or `path`']);
  for (const [at, one] of [
    [[], given],
    [['request'], given.request],
    [['undo'], given.undo],
  ] as const)
    if (one?.method === 'GET' && one.body) found.push([[...at, 'body'], 'a GET request cannot have a body']);
  return found;
}

function targetIssues({ api, request: sent, undo: undone }: Line): readonly ParamIssue[] {
  if (sent?.url === undefined) {
    if (api === undefined) return [[[], 'set `api` to the name of an API under `providers.http`']];
    return undone?.url === undefined ? [] : [[['undo', 'url'], 'a line with `api` cannot use `url`: set `path`']];
  }
  if (api !== undefined || sent.path || undone?.path)
    return [[['request', 'url'], 'a `url` is called without an API’s credential: remove `api` and `path`']];
  return undone && originOf(undone.url) !== originOf(sent.url)
    ? [[['undo'], 'set a `url` with the same scheme and host as `request.url`']]
    : [];
}

function placeholderIssues({ vars = {}, outputs = {}, ...given }: Line): readonly ParamIssue[] {
  const check = (at: readonly string[], one: { path?: unknown; url?: unknown } | undefined, declared: object) =>
    checkPlaceholders([...at, one?.url ? 'url' : 'path'], String(one?.path ?? one?.url ?? ''), declared);
  return [
    ...check([], given, vars),
    ...check(['request'], given.request, vars),
    ...check(['undo'], given.undo, { ...vars, ...outputs }),
    ...Object.keys(outputs).flatMap((name): ParamIssue[] =>
      Object.hasOwn(vars, name) ? [[['outputs', name], 'this name is also in `vars`: rename one']] : [],
    ),
  ];
}

/** @throws LockkeeperError PARAM_INVALID if any value is `keep`, or `undo` contains a secret. */
export function validateActionParams(given: Params): Params {
  const undoRequest = given['undo'];
  if (undoRequest !== undefined && secretsIn({ undo: undoRequest }).length > 0)
    throw invalid('`undo` cannot contain a secret, because the request is stored until it is sent.');
  const kept = Object.entries(given).find(([, value]) => hasKeep(value));
  if (kept) throw invalidParam(kept[0], `cannot use \`keep\`, because an action has no live value to keep.`);
  return given;
}

const hasKeep = (value: PlanValue): boolean =>
  isKeep(value) || (typeof value === 'object' && value !== null && Object.values(value).some(hasKeep));
