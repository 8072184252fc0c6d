import { readdirSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { z } from 'zod';
import { parseEmbeddedJson } from '../../../drift/format/masking.ts';
import type { AttributeUse, AttributeUses } from '../../../drift/readers/refresh/refreshed.ts';
import { blockOf } from '../../../drift/readers/terraform-graph.ts';
import { LockkeeperError, orUndefined } from '../../../errors/error.ts';
import { formatSize, maxBytes, readFileUpTo } from '../../../input/limits.ts';
import { parseHcl } from '../../hcl/parse.ts';
import {
  type Block,
  type Body,
  blocksOf,
  constantOf,
  type Expression,
  mergeBodies,
  namesOf,
} from '../../hcl/syntax.ts';
import { type Declarations, declarationsIn, isConfigurationFile } from './declarations.ts';

/**
 * The text of a regular file; empty if there is none. The tool reads the same file and refuses a wrong encoding itself.
 * @throws LockkeeperError SOURCE_UNUSABLE above the size limit.
 */
export function optionalText(file: string): string {
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) return '';
  const bytes = readFileUpTo(file, maxBytes.stackFile);
  if (bytes.length <= maxBytes.stackFile) return new TextDecoder().decode(bytes);
  throw new LockkeeperError({
    code: 'SOURCE_UNUSABLE',
    message: `${basename(file)} is larger than ${formatSize(maxBytes.stackFile)}.`,
    hint: 'Split the file.',
  });
}

/** Does not follow links, which can form a loop. */
export const filesBelow = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(join(folder, entry.name)) : entry.isFile() ? [join(folder, entry.name)] : [],
  );

/** Reads the root module in `folder`. */
export const readDeclarations = (folder: string, tool: string): Declarations =>
  declarationsIn(readModuleFiles(folder, tool));

/** A module's texts by file name. Only OpenTofu reads `.tofu` files, and each hides the `.tf` file of the same name. */
export function readModuleFiles(folder: string, tool: string): Record<string, string> {
  const names = readdirSync(folder).filter(isConfigurationFile);
  const isRead = (name: string): boolean =>
    /\.tofu(?:\.json)?$/.test(name)
      ? tool === 'tofu'
      : tool !== 'tofu' || !names.includes(name.replace(/\.tf(\.json)?$/, '.tofu$1'));
  return Object.fromEntries(names.filter(isRead).map((name) => [name, optionalText(join(folder, name))]));
}

const manifest = z.object({ Modules: z.array(z.object({ Key: z.string().optional(), Dir: z.string() })) });

/** Each module's folder by its calls, such as `app.network`. The root's key is empty. */
export function moduleFolders(root: string, data: string): Map<string, string> {
  const listed = manifest.safeParse(parseEmbeddedJson(optionalText(join(data, 'modules', 'modules.json')))).data;
  return new Map([
    ['', root],
    ...(listed?.Modules ?? []).map(({ Key, Dir }) => [Key ?? Dir, resolve(root, Dir)] as const),
  ]);
}

/** Parses a module when it is first asked about. The answer for one that cannot be read is `unknown`. */
export function readAttributeUses(root: string, data: string, tool: string): AttributeUses {
  const folders = orUndefined(() => moduleFolders(root, data));
  const bodies = new Map<string, Body>();
  function bodyOf(folder: string): Body {
    const files = orUndefined(() => readModuleFiles(folder, tool)) ?? {};
    const body = mergeBodies(Object.entries(files).map(([name, text]) => parseHcl(name, text)));
    bodies.set(folder, body);
    return body;
  }
  return (address, attribute) => {
    const calls = blockOf(address)?.split('/') ?? [];
    const labels = calls.pop()?.split('.');
    const folder = folders?.get(calls.map((call) => call.slice('module.'.length)).join('.'));
    if (labels === undefined || folder === undefined) return 'unknown';
    return attributeUse(blocksOf(bodies.get(folder) ?? bodyOf(folder), 'resource', ...labels), attribute);
  };
}

/** @param blocks a resource's block and its overrides. In JSON syntax, a provider's nested blocks are attributes. */
function attributeUse(blocks: readonly Block[], name: string): AttributeUse {
  if (blocks.length === 0) return 'unknown';
  const body = mergeBodies(blocks);
  const ignored = blocksOf(body, 'lifecycle').flatMap(({ attributes }) => ignoredBy(attributes.get('ignore_changes')));
  if (ignored.includes(name) || ignored.includes('all')) return 'ignores';
  const value = body.attributes.get(name);
  const isSet =
    (value !== undefined && !(value.kind === 'literal' && value.text === 'null')) ||
    blocksOf(body, name).length + blocksOf(body, 'dynamic', name).length > 0;
  return isSet ? 'sets' : 'omits';
}

/** The attribute that each entry starts with. The JSON syntax and Terraform 0.11 quote the entries. */
const ignoredBy = (value: Expression | undefined): (string | undefined)[] =>
  (value?.kind === 'list' ? value.items : [value]).map(
    (entry) => namesOf(entry)[0] ?? constantOf(entry)?.split(/\W/, 1)[0],
  );
