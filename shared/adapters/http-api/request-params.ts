/** Parameter schemas and checks shared by the HTTP ops. */
import { z } from 'zod';
import { isField } from '../../json/pointer.ts';
import { valueTree } from '../../plan/params/value-tree.ts';
import { scalar, value } from '../../plan/value-forms.ts';
import { quoted } from '../../text/quoted.ts';
import { rootField } from './graphql-document.ts';
import { placeholdersIn } from './placeholders.ts';

export type ParamIssue = readonly [at: readonly string[], message: string];

export function addIssues(context: z.RefinementCtx, issues: readonly ParamIssue[]): void {
  for (const [at, message] of issues) context.addIssue({ code: 'custom', path: [...at], message });
}

export const path = z
  .string()
  .regex(/^\/(?!\/)[^\s#]*$/, 'a path must start with a single `/` and contain no whitespace or `#`');
export const field = z.string().refine(isField, 'expected a field name or a JSON Pointer such as `/data/id`');
export const fieldName = z
  .string()
  .min(1)
  .refine(isField, 'expected a field name or a JSON Pointer such as `/data/id`');
export const contentType = z
  .string()
  .regex(/^[a-z]+\/[a-z0-9.+-]+$/i, 'expected a media type, such as `application/merge-patch+json`');
export const apiName = z.string().min(1).describe('Name of an API under `providers.http`.');
const lowercaseName = (what: string) =>
  z
    .string()
    .regex(
      /^[a-z][a-z0-9_]*$/,
      `${what} must start with a letter and contain only lowercase letters, digits and \`_\``,
    );

export const variableName = lowercaseName('a variable name');
export const variables = z
  .record(variableName, value(scalar))
  .describe('Values for `{name}` placeholders in paths, URL-encoded on use. `{id}` is reserved for the object’s ID.');
export const queryValues = z.record(
  z.string().regex(/^[\w.-]+$/, 'a query parameter’s name must contain only letters, digits, `_`, `.` and `-`'),
  value(scalar),
);
export const statuses = z.array(z.int().min(400).max(599));
export const body = z.record(z.string(), valueTree);
export const outputName = lowercaseName('an output name');
export const idempotencyKey = z.union([z.literal(true), z.string().regex(/^[A-Za-z][A-Za-z0-9-]*$/)]);
export const ifMatch = z
  .boolean()
  .describe('Sends the ETag of the last read as `If-Match`, so that a concurrent edit is not overwritten.');

export const graphql = z
  .strictObject({
    query: z
      .string()
      .refine(
        (text) => rootField(text) !== undefined,
        'expected a GraphQL operation, such as `query { viewer { id } }`',
      )
      .refine((text) => !text.includes('${'), 'a GraphQL document cannot be a template: pass the value in `variables`'),
    variables: body.optional(),
    data_path: field.optional(),
    errors_path: fieldName.optional(),
    idempotent: z.boolean().optional(),
  })
  .describe('A GraphQL operation, posted to `base_url`. Replaces the method, path and body.');

const restKeys = [
  'method',
  'path',
  'url',
  'query',
  'body',
  'content_type',
  'send_fields',
  'link_header',
  'omit',
  'masked',
];

/** Checks that a request is either REST or GraphQL. */
export function requestIssues(name: string, request: object | undefined, needsPath: boolean): readonly ParamIssue[] {
  if (request === undefined) return [];
  if ('graphql' in request)
    return restKeys
      .filter((key) => key in request)
      .map((key) => [[name, key], `${quoted(key)} does not apply to a GraphQL request: remove it`]);
  return needsPath && !('path' in request) ? [[[name], 'set `path` or `graphql`']] : [];
}

/** Returns an issue for each placeholder in the path at `at` that has no value in `vars`. */
export function checkPlaceholders(at: string[], text: string | undefined, vars: object, takesId = false): ParamIssue[] {
  return placeholdersIn(text ?? '').flatMap((name): ParamIssue[] => {
    if (Object.hasOwn(vars, name)) return [];
    if (name === 'id') return takesId ? [] : [[at, '`{id}` is not available in this path']];
    return [[at, `${quoted(`{${name}}`)} has no value: add ${quoted(name)} to \`vars\``]];
  });
}
