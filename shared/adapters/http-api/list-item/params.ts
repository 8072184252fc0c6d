import { z } from 'zod';
import { isPlainMap } from '../../../json/json-value.ts';
import { valueAt } from '../../../json/pointer.ts';
import { isKeep } from '../../../model/config/plan.ts';
import { valueTree } from '../../../plan/params/value-tree.ts';
import { scalar, value } from '../../../plan/value-forms.ts';
import { quoted } from '../../../text/quoted.ts';
import {
  addIssues,
  apiName,
  checkPlaceholders,
  contentType,
  field,
  ifMatch,
  type ParamIssue,
  path,
  variables,
} from '../request-params.ts';
import { setIssues, sets } from '../sets.ts';
import { unmanagedSettings } from '../unmanaged/settings.ts';

const parent = z.strictObject({
  path: path.describe('Path for updating the parent object.'),
  read_path: path.optional().describe('Path for reading the parent object. Default: `path`.'),
  method: z.enum(['PATCH', 'PUT', 'POST']).optional().describe('HTTP method. Default: `PATCH`.'),
  send: z
    .union([z.enum(['field', 'parent']), z.array(field.min(1)).min(1)])
    .optional()
    .describe(
      'What every update sends, besides unmanaged fields that it could erase: `field` (the collection), `parent` (the whole object), or a list of fields to send with the collection. Default: `field`.',
    ),
  item_path: field.optional().describe('Location of the parent object in the response. Default: the whole response.'),
  content_type: contentType.optional(),
  ...unmanagedSettings.shape,
});

export const params = z
  .strictObject({
    api: apiName,
    vars: variables.optional(),
    parent,
    if_match: ifMatch.optional(),
    list_path: field
      .min(1)
      .optional()
      .describe('Location of the collection in the parent. With `shape: map`, defaults to the parent itself.'),
    shape: z.enum(['array', 'delimited', 'map']).optional().describe('Collection type. Default: `array`.'),
    separator: z.string().min(1).optional().describe('Item separator for `shape: delimited`. Default: `,`.'),
    item: z
      .union([value(scalar), z.record(z.string().min(1), valueTree)])
      .describe('The item’s value, its fields (in a list of objects), or its key (in a map).'),
    item_format: z
      .enum(['host'])
      .optional()
      .describe('With `host`, `item` is a host name or a URL without a path, and its host name is used.'),
    key_field: z.string().min(1).optional().describe('Field that identifies the item in a list of objects.'),
    value: valueTree.optional().describe('Entry value for `shape: map`.'),
    sets: sets.optional(),
    destroy: z
      .enum(['delete', 'keep'])
      .optional()
      .describe('Use `keep` to leave the item in place on destroy. Default: `delete`.'),
  })
  .superRefine((line, context) => addIssues(context, findIssues(line)));

type Line = z.infer<typeof params>;

function findIssues(line: Line): readonly ParamIssue[] {
  const { shape = 'array', parent: object, vars = {}, separator, list_path } = line;
  const paths = (['path', 'read_path'] as const).flatMap((key) =>
    checkPlaceholders(['parent', key], object[key], vars),
  );
  const fields = shape === 'map' ? ['value'] : Object.keys(isFields(line.item) ? line.item : {});
  const found: ParamIssue[] = [...paths, ...itemIssues(line, shape), ...setIssues(line, fields)];
  if (list_path === undefined && shape !== 'map') found.push([['list_path'], 'required unless `shape` is `map`']);
  if (separator !== undefined && shape !== 'delimited')
    found.push([['separator'], `\`separator\` does not apply to \`shape: ${shape}\`: remove it`]);
  if (list_path === undefined && Array.isArray(object.send))
    found.push([['parent', 'send'], 'must be `parent` or `field` when `list_path` is omitted']);
  return found;
}

function itemIssues(line: Line, shape: NonNullable<Line['shape']>): readonly ParamIssue[] {
  const { item, key_field: key, value: held, separator = ',' } = line;
  const found: ParamIssue[] = [];
  if (isKeep(item)) return [[['item'], 'this value identifies the item, so it cannot be `keep`']];
  const fields = isFields(item);
  if (fields && shape !== 'array') found.push([['item'], `must be a single value with \`shape: ${shape}\``]);
  if (fields && line.item_format)
    found.push([['item_format'], 'applies only when `item` is a single value: remove it']);
  if (fields && key === undefined) found.push([['key_field'], 'required when `item` has fields']);
  if (fields && key !== undefined && !isSingleValue(valueAt(item, key)))
    found.push([['item', key], `${quoted(key)} identifies the item, so it must be a single value other than \`keep\``]);
  if (!fields && key !== undefined)
    found.push([['key_field'], '`key_field` applies only when `item` has fields: remove it']);
  if (shape === 'map' && held === undefined) found.push([['value'], 'required with `shape: map`']);
  if (shape !== 'map' && held !== undefined)
    found.push([['value'], `\`value\` does not apply to \`shape: ${shape}\`: remove it`]);
  if (isKeep(held)) found.push([['value'], '`keep` would leave nothing to manage: set a value or remove the line']);
  const isMalformed = typeof item === 'string' && (item.includes(separator) || item !== item.trim() || item === '');
  if (shape === 'delimited' && (typeof item === 'boolean' || isMalformed))
    found.push([
      ['item'],
      `a delimited item must be non-empty text without ${quoted(separator)} or surrounding whitespace`,
    ]);
  return found;
}

/** True for a map other than a `from`, `secret` or `keep` value. */
const isFields = (item: unknown): item is Record<string, unknown> =>
  isPlainMap(item) && typeof item['from'] !== 'string' && typeof item['secret'] !== 'string' && item['keep'] !== true;
const isSingleValue = (held: unknown): boolean =>
  held !== undefined && !Array.isArray(held) && !isFields(held) && !isKeep(held);
