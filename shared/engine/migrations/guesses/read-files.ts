/** Finds the SQL and data files that a migration may read. No table records them, so a change there only warns. */

import { posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../../iac/checkout/tree.ts';
import { isSql, mayBeApplied } from '../model/migration.ts';
import { quotedPaths, schemaDump, sourceOf, unrelatedFolder, withoutOuterSlashes } from '../model/source-text.ts';
import { fromTools } from '../tools/registry.ts';
import { computingLanguage, startsProgram } from './imports.ts';

/** Matches code that lists a folder. */
export const listsFolder: RegExp =
  /\b(?:(?:read|open)dir(?:Sync)?|listdir|iterdir|scandir|[wW]alk(?:Dir|Sync|_packages)?|iter_modules|ReadDir|(?:\w{0,30}[gG]lob(?!al)\w{0,30}|fg)(?:\.a?sync)?)\(|\bDir(?:\[|\.(?:children|each_child|entries|foreach)\b)|\brequire-(?:dir|all)/;

export const recursion: RegExp = /\b(?:[wW]alk\w*|rglob|recursive|isDirectory|is_?dir)\b|\*\*?\/\*/;
const adjacentNames = /["']([\w./-]+)["'](?=\s*[,/]\s*["']([\w-]+)["'])/g;

/** `a/b` gives `a/b` and `b`. */
const endsOf = (folder: string): string[] =>
  folder === '.' ? [] : folder.split('/').map((_, at, parts) => parts.slice(at).join('/'));

/** The `candidates` in the folders that `code` may list. @param around what its callers and imports quote. */
function filesInNamedFolders(code: string, around: ReadonlySet<string>, candidates: readonly string[]): string[] {
  const [own, prefixes, isRecursive] = [quotedPaths(code), prefixesIn(code, candidates), recursion.test(code)];
  const namesOf = (path: string, isDeep: boolean): string[] =>
    (isDeep ? foldersUp(posix.dirname(path)) : [posix.dirname(path)])
      .flatMap(endsOf)
      .filter((name) => !prefixes.has(name));
  const named = candidates.filter((path) =>
    namesOf(path, isRecursive || isSql(path)).some((name) => own.has(name) || (name.includes('/') && around.has(name))),
  );
  // A single word elsewhere is often a table or an app, so it stands for other data only if nothing else is named.
  const guessed = candidates
    .filter((path) => (isSql(path) || named.length === 0) && !unrelatedFolder.test(path))
    .filter((path) => namesOf(path, isRecursive).some((name) => around.has(name)));
  return [...named, ...guessed];
}

/** Finds the parent folders in joined paths, such as `db` in `join('db', 'views')`. */
function prefixesIn(code: string, paths: readonly string[]): Set<string> {
  const pairs = [...code.matchAll(adjacentNames)].map(
    ([, first = '', second]) => [withoutOuterSlashes(first), second] as const,
  );
  return new Set(
    pairs.filter((pair) => paths.some((path) => `/${path}`.includes(`/${pair.join('/')}/`))).map(([first]) => first),
  );
}

/** The `paths` below a named folder. If `db` and `views` are named, `db` does not stand for its other subfolders. */
function inInnermost(paths: readonly string[], isNamed: (folder: string) => boolean): string[] {
  const byFolder = Map.groupBy(paths, (path) => foldersUp(posix.dirname(path)).find(isNamed));
  const leadsOn = (folder: string): boolean => [...byFolder.keys()].some((other) => other?.startsWith(`${folder}/`));
  return [...byFolder].flatMap(([folder, own]) => {
    if (folder === undefined) return [];
    return leadsOn(folder) ? own.filter((path) => posix.dirname(path) === folder) : own;
  });
}

const commentLine = /^[ \t]*(?:--|#|\/\/|\/?\*).*/gm;
const extension = String.raw`\.(?:(?:p|pg|plpg)?sql|ddl|[ct]sv|(?:geo|nd)?json[l5]?|ya?ml|xml|txt|dat|xlsx|gz|zip|j2|jinja2?|tm?pl|template|hbs|ejs|erb|html)`;
const quotedPath = new RegExp(`(?<=["'\`}])[\\w./ @+-]+${extension}(?=["'\`])`, 'gi');
const psqlInclude = /(?<=^\\(?:ir?|include(?:_relative)?) '?)[\w./-]+\.sql\b/gim;

export const dataFile: RegExp = new RegExp(`(?<!\\bpackage)${extension}$`, 'i');

/**
 * Returns the candidates that the file at `path` may read.
 * @param text that file's content.
 * @param around the paths that its callers and imports quote.
 */
export function filesReadBy(
  path: string,
  text: string,
  candidates: readonly string[],
  around: ReadonlySet<string> = new Set(),
): string[] {
  const code = withEmbedsAsCalls(text).replace(commentLine, '');
  const files = [...new Set(code.match(isSql(path) ? psqlInclude : quotedPath))].flatMap((name) => {
    const beside = posix.join(posix.dirname(path), name);
    if (name.startsWith('.') && candidates.includes(beside)) return beside;
    const end = `/${name.replace(/^(?:\.{0,2}\/)+/, '')}`;
    return candidates.filter((candidate) => `/${candidate}`.endsWith(end));
  });
  const fixtures = fromTools(({ inputs }) => inputs?.fixturesInCode?.(code, candidates));
  return [...new Set([...files, ...fixtures, ...filesComputedBy(path, code, candidates, around)])];
}

/** Go names its embedded files in a comment. */
const withEmbedsAsCalls = (code: string): string =>
  code.replace(/^[ \t]*\/\/go:embed (.*)/gm, (_, names: string) =>
    names.replace(/\S+/g, (name) => `${dataFile.test(name) && !name.includes('*') ? 'read' : 'glob'}("./${name}")`),
  );

const labels = fromTools(({ inputs }) => inputs?.labels);

/** Drops the quoted words that look like folders, but that a tool uses for something else. */
export const withoutLabels = (code: string): string => labels.reduce((text, form) => text.replace(form, ''), code);

const nameEnd = new RegExp(`(?<![\\w.%-])[\\w.%-]*${extension}(?=["'\`$])`, 'g');

/** Those of `candidates` of the kinds that `code` reads without naming them in full. Leaves out schema dumps. */
function ofComputedKinds(path: string, code: string, candidates: readonly string[]): string[] {
  if (dataFile.test(path)) return [];
  // Keep only the fixed suffix: `%s-up.sql` and `%(name)s-up.sql` both give `-up.sql`.
  const ends = [...(code.match(nameEnd) ?? []), ...(listsFolder.test(code) ? ['.sql'] : [])]
    .filter((name) => !candidates.some((candidate) => `/${candidate}`.endsWith(`/${name}`)))
    .map((name) => name.replace(/^.*%\d*\w|^s(?=[._-])/, ''));
  if (ends.length === 0) return [];
  return candidates.filter((candidate) => ends.some((end) => candidate.endsWith(end)) && !schemaDump.test(candidate));
}

const quotedWords = (code: string): Set<string> =>
  new Set([...quotedPaths(code)].flatMap((path) => [...path.split('/'), ...path.split('.')]));

/** Guesses the files behind a computed path: those beside the code or in a folder that it names, or else all SQL files. */
function filesComputedBy(
  path: string,
  code: string,
  candidates: readonly string[],
  around: ReadonlySet<string>,
): string[] {
  const lists = !dataFile.test(path) && listsFolder.test(code);
  const possible = ofComputedKinds(path, code, candidates);
  const listed = lists
    ? filesInNamedFolders(withoutLabels(code), around, [...possible, ...unfilteredData(code, candidates)])
    : [];
  if (possible.length + listed.length === 0) return [];
  const quoted = quotedWords(code);
  const isHinted = (folder: string): boolean =>
    folder !== '.' && (folder === posix.dirname(path) || quoted.has(posix.basename(folder)));
  const segments = new Set([path, ...around].flatMap((name) => name.split('/')));
  const isRelated = (candidate: string): boolean => {
    const [, folder] = unrelatedFolder.exec(candidate) ?? [];
    return folder === undefined || quoted.has(folder) || segments.has(folder);
  };
  const hinted = [...listed, ...inInnermost(possible, isHinted)].filter(isRelated);
  const listsCode = !/sql|\bread(?!dir)/i.test(code) && (computingLanguage(path, code) || startsProgram.test(code));
  return hinted.length > 0 || listsCode ? hinted : possible.filter(isSql).filter(isRelated);
}

const listings = new RegExp(listsFolder, 'g');
const listingFilters = new RegExp(
  String.raw`(?:ends?_?[wW]ith\??\(["']|===? ?["']|\*)${extension}|${extension}\$`,
  'g',
);
const rowsFile = /\.(?:\w+sql|ddl|[ct]sv|\w*json\w?|ya?ml|xml)$/i;

/** If the code lists a folder without filtering by extension, returns the data files, such as CSV and JSON. */
function unfilteredData(code: string, candidates: readonly string[]): string[] {
  const count = (form: RegExp): number => code.match(form)?.length ?? 0;
  return count(listings) > count(listingFilters) ? candidates.filter((candidate) => rowsFile.test(candidate)) : [];
}

/** The files whose extension one of `sources` adds, while any of them quotes the rest of the name. */
export function filesNamedTogether(sources: ReadonlyMap<string, string>, candidates: readonly string[]): string[] {
  const possible = new Set(
    [...sources].flatMap(([path, text]) =>
      ofComputedKinds(path, text.replace(listings, '').replace(listingFilters, ''), candidates),
    ),
  );
  if (possible.size === 0) return [];
  const quoted = quotedWords([...sources.values()].join('\n'));
  return [...possible].filter((path) => quoted.has(posix.basename(path).replace(/(?:[._-]up)?\.\w+$/, '')));
}

export const dataFilesIn = (tree: SourceTree): string[] =>
  [...tree.files.keys()].filter((path) => dataFile.test(path) && mayBeApplied(tree, path));

const pageTemplate = /(?<!\.sql)\.(?:html|hbs|ejs|erb)$|\btemplates\/.*\.txt$/i;

/** The SQL and data that `scripts` may read. @param commands may pass them a folder. */
export function dataReadBy(tree: SourceTree, scripts: readonly string[], commands: string): string[] {
  const data = dataFilesIn(tree).filter((path) => !pageTemplate.test(path));
  const sources = new Map(scripts.map((path) => [path, sourceOf(tree, path)]));
  const around = quotedPaths([...sources.values(), JSON.stringify(commands.match(/[\w./*-]+/g))].join('\n'));
  return [...sources].flatMap(([path, text]) => filesReadBy(path, text, data, around));
}
