import type { DetectionContext, FoundStack, FoundStacks } from '../../../../shared/iac/definition/detection.ts';
import { defaultToolOf, loadParts } from '../../../../shared/iac/stack-tools.ts';
import { readTerramate } from '../../../../shared/iac/terraform/cli/init/terramate.ts';
import { packageManagerOf } from '../repository/package-manager.ts';
import { readProject } from '../repository/project-folders.ts';
import type { RepositoryFiles } from '../repository/repository-files.ts';

export const isInCluster = ({ adapter }: FoundStack): boolean => defaultToolOf(adapter)?.op.stack?.inCluster === true;

/** What every tool's detection finds, in the order of the paths. Stacks in a cluster come last. */
export async function findStacks(files: RepositoryFiles): Promise<FoundStacks> {
  const detections = await loadParts(({ detection }) => detection);
  const context: DetectionContext = {
    isProject: (names) => detections.some(({ isProject }) => isProject?.(names)),
    nodeCommands(folder, program, from) {
      const project = readProject(files);
      const app = project.open(folder);
      const manager = packageManagerOf(project, app);
      const start = app.packages.includes(from) ? [...manager.executable(program), program] : ['npx', '--yes', from];
      return { start: start.join(' '), ...(app.hasFile('package.json') && { install: manager.setup('with-scripts') }) };
    },
  };
  const found = detections.map((detection) => detection.find(files, context));
  const all = found.flatMap(({ stacks }) => stacks);
  // Terramate orders the stacks of any tool.
  const inFolders = all.filter((stack) => !isInCluster(stack)).map(readTerramate(files).complete);
  const key = ({ params }: FoundStack): string => params.path.replaceAll('/', '\0');
  inFolders.sort((a, b) => Number(key(a) > key(b)) - Number(key(a) < key(b)));
  return { stacks: [...inFolders, ...all.filter(isInCluster)], notes: found.flatMap(({ notes }) => notes) };
}
