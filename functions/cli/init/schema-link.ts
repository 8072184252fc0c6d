import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { registry } from '../../../shared/adapters/registry.ts';
import { planJsonSchema } from '../../../shared/plan/json-schema.ts';
import { foldersUpToRoot } from '../checkout/project/project-folder.ts';
import { scanProject } from './repository/project-files.ts';

const schemaName = 'release.plan.schema.json';

export interface SchemaLink {
  /** The comment that points yaml-language-server at the schema, relative to the plan file. */
  readonly modeline: string;
  /** The schema file, relative to the project folder. */
  readonly path: string;
  /** The file's content, if it has to be created. */
  readonly copy?: string;
}

/** Chooses a schema that every clone will have: that of the project's own Lockkeeper dependency, or else a copy in the repository. */
export function linkSchema(cwd: string, plan: string): SchemaLink {
  const planFolder = dirname(resolve(cwd, plan));
  const folders = foldersUpToRoot(planFolder);
  // Workspaces may hoist the package above the folder that declares it. One that nobody declares, as after `npm link`, is on this machine only.
  const packages = folders.some(dependsOnLockkeeper)
    ? folders.map((folder) => join(folder, 'node_modules', 'lockkeeper', 'docs'))
    : [];
  const existing = [...packages, ...folders].map((folder) => join(folder, schemaName)).find(existsSync);
  const from = (folder: string): string =>
    relative(folder, existing ?? join(planFolder, schemaName)).replaceAll('\\', '/');
  const modeline = `# yaml-language-server: $schema=${from(planFolder).replace(/^(?!\.)/, './')}`;
  return { modeline, path: from(cwd), ...(existing === undefined && { copy: schemaText(planJsonSchema(registry)) }) };
}

export const schemaText = (schema: object): string => `${JSON.stringify(schema, null, 2)}\n`;

function dependsOnLockkeeper(folder: string): boolean {
  try {
    const { dependencies, devDependencies } = JSON.parse(scanProject(folder).read('package.json') ?? '');
    return 'lockkeeper' in { ...dependencies, ...devDependencies };
  } catch {
    return false;
  }
}
