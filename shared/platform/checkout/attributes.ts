import { posix } from 'node:path';
import ignore from 'ignore';
import type { TarFile } from '../../iac/checkout/tar-file.ts';

/** Git attributes of one file: true if set, false if unset, or a value. https://git-scm.com/docs/gitattributes */
export type Attributes = Readonly<Record<string, string | boolean | undefined>>;

interface Rule {
  readonly matches: (path: string) => boolean;
  readonly settings: readonly string[];
}

export const isAttributesFile = ({ path }: { readonly path: string }): boolean =>
  posix.basename(path) === '.gitattributes';

/** Parses the `.gitattributes` files without running git. */
export function attributesIn(files: readonly TarFile[]): (path: string) => Attributes {
  const macros = new Map<string, readonly string[]>([['binary', ['-text']]]);
  const rules: Rule[] = [];
  for (const { path, body } of files.filter(isAttributesFile).sort((a, b) => a.path.length - b.path.length)) {
    const folder = path.slice(0, -'.gitattributes'.length);
    const text = new TextDecoder().decode(body);
    for (const [, quoted, bare, rest = ''] of text.matchAll(/^[ \t]*(?:"([^"\n]+)"|([^\s#!]\S*))[ \t]+(.+)$/gm)) {
      const [pattern, settings] = [quoted ?? bare ?? '', rest.trim().split(/\s+/)];
      if (!pattern.startsWith('[attr]')) rules.push({ matches: matcher(folder, pattern), settings });
      else if (folder === '') macros.set(pattern.slice('[attr]'.length), settings);
    }
  }
  return (path) => {
    // Walk the settings backwards, as git does, so that the last one wins.
    const found = new Map<string, Attributes[string]>();
    const pending = rules.flatMap(({ matches, settings }) => (matches(path) ? settings : []));
    for (let setting = pending.pop(); setting !== undefined; setting = pending.pop()) {
      const [, sign, name = '', value] = /^([-!]?)([^=]*)(?:=(.*))?$/.exec(setting) ?? [];
      if (found.has(name)) continue;
      found.set(name, sign === '!' ? undefined : sign === '' && (value ?? true));
      pending.push(...(macros.get(setting) ?? []));
    }
    return Object.fromEntries(found);
  };
}

/** Patterns are those of `.gitignore`, but one that matches a folder does not match the files in it. */
function matcher(folder: string, pattern: string): Rule['matches'] {
  // Fast path for `*.ext` rules. The library caches every path per rule, which uses too much memory in a large repository.
  if (/^\*[\w.-]*$/.test(pattern)) return (path) => path.startsWith(folder) && path.endsWith(pattern.slice(1));
  const rule = ignore({ ignorecase: false, allowRelativePaths: true }).add([pattern, '!*/']);
  return (path) => path.startsWith(folder) && rule.ignores(path.slice(folder.length));
}

const wantsCrlf = ({ eol, text, crlf }: Attributes): boolean => eol === 'crlf' && (text ?? crlf) !== false;

/** Whether a checkout on Linux may differ from the blob. */
export const isConverted = (attributes: Attributes): boolean =>
  wantsCrlf(attributes) || ['ident', 'filter', 'working-tree-encoding'].some((name) => attributes[name]);

/** A blob as git checks it out. Undefined for another encoding, and where the result depends on git's heuristics. */
export function checkedOut(blob: Uint8Array, id: string, attributes: Attributes): Uint8Array | undefined {
  if (!/^utf-?8$/i.test(String(attributes['working-tree-encoding'] || 'utf8'))) return undefined;
  let text = Buffer.from(blob).toString('latin1');
  if (attributes['ident'] === true) {
    if (text.includes('$Id:')) return undefined;
    text = text.replaceAll('$Id$', () => `$Id: ${id} $`);
  }
  const detects = attributes['text'] === 'auto';
  if (wantsCrlf(attributes) && !(detects && /[\0\r]/.test(text))) {
    if (detects && /[^\t\n -~\x80-\xff]/.test(text)) return undefined;
    text = text.replace(/\r?\n/g, '\r\n');
  }
  return Buffer.from(text, 'latin1');
}
