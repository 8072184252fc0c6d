/** Pulumi stacks, and the stack references in their programs. Programs are searched as text, in any language. */

import { posix } from 'node:path';
import { foldersUp } from '../checkout/tree.ts';
import type { CommittedFiles, Dependency, FoundStack, LinkFinder, PlacedStack } from '../definition/detection.ts';
import { type Detection, samples } from '../definition/detection.ts';

const projectFile = /^Pulumi\.(?:ya?ml|json)$/;
const programFile = /\.(?:[cm]?[jt]s|py|go|cs|fs|java)$|^(?:Pulumi|Main)\.ya?ml$/;
const testFile = /^test_|[._](?:test|spec)\.\w+$/;

/** A call of `StackReference`, or of a helper named after it, with its arguments. */
const call = /(?<!\b(?:def|func|function) \w*)stack_?ref(?:erence)?\(((?:[^()]|\((?:[^()]|\([^()]*\))*\))*)\)/gi;
/** In a YAML program, the rows after the resource's type. */
const resource = /pulumi:StackReference((?:.*\n?){1,4})/g;
const literal = /"([^"\n]*)"|'([^'\n]*)'|`([^`\n]*)`|(?<=: +)([\w$][^\s"']*\/\S+)/g;
const placeholder = /\$?\{[^{}]*\}|%[sv]/;

const isProject = (names: readonly string[]): boolean => names.some((name) => projectFile.test(name));

export const detection: Detection = {
  isProject,
  find: (files) => ({ stacks: pulumiStacks(files, () => true), notes: [] }),
};

/** A stack without a settings file is taken to read what the project's first one does. */
export const findLinks: LinkFinder = (files) => {
  const isReleased = (path: string): boolean => !samples.test(posix.relative(files.start, path));
  const projects = Map.groupBy(pulumiStacks(files, isReleased), ({ params }) => params.path);
  return ({ root }) => {
    const [stacks = [], stack] = [projects.get(root.path), posix.basename(root.stack ?? '')];
    const { keys = [], dependencies = [] } = stacks.find(({ params }) => params['stack'] === stack) ?? stacks[0] ?? {};
    return { params: { path: root.path, stack }, keys, dependencies };
  };
};

function settingOf({ folders, read }: CommittedFiles, path: string, key: string): string | undefined {
  const text = read(path, folders.get(path)?.find((name) => projectFile.test(name)) ?? '') ?? '';
  return new RegExp(`(?:^${key}|"${key}")\\s*:\\s*["']?([^\\s"',]+)`, 'm').exec(text)?.[1];
}

function pulumiStacks(files: CommittedFiles, includes: (path: string) => boolean): FoundStack[] {
  const projects = [...files.folders].flatMap(([path, names]) => (isProject(names) && includes(path) ? [path] : []));
  const names = new Map(projects.map((path) => [path, settingOf(files, path, 'name') ?? '']));
  const programs = Map.groupBy(projects.length === 0 ? [] : programFiles(files), (file) =>
    foldersUp(posix.dirname(file)).find((folder) => names.has(folder)),
  );
  const known = projectNames(files, new Set(names.values()), [...programs.values()].flat());
  return projects.flatMap((path) => {
    const references = (programs.get(path) ?? []).flatMap((file) => referencesIn(files, file, known));
    const folder = posix.join(path, settingOf(files, path, 'stackConfigDir') ?? '.', '.');
    const shared = { adapter: 'pulumi', keys: [`pulumi:${names.get(path)}`], notes: [] };
    const stacks = (files.folders.get(folder) ?? []).flatMap((file): FoundStack[] => {
      const stack = /^Pulumi\.(.+)\.(?:ya?ml|json)$/.exec(file)?.[1];
      if (stack === undefined) return [];
      // A computed name often comes from the stack's settings.
      const isComputed = references.some(({ key }) => key === undefined);
      const configured = isComputed ? namedIn(files.read(folder, file) ?? '', known) : [];
      const dependencies = [...configured, ...references.filter(({ key }) => key || configured.length === 0)];
      return [{ ...shared, name: `${path}/${stack.replaceAll('.', '/')}`, params: { path, stack }, dependencies }];
    });
    if (stacks.length > 0) return stacks;
    const [params, notes] = [
      { path, stack: 'fill-in-the-stack' },
      ['Set `stack` to a name from `pulumi stack ls`, or to a new one with `create: true`.'],
    ];
    return [{ ...shared, name: path, params, dependencies: references, notes }];
  });
}

const programFiles = ({ folders }: CommittedFiles): string[] =>
  [...folders].flatMap(([folder, names]) =>
    names.filter((name) => programFile.test(name) && !testFile.test(name)).map((name) => posix.join(folder, name)),
  );

/** A program's text without comment rows. One that is too large to search is generated, so it needs no note. */
function codeOf({ readExactly }: CommittedFiles, file: string): string {
  const read = readExactly(file, 2 ** 20) ?? { text: '' };
  return ('text' in read ? read.text : (read.ascii ?? '')).replace(/^[ \t]*(?:#|\/\/|\/?\*).*/gm, '');
}

interface ProjectNames {
  has(name: string): boolean;
  /** The project whose name a constant holds, if it is the same one wherever the constant is defined. */
  heldBy(constant: string): string | undefined;
}

function projectNames(files: CommittedFiles, names: ReadonlySet<string>, sources: readonly string[]): ProjectNames {
  let constants: Map<string | undefined, RegExpExecArray[]> | undefined;
  const definitions = (file: string): RegExpExecArray[] =>
    [...codeOf(files, file).matchAll(/\b(\w+)(?:: *\w+)? *:?= *["']([\w.-]+)["']/g)].filter(([, , name = '']) =>
      names.has(name),
    );
  return {
    has: (name) => names.has(name),
    heldBy(constant) {
      constants ??= Map.groupBy(sources.flatMap(definitions), ([, name]) => name);
      const held = new Set(constants.get(constant)?.map(([, , name]) => name));
      return held.size === 1 ? [...held][0] : undefined;
    },
  };
}

const literalsIn = (text: string): string[] => [...text.matchAll(literal)].map((match) => match.slice(1).join(''));

function referencesIn(files: CommittedFiles, file: string, known: ProjectNames): Dependency[] {
  const code = codeOf(files, file);
  if (!/stack_?ref/i.test(code)) return [];
  return [...code.matchAll(call), ...code.matchAll(resource)].flatMap(([, args = '']) => {
    const named = [...namedIn(args, known), ...passedApart(args, known)];
    // A full name with an unknown project belongs to another repository.
    if (named.length > 0 || literalsIn(args).some((text) => /^[^/]+\/[\w.-]+\/[^/]*$/.test(text))) return named;
    const elsewhere = namedIn(code, known);
    return elsewhere.length > 0 ? elsewhere : [{ label: `a stack reference in ${posix.basename(file)}` }];
  });
}

/** Full names, as in `acme/network/${stack}`. */
const namedIn = (text: string, known: ProjectNames): Dependency[] =>
  literalsIn(text).flatMap((name) => {
    const [, given = '', stack = ''] = /^[^/]*\/([^/]+)\/([^/]*)$/.exec(name) ?? [];
    const project = known.has(given) ? given : known.heldBy(/(\w+)\}$/.exec(given)?.[1] ?? '');
    return project === undefined ? [] : [dependencyOn(project, stack)];
  });

/** A helper's arguments, as in `stack_reference(projects.NETWORK, "shared")`. */
function passedApart(args: string, known: ProjectNames): Dependency[] {
  const pairs = args.matchAll(
    /(?:^|[(=])\s*(?:["']([\w.-]+)["']|[\w.]*?(\w+))\s*,\s*(?:[f$]?["'`]([^"'`/]*)["'`]\s*(?:[,)]|$))?/g,
  );
  return [...pairs].flatMap(([, given = '', constant = '', stack = '']) => {
    const project = known.has(given) && !args.includes('/') ? given : known.heldBy(constant);
    return project === undefined ? [] : [dependencyOn(project, stack)];
  });
}

/** A computed stack name is taken to be the reader's own, or else any that fits in the reader's environment. */
function dependencyOn(project: string, stack: string): Dependency {
  const parts = (stack || '{}').split(placeholder);
  const pattern = new RegExp(`^${parts.map((part) => part.replace(/\W/g, '\\$&')).join('.+')}$`);
  function select(candidates: readonly PlacedStack[], reader: PlacedStack): readonly PlacedStack[] {
    const fitting = candidates.filter(({ params }) => pattern.test(String(params['stack'])));
    const namesakes = fitting.filter(({ params }) => params['stack'] === reader.params['stack']);
    const near = fitting.filter(({ environment }) => environment === reader.environment);
    return [namesakes, near].find((some) => some.length > 0) ?? (fitting.length === 1 ? fitting : []);
  }
  return { label: `a stack of ${project}`, key: `pulumi:${project}`, select };
}
