/** Finds the package scripts and Make rules that a shell command starts. Following all of them would lead to the whole app. */

import { posix } from 'node:path';
import { z } from 'zod';
import { orUndefined } from '../../../errors/error.ts';
import { foldersUp, type SourceTree } from '../../../iac/checkout/tree.ts';
import { matchesGlob } from '../../../text/name-glob.ts';
import { captured, filesAt, foldersAt, sourceOf } from '../model/source-text.ts';

const manifest = z.object({ name: z.string().default(''), scripts: z.record(z.string(), z.unknown()).default({}) });
export type Packages = ReadonlyMap<string, z.output<typeof manifest>>;

/** The valid package.json files, by folder. */
export function readPackages(tree: SourceTree): Packages {
  const own = [...tree.folders.keys()].filter((folder) => !folder.includes('node_modules'));
  return new Map(
    filesAt(tree, own, ['package.json']).flatMap((path) => {
      const read = orUndefined(() => manifest.parse(JSON.parse(sourceOf(tree, path))));
      return read ? [[posix.dirname(path), read] as const] : [];
    }),
  );
}

const folderOption =
  /(?<![\w-])(?:cd|pushd|workspace|-[CFw]|--(?:prefix|cwd|dir|directory|project|workdir|workspace|filter|scope))[ =]+["']?([^\s"';&|)]+)/g;
const everyPackage =
  /\b(?:turbo|nx|lerna|workspaces)\b|\bp?npm (?:\S+ ){0,3}(?:-r|--recursive|-ws)\b|--filter[ =]\S*\*/;
const maxFolders = 50;

/** `start`, and the folders and workspaces that `command` moves to. */
export function workingFolders(
  tree: SourceTree,
  packages: Packages,
  start: readonly string[],
  command: string,
): string[] {
  const folders = new Set(start);
  for (const word of captured(command, folderOption)) {
    const named = [...packages].filter(([, { name }]) => `/${name}`.endsWith(`/${word.replace('...', '')}`));
    const found = foldersAt(tree, [...folders].slice(0, maxFolders), [word]);
    for (const folder of [...found, ...named.map(([at]) => at)]) folders.add(folder);
  }
  const names = everyPackage.test(command) ? scriptNames(command) : [];
  const others = [...packages].filter(([, { scripts }]) => names.some((name) => Object.hasOwn(scripts, name)));
  return [...new Set([...folders, ...others.map(([folder]) => folder)])];
}

const scriptRunner = /\b(?:npm-run-all|p?npm|yarn|bun|turbo|nx|lerna|run-[sp]|node --run)\b([^\n;&|]*)/g;

function scriptNames(command: string): string[] {
  return captured(command, scriptRunner)
    .map((rest) => (/^ *$|^ (?:ci|i|install)(?: |$)/.test(rest) ? 'install prepare' : rest))
    .flatMap((rest) => rest.match(/\w[\w:.*-]*/g) ?? [])
    .flatMap((name) => [name, `pre${name}`, `post${name}`]);
}

/** The scripts that `command` starts in the package around `folder`. */
export function packageScripts(
  packages: Packages,
  folder: string,
  command: string,
): { folder: string; text: string }[] {
  const owner = foldersUp(folder).find((above) => packages.has(above)) ?? '.';
  const names = scriptNames(command);
  const isCalled = (script: string): boolean =>
    names.some((name) => (name.endsWith('*') ? script.startsWith(name.replaceAll('*', '')) : name === script));
  return Object.entries(packages.get(owner)?.scripts ?? {}).flatMap(([name, text]) =>
    typeof text === 'string' && isCalled(name) ? { folder: owner, text } : [],
  );
}

export const makefileName: RegExp = /(?:^|\/)(?:(?:gnu)?makefile(?:\.\w+)?|justfile)$|\.(?:mk|just)$/i;
const makeCall = /(?:\bmake|\bjust|\$\(MAKE\))(?![\w-])([^\n;&|]*)/g;
/** A rule or variable: its names, its prerequisites or value, and its recipe. */
const makeEntry = /^(\w[^:=\n]*)[:=](.*)((?:\n+[ \t].*)*)/gm;
const makeWords = (text: string): string[] => text.match(/\w[\w./-]*/g) ?? [];

/** Reads a variable in a name as `*`. */
function includedBy(tree: SourceTree, folder: string, path: string): string[] {
  const names = captured(sourceOf(tree, path), /^[ \t]*(?:[-s]?include|import\??)[ \t](.+)/gm).flatMap((list) =>
    list.replace(/\$[({]\w+[)}]/g, '*').split(/[\s()"']+/),
  );
  const patterns = names.filter((name) => name.includes('*') && /\w/.test(name));
  const matches = patterns.flatMap((name) => {
    const pattern = name.startsWith('*/') ? name : posix.join('/', folder, name);
    return [...tree.files.keys()].filter((file) => matchesGlob(pattern, `/${file}`));
  });
  return [...filesAt(tree, [folder], names), ...matches];
}

/** The Makefiles that `command` loads in `folder`, and the text of the rules and variables that it reaches. */
export function makeRules(tree: SourceTree, folder: string, command: string): { files: string[]; text: string } {
  const calls = captured(command, makeCall);
  if (calls.length === 0) return { files: [], text: '' };
  const reached = new Set(['export', ...calls.flatMap(makeWords)]);
  const names = [...reached].filter((name) => makefileName.test(name));
  const files = new Set(filesAt(tree, [folder], ['GNUmakefile', 'Makefile', 'makefile', 'justfile', ...names]));
  for (const path of files) for (const included of includedBy(tree, folder, path)) files.add(included);
  const entries = [...files]
    .flatMap((path) => [...sourceOf(tree, path).matchAll(makeEntry)])
    .flatMap(([text, head = '', needs = '', recipe]) => makeWords(head).map((name) => ({ name, text, needs, recipe })));
  const byName = Map.groupBy(entries, ({ name }) => name);
  const hasGoal = (call: string): boolean => makeWords(call).some((word) => byName.has(word));
  if (!calls.every(hasGoal)) reached.add(entries.find(({ text }) => !/^.*=/.test(text))?.name ?? '');
  for (const name of reached)
    for (const { needs, recipe = '' } of byName.get(name) ?? [])
      for (const next of [...makeWords(needs), ...captured(recipe, /[${][({] ?(\w+)/g)]) reached.add(next);
  return { files: [...files], text: entries.flatMap(({ name, text }) => (reached.has(name) ? text : [])).join('\n') };
}
