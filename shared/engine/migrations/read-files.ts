/** Finds the SQL and data files that migrations name. */

import { posix } from 'node:path';

const commentLine = /^[ \t]*(?:--|#|\/\/|\/?\*).*/gm;

/** Functions with their indented bodies. Both arguments are patterns of names. */
const functionsNamed = (inScript: string, afterDef: string): RegExp =>
  new RegExp(
    String.raw`^([ \t]*)(?:(?:(?:module\.)?exports\.|(?:export|public|const|async|function) )*${inScript}(?= *[(:=])|def (?:self\.)?(?:${afterDef})\b).*(?:\n(?:\1[ \t].*|[ \t]*)$)*`,
    'gm',
  );

const downFunction = functionsNamed('down', 'down|downgrade');
/** Python's docstrings, which start a module or follow a `def` or `class`. */
const docstring = /(?:^\s*|:[ \t]*\n\s*)("""|''')[\s\S]*?\1/g;
/** With up to two levels of brackets. The bounds keep megabytes of inline SQL from overflowing the stack. */
const argument = String.raw`(?:[^,()[\]]|\[[^[\]]*\]|\((?:[^()]|\([^()]*\)){0,1000}\)){0,1000}`;
/** Django's SQL for the way back, by name or as the second argument. */
const reverseSql = new RegExp(
  String.raw`(?<=[(,]\s{0,80})reverse_sql *=${argument}|(\bRunSQL\((?!\s*reverse_sql)${argument}),(?!\s*\w+ *=)${argument}`,
  'g',
);
const quotedPath = /(?<=["'`}])[\w./-]+\.(?:sql|[ct]sv|jsonl?|ya?ml|xml)(?=["'`])/gi;
const psqlInclude = /(?<=^\\(?:ir?|include(?:_relative)?) '?)[\w./-]+\.sql\b/gim;

const withoutDown = (text: string): string =>
  text.replace(commentLine, '').replace(downFunction, '').replace(docstring, '').replace(reverseSql, '$1');

/** Those of `candidates` that the migration at `path` names in `text`. A name that fits several names none. */
export function filesReadBy(path: string, text: string, candidates: readonly string[]): string[] {
  const code = withoutDown(text);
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
  const code = withoutDown(text);
  if (!computesName.test(code)) return [];
  const quoted = code.match(/(?<=["'`}])[\w./-]+(?=["'`$#{*%])/g) ?? [];
  const folders = new Set(quoted.map((path) => posix.basename(path)));
  return candidates.filter((path) => /\.sql$/i.test(path) && folders.has(/([^/]+)\/[^/]+$/.exec(path)?.[1] ?? '/'));
}

const forwardSql = new RegExp(String.raw`\bRunSQL\((?:\s*,)?${argument}`, 'g');
const branches = /\b(?:if|unless|switch|case|catch|except|rescue)\b(?! (?:not )?exists)| \? |&&|\|\|/;

/** Those that it reads whenever it runs. A name in a constant or a helper may serve only the way down. */
export function filesRunBy(path: string, text: string, candidates: readonly string[]): string[] {
  if (/\.sql$/i.test(path)) return /^\\if\b/m.test(text) ? [] : filesReadBy(path, text, candidates);
  const code = withoutDown(text).replace(/\s(?:#|\/\/|\/\*) .*|\bdown *[(:=].*/g, '');
  const forwards = [...code.matchAll(/\bRunPython\(\s*(?:code *= *)?(\w+)/g)].map(([, name]) => name);
  const bodies = code.match(functionsNamed('up', ['up', 'upgrade', ...forwards].join('|'))) ?? [];
  const calls = (!branches.test(code) && code.match(forwardSql)) || [];
  return filesReadBy(path, [...bodies.filter((body) => !branches.test(body)), ...calls].join('\n'), candidates);
}
