/** Finds the SQL and data files that migrations name. A path that a migration computes is not found. */

import { posix } from 'node:path';

const commentLine = /^[ \t]*(?:--|#|\/\/|\/?\*).*/gm;
/** A top-level function that undoes the migration, with its indented body. */
const downFunction =
  /^(?:(?:module\.)?exports\.down|export (?:const|(?:async )?function) down|def downgrade)\b.*(?:\n(?:[ \t].*)?$)*/gm;
/** Python's docstrings, which start a module or follow a `def` or `class`. */
const docstring = /(?:^\s*|:[ \t]*\n\s*)("""|''')[\s\S]*?\1/g;
/** Django's argument for the way back, with up to two levels of brackets. */
const reverseSql = /\breverse_sql *=(?:[^,()\n]|\((?:[^()]|\([^()]*\))*\))*/g;
const quotedPath = /(?<=["'`}])[\w./-]+\.(?:sql|[ct]sv|jsonl?|ya?ml|xml)(?=["'`])/gi;
const psqlInclude = /(?<=^\\(?:ir?|include(?:_relative)?) '?)[\w./-]+\.sql\b/gim;

/** Those of `candidates` that the migration at `path` names in `text`. A name that fits several names none. */
export function filesReadBy(path: string, text: string, candidates: readonly string[]): string[] {
  const code = text.replace(commentLine, '').replace(downFunction, '').replace(docstring, '').replace(reverseSql, '');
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
