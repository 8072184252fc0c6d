import { join, resolve } from 'node:path';
import { z } from 'zod';
import { parseEmbeddedJson } from '../../../drift/format/sensitive-key.ts';
import type { AttributeUses } from '../../../drift/readers/refresh/refreshed.ts';
import { blockOf } from '../../../drift/readers/terraform-graph.ts';
import { orUndefined } from '../../../errors/or-undefined.ts';
import { parseHcl } from '../../hcl/parse.ts';
import { type Body, blocksOf, mergeBodies } from '../../hcl/syntax.ts';
import { attributeUse } from './attribute-use.ts';
import { optionalText, readModuleFiles } from './module-files.ts';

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
