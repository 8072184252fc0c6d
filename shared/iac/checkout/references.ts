/**
 * Finds the paths that configuration, programs and scripts mention, without evaluating them. A computed part becomes a wildcard, so the result
 * errs towards too many paths. It decides whether a gap blocks a stack, and which files `when_changed` watches.
 */

export interface Reference {
  /** Relative, with `*` and `**`. */
  readonly pattern: string;
  /**
   * `module`: a module source. `files`: a `fileset`, which takes no folder. `word`: probably not a path, such as a name or a tag. `guess`: has a
   * computed start and ends like a path, but could be a URL.
   */
  readonly kind: 'path' | 'module' | 'files' | 'word' | 'guess';
}

const ownFolder = String.raw`(?:\bpath\.(?:module|root|cwd)\b|\b__dirname\b|\bpulumi\.cwd\b|\bget_(?:\w*terragrunt_dir|repo_root|path_to_repo_root)\(\)|dirname\(find_in_parent_folders\([^()]*\)\))`;
const aboutFiles = /(?<![a-z])(?:(?:template)?file|dir|path|folder|source|src|context|chart|command|program)/i;

export function withoutComments(text: string): string {
  return text
    .replace(/^[ \t]*\/\*[\s\S]*?\*\//gm, '')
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
    .replace(/\bjoin\(\s*"\/"\s*,\s*\[([^[\]()]*)\]\s*,?\s*\)/g, (_, items: string) => joined(items))
    .replace(/\bformat\(\s*"([^"\n%]*)%s([^"\n]*)",\s*"([^"\n]*)"/g, 'format("$1$3$2"');
}

function joined(items: string): string {
  const steps = items.match(/"[^"\n]*"|[^\s,][^,\n]*/g) ?? [];
  return `"${steps.map((step) => (step.startsWith('"') ? step.slice(1, -1) : `\${${step}}`)).join('/')}"`;
}

const blockStart =
  /^[ \t]*(locals|module|resource|data|variable|output|provider|terraform|inputs\s*=)(?:\s+"[^"\n]*")*\s*\{/gm;
const isInLocals = (before: string): boolean => [...before.matchAll(blockStart)].at(-1)?.[1] === 'locals';

/** A local that only starts other paths, as `repo = "../.."` does, is not a use of its whole folder. */
function withLocalsInlined(original: string): string {
  let text = original;
  for (const { 0: definition, 1: name, 2: value = '', index } of original.matchAll(
    /(?<![\w-])([\w-]+)\s*=\s*"(\.[^"\n$]{0,1024})"(?=[ \t]*[\r\n}])/g,
  )) {
    const inlined = text.replaceAll(`\${local.${name}}`, value).replaceAll(`dirname(local.${name})`, `"${value}/.."`);
    if (inlined === text || inlined.length > original.length + maxGrowth || !isInLocals(original.slice(0, index)))
      continue;
    text = new RegExp(String.raw`\blocal\.${name}\b`).test(inlined) ? inlined : inlined.replace(definition, '');
  }
  return text;
}

/** Locals that repeat each other grow exponentially when inlined. */
const maxGrowth = 256 * 1024;

/** Each pass resolves one level of nested calls and locals. */
function folded(text: string, passes = 8): string {
  const next = withLocalsInlined(simplified(text));
  return next === text || passes === 1 ? next : folded(next, passes - 1);
}

/** @param text without comments; of a Terraform module, all of its files together. */
export function referencesIn(text: string): Reference[] {
  const found: Reference[] = [];
  const take = (kind: Reference['kind'], path: string): string => {
    found.push({ kind, pattern: patternOf(path) });
    return '';
  };
  const lines = folded(text)
    .replace(/\bfileset\(\s*"([^"\n]*)"\s*,\s*"([^"\n]*)"\s*,?\s*\)/g, (_, folder, glob) =>
      take('files', `${folder}/${glob}`),
    )
    .replace(/\b(?:source|config_path)"?\s*[=:]\s*"(\.[^"\n]*)"/g, (_, source) => take('module', source))
    .split('\n');
  for (const line of lines) {
    // What is inside an interpolation is read as a line of its own.
    for (const [, inner = ''] of line.matchAll(interpolation)) lines.push(inner);
    const flat = line.replace(interpolation, '**');
    const strings = [...flat.matchAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'|`([^`]*)`/g)].map(([, ...kinds]) =>
      kinds.join(''),
    );
    const isAboutFiles = aboutFiles.test(flat);
    for (const token of new Set([
      ...strings,
      ...flat
        .split(/[\s"'`=,;:()<>|&[\]\\]+/)
        .filter((word) => !strings.some((one) => word.endsWith('/') && one.startsWith(word))),
    ])) {
      const kind = kindOf(token, isAboutFiles && strings.some((one) => one.includes(token)));
      if (kind !== undefined) take(kind, token);
    }
  }
  return found;
}

const interpolation = /\$\{((?:[^{}]|\{[^{}]*\})*)\}/g;

/** The expressions of a template or heredoc that read files. They are evaluated even on lines that look like comments. */
export const fileExpressionsIn = (template: string): string[] =>
  (template.match(/(?<=[$%]\{)(?:[^{}]|\{[^{}]{0,4096}\}){0,4096}/g) ?? []).filter((expression) =>
    /\b(?:template)?file\w*\(/.test(expression),
  );

function kindOf(token: string, isAboutFiles: boolean): Reference['kind'] | undefined {
  if (/^(?:\.\/|\.\.(?:\/|$))/.test(token)) return 'path';
  const pattern = patternOf(token);
  if (token.startsWith('/') || token.length > 4096 || !/[\p{L}\d]|^\.$/u.test(pattern)) return undefined;
  if (isAboutFiles) return 'path';
  if (pattern.startsWith('*')) return /\/\.\.\/|\/.*\.\w+$/.test(pattern) ? 'guess' : undefined;
  return /\/|\.\w/.test(token) ? 'path' : 'word';
}

const patternOf = (path: string): string =>
  path
    .replace(interpolation, '**')
    .replace(/\{[^{}]*\}|\$\w+|%[sdv]/g, '**')
    .replace(/\[[^\]]*\]|\?/g, '*');
