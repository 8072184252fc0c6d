/** Finds signs of migrations that no line runs, so that a line's success does not hide them. */
import { posix } from 'node:path';
import type { MigrationTool } from '../../../../shared/adapters/definition/starter.ts';
import type { Doubt } from '../model/doubts.ts';
import { isOwnFile, type Project, type ProjectFolder, scriptsOf } from '../repository/project-folders.ts';
import { migrationFoldersIn } from './source/migration-folders.ts';
import { callsOtherPackage, stepsOf } from './source/script-steps.ts';
import { detectors } from './tools/detectors.ts';

export interface FoundTool {
  readonly folder: ProjectFolder;
  readonly tool: MigrationTool;
}

const configurations = detectors.flatMap((detector) => detector.configurations ?? []);
const otherPurpose =
  /test|e2e|seed|create|make|new|gen|down|undo|redo|rollback|revert|reset|fresh|drop|status|show|list|check|dev|local/;
const preparation = /^(cd|echo|sleep|tsc|wait-on|docker)\b|\b(build|generate)\b/;
const libraryCalls = new Map(detectors.flatMap(({ library }) => (library ? [library] : [])));
const maxNamed = 12;

/**
 * @param chosen the tools that get a line, or a reason why not.
 * @param all those and the ones that were passed over.
 */
export function leftOut({ folders }: Project, chosen: readonly FoundTool[], all: readonly FoundTool[]): Doubt[] {
  const [top] = folders;
  const files = top.files().filter((path) => !/\b(test|spec|e2e|generated|example)\b/.test(path));
  const names = [
    ...all
      .filter((one) => !chosen.some((other) => evidenceOf(other) === evidenceOf(one)))
      .map((one) => `${one.tool.name} (${evidenceOf(one)})`),
    ...files.filter((path) => isConfiguration(top, path) && !all.some((one) => evidenceOf(one) === path)),
    ...migrationFoldersIn(files).filter((path) => ![...chosen, ...all].some((one) => accountsFor(one, path))),
    ...folders.flatMap((folder) => otherScripts(folder, chosen)),
  ];
  if (names.length === 0) return [];
  const more = names.length > maxNamed ? ` and ${names.length - maxNamed} more` : '';
  return [
    {
      saw: `The plan leaves out ${names.slice(0, maxNamed).join(', ')}${more}.`,
      remedy:
        'If previews need migrations from there, add a command line, or name their folder in the `migrations` of a line that already runs them.',
    },
  ];
}

export const evidenceOf = ({ folder, tool }: FoundTool): string => folder.shown(tool.evidence);

const isConfiguration = ({ read }: ProjectFolder, path: string): boolean =>
  configurations.some(([name, text]) => name.test(posix.basename(path)) && text.test(read(path) ?? ''));

/** A script's own note names the folders of its package. */
function accountsFor({ folder, tool }: FoundTool, path: string): boolean {
  const inPackage = posix.relative(folder.shown('.'), path);
  if (tool.run.by === 'script') return isOwnFile(folder, inPackage);
  return tool.migrations.some((own) => posix.join(own, '.') === inPackage || posix.matchesGlob(inPackage, own));
}

/** A path such as `<program>/views.sql` only names a folder. */
const callsProgram = (step: string, program: string): boolean =>
  step.includes(`node_modules/${program}/`) ||
  step.split(/[ "']/).some((word) => word.replace(/^.*\bbin\/|(?<=.)@.*/g, '') === program);

/** The scripts that seem to migrate with a command that no line runs. */
function otherScripts(folder: ProjectFolder, chosen: readonly FoundTool[]): string[] {
  const scripts = scriptsOf(folder);
  const run = chosen.find((one) => one.folder === folder)?.tool.run;
  function isCovered(step: string): boolean {
    if (preparation.test(step)) return true;
    if (run === undefined) return false;
    if (run.by === 'script') return stepsOf(scripts, run.program).includes(step);
    // A variable can select other migrations. Other flags get a note of their own.
    if (callsProgram(step, run.program)) return !/(^| )(?!NODE_|DEBUG)[A-Z_]+=/.test(step);
    const sources = step.match(/[\w./-]+\.[cm]?[jt]s\b/g) ?? [];
    return sources.some((path) => libraryCalls.get(run.program)?.test(folder.read(path) ?? ''));
  }
  return Object.keys(scripts)
    .filter((name) => /migrat/.test(name) && !otherPurpose.test(name))
    .filter((name) => {
      const steps = stepsOf(scripts, name);
      const leaves = steps.findIndex((step) => step.startsWith('cd ') && callsOtherPackage(folder, step));
      const own = leaves < 0 ? steps : steps.slice(0, leaves);
      return !own.every((step) => callsOtherPackage(folder, step) || isCovered(step));
    })
    .map((name) => `the script ${name} (${folder.shown('package.json')})`);
}
