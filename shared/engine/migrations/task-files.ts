/** Finds the seeds and tasks that a tool locates by itself, whether a command or code asks it to. */

import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { fixturesNamedIn } from './fixtures.ts';
import { captured, filesAt, foldersAt, importsOf, sourceOf } from './imports.ts';
import { quotedPaths } from './listed-folders.ts';
import { pushedFiles } from './pushed-files.ts';
import { knexfilesIn, matching } from './settings-files.ts';

const seedPath = /(?:^|\/)(?:seed(?:s|ers)?|fixtures)[/.]/;

/** Commands that find their files by themselves. */
const usualFiles: readonly (readonly [RegExp, RegExp])[] = [
  [/\bseed:run\b|\bdb:seed:all\b/, /(?:^|\/)seed(?:s|ers)\//],
  [/\bprisma\S* db seed\b/, /(?:^|\/)prisma\/seed[/.]/],
  [/\b(?:rails|rake) (?:\S+ )?db:seed\b/, /(?:^|\/)db\/seeds[/.]/],
];

export function seedFiles(tree: SourceTree, root: string, text: string): string[] {
  const words = new Set(text.match(/[\w./-]+/g));
  const folders = new Set(foldersAt(tree, [root], [...words]));
  const configured = new Set(
    configuredSeeds.flatMap(([call, files]) => (call.test(text) ? files(tree, root, text) : [])),
  );
  const isLoaded = (path: string): boolean => {
    const { dir, base } = posix.parse(path);
    if (seedPath.test(`${dir}/`) && folders.has(dir)) return true;
    if (root !== '.' && !configured.has(path) && !path.startsWith(`${root}/`)) return false;
    if (words.has('--specific')) return words.has(base);
    // Where settings name folders, the others below `seeds` are another environment's.
    const isOther = configured.size > 0 && text.includes('seed:run') && /(?:^|\/)seeds\/.*\//.test(path);
    return configured.has(path) || (!isOther && usualFiles.some(([call, own]) => call.test(text) && own.test(path)));
  };
  const all = [...tree.files.keys()];
  const seeds = all.filter(
    (path) => (seedPath.test(path) || configured.has(path)) && !path.endsWith('.md') && isLoaded(path),
  );
  return [...new Set([...seeds, ...(words.has('loaddata') ? fixturesNamedIn(text, words, all) : [])])];
}

/** The files in each knexfile's `seeds.directory`. */
const knexSeeds = (tree: SourceTree, root: string, command: string): string[] =>
  [
    ...knexfilesIn(tree, root).filter((path) => /knexfile\.\w+$/.test(path)),
    ...filesAt(tree, [root], captured(command, /--knexfile[ =]([\w./-]+)/g)),
  ].flatMap((path) =>
    [path, ...importsOf(tree, root, path)].flatMap((one) =>
      captured(
        environmentIn(sourceOf(tree, one), command),
        /\b\w{0,20}[sS]eed\w{0,20}["']? *[:=] *\{(?=(.{0,500}))/gs,
      ).flatMap((options) =>
        inDirectory(tree, [posix.dirname(path), posix.dirname(one)], withConstant(options, sourceOf(tree, one))),
      ),
    ),
  );

/** The block of the one environment that `--env` selects, if that has its own folder of seeds. Otherwise all of `code`. */
function environmentIn(code: string, command: string): string {
  const calls = command.split(/[\n;&|]/).filter((call) => call.includes('seed:run'));
  const names = new Set(calls.map((call) => /--env[ =]([\w-]+)/.exec(call)?.[1]));
  const [name] = names;
  const start = name && names.size === 1 ? code.search(new RegExp(String.raw`\b${name}["']?: *\{`)) : -1;
  if (start < 0) return code;
  let depth = 0;
  for (const { 0: brace, index } of code.slice(start).matchAll(/[{}]/g)) {
    depth += brace === '{' ? 1 : -1;
    if (depth > 0) continue;
    const block = code.slice(start, start + index);
    return /\bseeds["']?: *\{[^{}]*directory/.test(block) ? block : code;
  }
  return code;
}

/** Resolves `directory: SEED_DIR`. */
const withConstant = (options: string, code: string): string =>
  options.replace(
    /(?<=\bdirectory: ?)\w+(?=\s*[,}])/,
    (name) => `${new RegExp(String.raw`\b${name} *= *(.*)`).exec(code)?.[1] ?? name}\n`,
  );

const sequelizeSeeds = (tree: SourceTree, root: string): string[] =>
  captured(sourceOf(tree, posix.join(root, '.sequelizerc')), /seeders-path["'](:.*)/g).flatMap((value) =>
    inDirectory(tree, [root], `directory${value}`),
  );

const prismaSeeds = (tree: SourceTree, root: string): string[] =>
  matching(tree, root, ['package.json', 'prisma.config.*'])
    .flatMap((path) => captured(sourceOf(tree, path), /(?:"prisma"|\bmigrations): *\{[^{}]*?\bseed"?:(.*)/g))
    .flatMap((command) => filesAt(tree, [root], command.match(/[\w./-]+/g) ?? []));

/** Settings can move a tool's seeds. */
const configuredSeeds: readonly (readonly [RegExp, typeof knexSeeds])[] = [
  [/\bseed:run\b/, knexSeeds],
  [/\bdb:seed:all\b/, sequelizeSeeds],
  [/\bprisma\S* db seed\b/, prismaSeeds],
  ...pushedFiles,
];

/** @param options the code of Knex's seed options, after the opening brace. */
function inDirectory(tree: SourceTree, bases: readonly string[], options: string): string[] {
  const [, value = ''] = /^[^{}]*?\bdirectory["']?:\s*(\[[^\]]*|[^?:\n;]*\?[^\n;]*|[^:\n;]*)/.exec(options) ?? [];
  const names = captured(value, /["'`}]\/?([\w./-]+)(?=["'`])/g);
  const folders = /[[?|]/.test(value) ? names : [names.join('/')].filter(Boolean);
  return bases.flatMap((base) =>
    matching(
      tree,
      base,
      folders.map(
        (folder) =>
          `${folder}/${/recursive|\$\{(?!__dirname)|\.env\b/.test(`${value} ${options.split('},')[0]}`) ? '**/' : ''}*`,
      ),
    ),
  );
}

interface Caller {
  readonly tree: SourceTree;
  /** Where the command runs. */
  readonly root: string;
  readonly path: string;
  readonly code: string;
}

function knexSeedsRunBy({ tree, root, path, code }: Caller): string[] {
  return captured(code, /\.seed\s*\.run\(\s*\{?(?=([^;]{0,500}))/g).flatMap((options) => {
    const given = inDirectory(tree, [root, posix.dirname(path)], options);
    const [, specific] = /\bspecific: *["']([^"'\n]+)["']/.exec(options) ?? [];
    const all = given.length > 0 ? given : seedFiles(tree, root, 'seed:run');
    return all.filter((one) => specific === undefined || posix.basename(one) === specific);
  });
}

function djangoCommandsCalledBy({ tree, code }: Caller): string[] {
  const quoted = quotedPaths(code);
  return [...tree.files.keys()].filter(
    (path) => path.includes('management/commands/') && quoted.has(posix.basename(path, '.py')),
  );
}

function rakeTasksCalledBy({ tree, root, code }: Caller): string[] {
  const names = captured(code, /\bRake::Task\[:?["']?(?:\w+:)*(\w+)/g);
  return matching(tree, root, ['lib/tasks/**/*.rake']).filter((path) =>
    captured(sourceOf(tree, path), /\btask[ (:"']+(\w+)/g).some((name) => names.includes(name)),
  );
}

const calls: readonly (readonly [RegExp, (caller: Caller) => string[]])[] = [
  [/\.seed\s*\.run\(/, knexSeedsRunBy],
  [/\bcall_command\(/, djangoCommandsCalledBy],
  [/\bRake::Task\[/, rakeTasksCalledBy],
  [/\.load_seed\b|Task\[["']db:seed["']/, ({ tree, root }) => seedFiles(tree, root, 'rails db:seed')],
];

export const tasksCalledBy = (caller: Caller): string[] =>
  calls.flatMap(([call, files]) => (call.test(caller.code) ? files(caller) : []));
