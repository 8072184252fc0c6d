/** Finds the SQL and data files that migrations name. */

import { posix } from 'node:path';

const commentLine = /^[ \t]*(?:--|#|\/\/|\/?\*).*/gm;
/** A function that undoes the migration, with its indented body. */
const downFunction =
  /^([ \t]*)(?:(?:module\.)?exports\.down|(?:(?:export|public|const|async|function) )*down(?= *[(:=])|def (?:self\.)?_?(?:down|downgrade|backwards?|reverse|revert|rollback|undo|unapply))\b.*(?:\n(?:\1[ \t].*|[ \t]*)$)*/gm;
/** Python's docstrings, which start a module or follow a `def` or `class`. */
const docstring = /(?:^\s*|:[ \t]*\n\s*)("""|''')[\s\S]*?\1/g;
/** With up to two levels of brackets. */
const argument = String.raw`(?:[^,()[\]]|\[[^[\]]*\]|\((?:[^()]|\([^()]*\))*\))*`;
/** Django's SQL for the way back, by name or as the second argument. */
const reverseSql = new RegExp(
  String.raw`(?<=[(,]\s{0,80})reverse_sql *=${argument}|(\bRunSQL\((?!\s*reverse_sql)${argument}),(?!\s*\w+ *=)${argument}`,
  'g',
);
const quotedPath = /(?<=["'`}])[\w./-]+\.(?:sql|[ct]sv|jsonl?|ya?ml|xml)(?=["'`])/gi;
const psqlInclude = /(?<=^\\(?:ir?|include(?:_relative)?) '?)[\w./-]+\.sql\b/gim;

const upCode = (text: string): string =>
  text.replace(commentLine, '').replace(downFunction, '').replace(docstring, '').replace(reverseSql, '$1');

/** Those of `candidates` that the migration at `path` names in `text`. A name that fits several names none. */
export function filesReadBy(path: string, text: string, candidates: readonly string[]): string[] {
  const code = upCode(text);
  const named = code.match(/\.sql$/i.test(path) ? psqlInclude : quotedPath) ?? [];
  const files = named.flatMap((name) => {
    const beside = posix.join(posix.dirname(path), name);
    if (candidates.includes(beside)) return beside;
    const end = `/${name.replace(/^(?:\.{0,2}\/)+/, '')}`;
    const matches = candidates.filter((one) => `/${one}`.endsWith(end));
    return matches.length === 1 ? matches : [];
  });
  return [...new Set([...files, ...fixturesLoadedBy(code, candidates)])];
}

/** Django loads the fixture of that name from every app, and needs no extension. The name may be in a variable. */
function fixturesLoadedBy(code: string, candidates: readonly string[]): string[] {
  if (!/["']loaddata["']/.test(code)) return [];
  const labels = new Set(code.replace(/\bdependencies *= *\[[^\]]*/, '').match(/(?<=["'])[\w./-]+(?=["'])/g));
  return candidates.filter((path) => {
    const [, ...names] = /(?:^|\/)fixtures\/((.+)\.(?:jsonl?|ya?ml|xml))$/.exec(path) ?? [];
    return names.some((name) => labels.has(name));
  });
}

const computesName = /[}*"'`]\.sql\b|%s\.sql\b|\b(?:readdir(?:Sync)?|listdir|iterdir|scandir)\(/;

/** For code that lists a folder or computes a name: the SQL files in the folders that it quotes. */
export function filesMaybeReadBy(text: string, candidates: readonly string[]): string[] {
  const code = upCode(text);
  if (!computesName.test(code)) return [];
  const quoted = code.match(/(?<=["'`}])[\w./-]+(?=["'`$#{*%])/g) ?? [];
  const folders = new Set(quoted.map((path) => posix.basename(path)));
  return candidates.filter((path) => /\.sql$/i.test(path) && folders.has(/([^/]+)\/[^/]+$/.exec(path)?.[1] ?? '/'));
}

/** A migration can read such a file into a variable, and use it only on the way back. */
export const isNamedForUndo = (path: string): boolean =>
  /(?:^|[/._-])(?:down(?:grade)?|backwards?|reverse|revert|rollback|undo)[/._-]/i.test(
    path.split('/').slice(-2).join('/'),
  );
