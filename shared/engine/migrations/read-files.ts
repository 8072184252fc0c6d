/** Finds the SQL and data files that migrations name. A path that a migration computes is not found. */

import { posix } from 'node:path';

const commentLine = /^[ \t]*(?:--|#|\/\/|\/?\*).*/gm;
/** A top-level function that undoes the migration, with its indented body. */
const downFunction =
  /^(?:(?:module\.)?exports\.down|export (?:const|(?:async )?function) down|def downgrade)\b.*(?:\n(?:[ \t].*)?$)*/gm;
const quotedPath = /(?<=["'`}])[\w./-]+\.(?:sql|[ct]sv|jsonl?|ya?ml|xml)(?=["'`])/gi;
const psqlInclude = /(?<=^\\(?:ir?|include(?:_relative)?) '?)[\w./-]+\.sql\b/gim;

/** Those of `candidates` that the migration at `path` names in `text`. A name that fits several names none. */
export function filesReadBy(path: string, text: string, candidates: readonly string[]): string[] {
  const named =
    text
      .replace(commentLine, '')
      .replace(downFunction, '')
      .match(/\.sql$/i.test(path) ? psqlInclude : quotedPath) ?? [];
  return named.flatMap((name) => {
    const beside = posix.join(posix.dirname(path), name);
    if (candidates.includes(beside)) return beside;
    const end = `/${name.replace(/^(?:\.{0,2}\/)+/, '')}`;
    const matches = candidates.filter((one) => `/${one}`.endsWith(end));
    return matches.length === 1 ? matches : [];
  });
}
