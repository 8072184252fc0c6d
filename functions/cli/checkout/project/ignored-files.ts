/** Warns of the inputs that git ignores. A job's checkout lacks them, and so does every commit. */

import { basename, dirname, join, posix, relative, resolve } from 'node:path';
import { registry } from '../../../../shared/adapters/registry.ts';
import { filesReadByCommand } from '../../../../shared/engine/commands/unread-files.ts';
import { usageOf } from '../../../../shared/engine/stacks/files/stack-files.ts';
import { orUndefined, type Problem } from '../../../../shared/errors/error.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { Missing } from '../../../../shared/iac/definition/stack-tool.ts';
import { filesReadByStack } from '../../../../shared/iac/usage/unread-files.ts';
import type { ActiveLine } from '../../../../shared/model/config/plan.ts';
import { lineTraitsOf, stackOpOf } from '../../../../shared/model/op/line-kind.ts';
import { policyPath } from '../../../../shared/policy/policy.ts';
import { foreignText } from '../../../../shared/text/quoted.ts';
import type { Context } from '../../model/context.ts';
import { realPath } from '../git/worktrees.ts';
import { type Release, releaseContext } from '../release.ts';
import { gitRecords, openWithIgnored } from './ignored-tree.ts';
import { activeLines, readPlanFile } from './plan-file.ts';
import { isFile } from './plan-name.ts';
import { repositoryRoot } from './project-folder.ts';
import { readRecipeFolder } from './recipe-files.ts';

const maxNamedFiles = 10;

/** Checks the plan file, the policy, the recipes and the files that `lines` would read. */
export function ignoredFileWarnings(cwd: string, plan: string, lines: readonly ActiveLine[]): Problem[] {
  const root = repositoryRoot(cwd);
  const own = [policyPath, ...readRecipeFolder(cwd).map(({ path }) => path)].map((path) => join(root, path));
  return [
    ...uncommittableWarnings(
      cwd,
      [plan, ...own].filter((path) => isFile(cwd, path)),
    ),
    ...lineWarnings(root, lines),
  ];
}

/** Prints the warnings as notes, for commands whose result cannot carry them. Those report an invalid plan file themselves. */
export function noteIgnoredFiles(plan: string, release: Release, { cwd, reporter }: Context): void {
  const lines = orUndefined(() => activeLines(readPlanFile(cwd, plan), releaseContext(release))) ?? [];
  for (const { code, message } of ignoredFileWarnings(cwd, plan, lines)) reporter.note(`${code}: ${message}`);
}

/** Warns if git ignores any of Lockkeeper's own files, which need not exist yet. @param paths relative to `cwd`. */
export function uncommittableWarnings(cwd: string, paths: readonly string[]): Problem[] {
  const root = realPath(repositoryRoot(cwd));
  const inside = paths
    .map((path) => resolve(realPath(cwd), path))
    .map((path) => relative(root, join(realPath(dirname(path)), basename(path))))
    .filter((path) => !path.startsWith('../'));
  const rules = ignoreRules(root, inside);
  if (rules.size === 0) return [];
  const files = [...rules.keys()];
  const them = files.length === 1 ? 'it' : 'them';
  return [
    {
      code: 'FILES_IGNORED',
      message: `Git ignores ${listOf(files, rules)}, so no commit has ${them}. CI reads only committed files, and every run takes the policy and recipes from the default branch.`,
      hint: `Correct the ignore rule, or add ${them} with \`git add --force\`. Then commit.`,
      details: { files },
    },
  ];
}

export function runsFiles({ adapter, op }: ActiveLine): boolean {
  const found = registry.find(adapter, op);
  return found !== undefined && lineTraitsOf(found).runsFiles;
}

function lineWarnings(root: string, lines: readonly ActiveLine[]): Problem[] {
  const running = lines.filter(runsFiles);
  const opened = running.length > 0 ? orUndefined(() => openWithIgnored(root)) : undefined;
  if (!opened) return [];
  const { tree, missing } = opened;
  // A line can be active in several environments, with other files in each.
  const found = [...Map.groupBy(running, ({ id }) => id)].flatMap(([line, variants]) => {
    // The run itself reports a parameter that is invalid.
    const read = variants.flatMap((variant) => orUndefined(() => filesReadBy(variant, tree, missing)) ?? []);
    const files = [...new Set(read)].filter((path) => missing.files.has(path)).sort();
    return files.length === 0 ? [] : { line, files };
  });
  const rules = ignoreRules(
    root,
    found.flatMap(({ files }) => files.slice(0, maxNamedFiles)),
  );
  return found.map(({ line, files }) => ({
    code: 'FILES_IGNORED',
    message: `Line ${line} runs without ${listOf(files, rules)}, which git ignores.`,
    details: { line, files: files.slice(0, maxNamedFiles).map(shown) },
  }));
}

function filesReadBy({ adapter, op: name, params }: ActiveLine, tree: SourceTree, missing: Missing): string[] {
  const op = registry.find(adapter, name);
  const stack = stackOpOf(op);
  if (stack) return filesReadByStack(tree, usageOf(stack, { params })[0], missing);
  return op?.command ? filesReadByCommand(tree, op.command.of(params)) : [];
}

/** The place of the rule for each of these paths that git ignores, as in `.gitignore:3`. Git has none for a tracked file. */
function ignoreRules(root: string, paths: readonly string[]): Map<string, string> {
  const rules = new Map<string, string>();
  if (paths.length === 0) return rules;
  const fields = gitRecords(
    root,
    ['check-ignore', '-z', '--verbose', '--stdin'],
    paths.map((path) => `./${path}\0`).join(''),
  );
  for (let at = 0; at < fields.length; at += 4) {
    const [source, line, pattern = '', path = ''] = fields.slice(at, at + 4);
    if (!pattern.startsWith('!')) rules.set(posix.normalize(path), `${source}:${line}`);
  }
  return rules;
}

const shown = (path: string): string => foreignText(path.slice(0, 200));

function listOf(files: readonly string[], rules: ReadonlyMap<string, string>): string {
  const named = files
    .slice(0, maxNamedFiles)
    .map((path) => `${shown(path)}${rules.has(path) ? ` (${shown(rules.get(path) ?? '')})` : ''}`);
  return named.join(', ') + (files.length > named.length ? ` and ${files.length - named.length} more` : '');
}
