/** Finds the SQL and data files that a migration may read. No table records them, so a change there only warns. */

import { posix } from 'node:path';
import { foldersUp } from '../../iac/checkout/tree.ts';

const commentLine = /^[ \t]*(?:--|#|\/\/|\/?\*).*/gm;
const quotedPath = /(?<=["'`}])[\w./ @+-]+\.(?:(?:p|pg)?sql|ddl|[ct]sv|jsonl?|ya?ml|xml)(?=["'`])/gi;
const psqlInclude = /(?<=^\\(?:ir?|include(?:_relative)?) '?)[\w./-]+\.sql\b/gim;

export const dataFile = /(?<!\bpackage)\.(?:(?:p|pg)?sql|ddl|[ct]sv|jsonl?|ya?ml|xml)$/i;

/** Those of `candidates` that fit a name in `text`, the content of `path`. */
export function filesReadBy(path: string, text: string, candidates: readonly string[]): string[] {
  const [code, isSql] = [text.replace(commentLine, ''), /\.sql$/i.test(path)];
  const files = [...new Set(code.match(isSql ? psqlInclude : quotedPath))].flatMap((name) => {
    const beside = posix.join(posix.dirname(path), name);
    if (name.startsWith('.') && candidates.includes(beside)) return beside;
    const end = `/${name.replace(/^(?:\.{0,2}\/)+/, '')}`;
    return candidates.filter((one) => `/${one}`.endsWith(end));
  });
  return [
    ...new Set([...files, ...fixturesLoadedBy(code, candidates), ...(isSql ? [] : sqlListedBy(code, candidates))]),
  ];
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

/** For code that lists a folder or computes a name: the SQL in the folders that it quotes, except for schema dumps. */
function sqlListedBy(code: string, candidates: readonly string[]): string[] {
  if (!computesName.test(code)) return [];
  const quoted = new Set(code.match(/(?<=["'`}])[\w./-]+(?=["'`$#{*%])/g)?.flatMap((path) => path.split('/')));
  const byFolder = Map.groupBy(
    candidates.filter((path) => /(?<!\bschema|\bstructure)\.sql$/i.test(path)),
    (path) => foldersUp(posix.dirname(path)).find((one) => one !== '.' && quoted.has(posix.basename(one))),
  );
  // In `db/views`, `db` does not stand for its other subfolders.
  const leadsOn = (folder: string): boolean => [...byFolder.keys()].some((one) => one?.startsWith(`${folder}/`));
  return [...byFolder].flatMap(([folder, paths]) => {
    if (folder === undefined) return [];
    return leadsOn(folder) ? paths.filter((path) => posix.dirname(path) === folder) : paths;
  });
}
