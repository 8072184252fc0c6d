/** The functions of Terraform and Terragrunt with which paths are built. The result of any other counts as computed. */
import { constantOf, type Expression } from '../hcl/syntax.ts';

/** The texts that an expression can have, with `**` for each computed part. */
export type Texts = readonly string[];

export const computed: Texts = ['**'];

/** Stands for `path.module` and the like. The search tries the module's folder, the root's, and those above a Terragrunt unit. */
export const ownFolder: Texts = ['./'];

export interface Evaluator {
  /** Also reports the paths inside the expression, so call it for every argument that is not constant. */
  textsOf(node: Expression | undefined): Texts;
  concat(parts: readonly Texts[]): Texts;
  /** Counts texts as paths by themselves, for those that do not become part of the result. */
  report(texts: Texts): void;
  reportFiles(globs: Texts): void;
}

/** Returns undefined, before it evaluates anything, if it cannot tell the result. */
type PathFunction = (args: readonly Expression[], evaluator: Evaluator) => Texts | undefined;

const anyArgument: PathFunction = (args, { textsOf }) =>
  args.length > 0 ? [...new Set(args.flatMap(textsOf))] : undefined;

const dirname: PathFunction = ([path], { textsOf }) => {
  const texts = textsOf(path);
  return path?.kind === 'call' && path.name === 'find_in_parent_folders' ? ownFolder : texts.map(parentOf);
};

function parentOf(path: string): string {
  const slash = path.lastIndexOf('/');
  const name = path.slice(slash + 1);
  if (name.includes('*')) return slash < 0 ? '**' : `${path.slice(0, slash)}/**`;
  // A last name is cut off, because it may be a file, and `file/..` matches nothing.
  return /^\.{0,2}$/.test(name) ? `${path}/..` : slash < 0 ? './' : path.slice(0, slash);
}

const basename: PathFunction = ([path], { textsOf }) => {
  textsOf(path);
  return computed;
};

const join: PathFunction = ([separator, ...lists], { textsOf, concat, report }) => {
  const between = constantOf(separator);
  if (between === undefined) return undefined;
  const items = lists.flatMap((list) => (list.kind === 'list' ? list.items : [list])).map(textsOf);
  // Other separators list several paths, or build a name.
  if (between !== '/' && between !== '') items.forEach(report);
  return concat(items.flatMap((item, at) => (at === 0 ? [item] : [[between], item])));
};

const split: PathFunction = ([separator, text], { textsOf, report }) => {
  if (constantOf(separator) === undefined) return undefined;
  report(textsOf(text));
  return computed;
};

const verb = /(%%|%[-+# 0]{0,5}\d{0,9}(?:\.\d{1,9})?(?:\[\d+\])?[a-zA-Z])/;

const format: PathFunction = ([pattern, ...args], { textsOf, concat, report }) => {
  const [patterns, values] = [textsOf(pattern), args.map(textsOf)];
  const unused = new Set(values);
  const texts = patterns.flatMap((template) => {
    let next = 0;
    const parts = template.split(verb).map((part, at): Texts => {
      if (at % 2 === 0 || part === '%%') return [at % 2 === 0 ? part : '%'];
      next = Number(/\[(\d+)\]/.exec(part)?.[1] ?? next + 1);
      const value = values[next - 1];
      // A long value is used once, so that a short pattern cannot make a huge text.
      if (!value || !/^%(?:\[\d+\])?[sv]$/.test(part) || (!unused.has(value) && value.some(isLong))) return computed;
      unused.delete(value);
      return value;
    });
    return concat(parts);
  });
  unused.forEach(report);
  return texts;
};

const isLong = (text: string): boolean => text.length > 256;

/** Splits `../a/b` into `../` and `a/b`. The first part may stand for an absolute path, such as `path.cwd`, whose names an edit can change. */
const splitStart = (path: string): readonly string[] => /^((?:\.\.?(?:\/+|$))+)(.*)/s.exec(path)?.slice(1) ?? [];

/** After an edit of its folder, the rest of a path may be anywhere. */
function movedElsewhere(path: string): Texts {
  const [, rest = ''] = splitStart(path);
  return rest === '' ? [] : [`**/${rest}`];
}

/** The replaced text can be anywhere in a path, so the folder before it counts whole. */
const replace: PathFunction = ([text, search, replacement], { textsOf, report }) => {
  const [texts, sought] = [textsOf(text), constantOf(search)];
  if (sought === undefined) report(textsOf(search));
  report(texts);
  if (constantOf(replacement) !== '.') report(textsOf(replacement));
  const isPattern = sought === undefined || /^\/.+\/$/s.test(sought);
  const changed = texts.flatMap((path) => {
    const start = /^(?:\.\.?\/+)+/.exec(path)?.[0];
    const at = isPattern ? (start?.length ?? -1) : path.indexOf(sought);
    return start === undefined || at < 0 ? [] : [`${path.slice(0, path.lastIndexOf('/', Math.max(at - 1, 0)) + 1)}**`];
  });
  report([...changed, ...texts.flatMap(movedElsewhere)]);
  return computed;
};

/** For a string function such as `lower`. Returns the unedited text too, because `./` and `**` are placeholders, on which the edit may be wrong. */
const edited =
  (edit: (text: string, argument: string) => string | Texts): PathFunction =>
  ([text, argument], evaluator) => {
    const constant = argument ? constantOf(argument) : '';
    if (constant === undefined) return anyEdit([text, argument] as Expression[], evaluator);
    return [...new Set(evaluator.textsOf(text).flatMap((path) => [path, edit(path, constant)].flat()))];
  };

/** `trimsuffix(path.cwd, "/live/app")` climbs two folders. */
function withoutSuffix(text: string, suffix: string): Texts {
  if (text.endsWith(suffix)) return [text.slice(0, text.length - suffix.length)];
  const [start, rest = ''] = splitStart(text);
  if (start === undefined) return [];
  if (/\*|\.\./.test(rest)) return suffix.includes('/') ? computed : [];
  if (!suffix.endsWith(rest && `/${rest}`)) return [];
  const names = suffix.slice(0, suffix.length - rest.length).match(/[^/]+/g) ?? [];
  // The suffix may start inside a name.
  return [start + '/..'.repeat(names.length) + (suffix.startsWith('/') ? '' : '/**')];
}

/** Any part of a relative path may change, so the folder where it starts counts whole. */
const anyEdit: PathFunction = (args, { textsOf, report }) => {
  const texts = args.flatMap(textsOf);
  report([...texts, ...texts.flatMap((path) => /^(?:\.\.?\/+)+/.exec(path)?.[0].concat('**') ?? [])]);
  report(texts.flatMap(movedElsewhere));
  return computed;
};

const fileset: PathFunction = ([folder, glob], { textsOf, concat, report, reportFiles }) => {
  const [folders, globs] = [textsOf(folder), textsOf(glob)];
  const known = folders.filter((path) => path !== computed[0]);
  if (known.length < folders.length) report(globs);
  if (known.length > 0) reportFiles(concat([known, ['/'], globs]));
  return computed;
};

const functions = new Map(
  Object.entries<PathFunction>({
    abspath: anyArgument,
    basename,
    chomp: anyArgument,
    coalesce: anyArgument,
    dirname,
    fileset,
    format,
    formatlist: format,
    join,
    lower: edited((text) => text.toLowerCase()),
    nonsensitive: anyArgument,
    pathexpand: anyArgument,
    regex: anyEdit,
    regexall: anyEdit,
    replace,
    sensitive: anyArgument,
    split,
    substr: anyEdit,
    title: anyEdit,
    tostring: anyArgument,
    trim: anyEdit,
    trimprefix: edited((text, prefix) => (text.startsWith(prefix) ? text.slice(prefix.length) : text)),
    trimspace: anyArgument,
    trimsuffix: edited(withoutSuffix),
    try: anyArgument,
    upper: edited((text) => text.toUpperCase()),
  }),
);

const givesOwnFolder = /^get_(?:\w*terragrunt_dir|repo_root|path_to_repo_root)$/;

export const pathFunction = (name: string): PathFunction | undefined =>
  givesOwnFolder.test(name) ? () => ownFolder : functions.get(name);
