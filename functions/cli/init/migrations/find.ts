import type { MigrationTool, Starter } from '../../../../shared/adapters/definition/starter.ts';
import { type Doubt, doubtText } from '../model/doubts.ts';
import { type Commands, commandsOf } from '../repository/package-manager.ts';
import { type Project, scriptsOf } from '../repository/project-folders.ts';
import { evidenceOf, type FoundTool, leftOut } from './left-out.ts';
import { callsOtherPackage, stepsOf } from './source/script-steps.ts';
import { detectors } from './tools/detectors.ts';
import { hasPostgresDriver, migrationScript } from './tools/script.ts';

export interface Migration extends FoundTool {
  readonly commands: Commands;
  /** The provider whose own tool it is. */
  readonly provider?: string;
}

export const isUsable = ({ tool }: Pick<Migration, 'tool'>): boolean => tool.refusal === undefined;

/** Whether the user can make it usable by naming its variable. */
export const lacksVariable = ({ tool }: Pick<Migration, 'tool'>): boolean =>
  tool.refusal === 'no-variable' || tool.refusal === 'unknown-connection';

/** A script counts only beside a PostgreSQL driver, because it could migrate anything. */
export const needsPostgres = ({ tool, folder }: Migration): boolean =>
  isUsable({ tool }) && (tool.run.by !== 'script' || hasPostgresDriver(folder));

export const titleOf = ({ tool, folder }: Migration): string => `${tool.name} (${folder.shown(tool.evidence)})`;

/**
 * Finds at most one way to migrate per folder, and names the others. A tool comes before a script, which probably wraps it.
 * @param variable a variable that holds the connection string, according to the user.
 */
export function findMigrations(
  project: Project,
  providers: readonly (Starter & { readonly id: string })[],
  variable: string | undefined,
): Migration[] {
  const byFolder = project.folders.map((folder) => {
    const candidates = [
      ...detectors.map(({ detect }) => ({ tool: detect(folder) })),
      ...providers.map(({ id, database }) => ({ tool: database?.tool?.(folder), provider: id })),
    ];
    return (candidates.some(({ tool }) => tool) ? candidates : [{ tool: migrationScript(folder) }]).flatMap(
      ({ tool, ...rest }) => (tool ? [{ ...rest, folder, tool: withVariable(tool, variable) }] : []),
    );
  });
  const found = byFolder.flatMap((tools) => {
    const usable = tools.filter(isUsable);
    // An ORM without migrations of its own may only query the schema that another tool maintains.
    return usable.find((one) => foldersOf(one).length > 0) ?? usable[0] ?? tools[0] ?? [];
  });
  const distinct = [...Map.groupBy(found, evidenceOf).values()].flatMap((same) => same.slice(0, 1));
  const chosen = distinct.filter((one) => isTool(one) || standsAlone(one, found, project));
  const notes = leftOut(project, chosen, byFolder.flat().filter(isTool)).map(doubtText);
  return chosen.map((one) => ({
    ...one,
    ...(one === chosen.find(isUsable) && { tool: { ...one.tool, notes: [...(one.tool.notes ?? []), ...notes] } }),
    commands: commandsOf(project, one.folder, one.tool.run),
  }));
}

/** Names the migrations of a project that has no known tool or script. */
export const undetectedDoubts = (project: Project, found: readonly Migration[]): Doubt[] =>
  found.length === 0 ? leftOut(project, [], []) : [];

const isTool = ({ tool }: FoundTool): boolean => tool.run.by !== 'script';

/** Whether a script has migrations of its own. In a workspace, it often calls another package's. */
function standsAlone({ folder, tool }: FoundTool, found: readonly FoundTool[], project: Project): boolean {
  if (folder === project.folders[0]) return found.length === 1;
  if (!found.some(isTool)) return true;
  const steps = stepsOf(scriptsOf(folder), tool.run.program);
  return hasPostgresDriver(folder) && !steps.some((step) => callsOtherPackage(folder, step) || step.includes('../'));
}

/** The tool's folders of migrations that exist. */
export const foldersOf = ({ tool, folder }: Pick<Migration, 'tool' | 'folder'>): string[] =>
  tool.migrations.filter((path) => path.includes('*') || folder.hasFolder(path));

function withVariable(tool: MigrationTool, name: string | undefined): MigrationTool {
  if (name === undefined) return tool;
  return {
    ...tool,
    variables: { [name]: { is: 'url' }, ...tool.variables },
    refusal: lacksVariable({ tool }) ? undefined : tool.refusal,
  };
}
