/**
 * Finds the paths that programs, scripts and data files mention, whatever their language. A computed part becomes a wildcard, so the result errs
 * towards too many paths. HCL gets here only inside a string, or as a last resort if it cannot be parsed.
 */
import { interpolation } from '../checkout/globs.ts';
import { aboutFiles, mentionOf, moduleReferences, type Reference, wordsOf } from './mentions.ts';

const ownFolder = String.raw`(?:\bpath\.(?:module|root|cwd)\b|\b__dirname\b|\bpulumi\.cwd\b|\bget_(?:\w*terragrunt_dir|repo_root|path_to_repo_root)\(\)|dirname\(find_in_parent_folders\([^()]*\)\))`;

export function withoutComments(text: string): string {
  return text
    .replace(/^[ \t]*\/\*[\s\S]*?(?:(\*\/)|(?![\s\S]))/gm, (rest, close) => (close ? '' : rest))
    .replace(/("(?:[^"\\\n]|\\.)*")|(?<!\S)(?:#|\/\/).*/g, '$1')
    .replace(/^[ \t]*(?:description|error_message)\s*=\s*"[^$\n]*"\s*$/gm, '');
}

/** Rewrites the usual ways to build a path as one string. */
function simplified(text: string): string {
  return text
    .replace(new RegExp(ownFolder, 'g'), '"./"')
    .replace(/"\$\(dirname [^()]*\)"|\$\(dirname [^()]*\)/g, '.')
    .replace(/\$\{\s*"\.\/"\s*\}/g, './')
    .replace(/\babspath\(\s*("[^"\n]*")\s*\)/g, '$1')
    .replace(/\bdirname\(\s*"([^"\n]*)"\s*\)/g, '"$1/.."')
    .replace(/\bbasename\(\s*"[^"\n]*"\s*\)|\b(?:split|join)\(\s*"\."/g, '')
    .replace(/\$\{\s*"([^"\n]*)"\s*\}/g, '$1')
    .replace(/\b(?:join|resolve)\((?:["'][^"'\n]*["'],\s*)+["']/gi, (call) =>
      call.replace(/["'],\s*["']/g, '/').replaceAll('"', call.slice(-1)),
    )
    .replace(/\bformat\(\s*"([^"\n%]*)%s([^"\n]*)",\s*"([^"\n]*)"/g, 'format("$1$3$2"');
}

/** Each pass resolves one level of nested calls. */
function folded(text: string, passes = 8): string {
  const next = simplified(text);
  return next === text || passes === 1 ? next : folded(next, passes - 1);
}

/** @param text without comments. */
export function referencesInText(text: string): Reference[] {
  const found: Reference[] = [];
  const lines = folded(text)
    .replace(/\b(?:source|config_path)"?\s*[=:]\s*"(\.[^"\n]*)"/g, (_, source) => {
      found.push(...moduleReferences(source));
      return '';
    })
    .split('\n');
  for (const line of lines) {
    // What is inside an interpolation is read as a line of its own.
    for (const [, inner = ''] of line.matchAll(interpolation)) lines.push(inner);
    const flat = line.replace(interpolation, '**');
    const strings = [...flat.matchAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'|`([^`]*)`/g)].map(([, ...kinds]) =>
      kinds.join(''),
    );
    const isAboutFiles = aboutFiles.test(flat);
    const starts = new Set(strings.map((text) => wordsOf(text)[0]));
    const words = wordsOf(flat).filter((word) => !(word.endsWith('/') && starts.has(word)));
    const quoted = new Set(isAboutFiles ? [...strings, ...strings.flatMap(wordsOf)] : []);
    for (const token of new Set([...strings, ...words])) found.push(...mentionOf(token, quoted.has(token)));
  }
  return found;
}
