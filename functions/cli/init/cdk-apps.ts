import type { NewLine } from './model/line-text.ts';
import { type Commands, commandsOf, packageManagerOf, pythonLauncher } from './repository/package-manager.ts';
import { folderNames, type Project, type ProjectFolder, scriptsOf } from './repository/project-folders.ts';

export interface CdkApp {
  readonly evidence: string;
  readonly line: NewLine;
}

/** A job has no terminal for the CDK's own question. Lockkeeper's approval comes before it. */
const deploy = ['deploy', '--all', '--require-approval', 'never'];

export const cdkNote =
  'The CDK needs access to AWS: set `environments.production.commands.role` in lockkeeper.yaml. An approval shows its command and files, but no change set.';

/** A line for each AWS CDK app. It is in production alone, because a pull request would deploy to the same stacks. */
export function findCdkApps(project: Project): CdkApp[] {
  const folders = project.folders.filter(({ hasFile }) => hasFile('cdk.json'));
  const names = folderNames(folders);
  return folders.map((folder, index) => ({
    evidence: folder.shown('cdk.json'),
    line: {
      id: folders.length > 1 ? `cdk-${names[index]}` : 'cdk',
      adapter: 'command',
      op: 'run',
      environments: ['production'],
      params: { ...deployCommands(project, folder), repeatable: true, releases_code: true },
    },
  }));
}

function deployCommands(project: Project, folder: ProjectFolder): Commands {
  const call = { by: 'node', program: 'cdk', from: 'aws-cdk', args: deploy } as const;
  const app = String(folder.json('cdk.json')['app']);
  const [, compiled] = /^node ([\w./-]+\.[cm]?js)$/.exec(app) ?? [];
  if (compiled && (!folder.hasFile(compiled) || folder.isIgnored(compiled)) && 'build' in scriptsOf(folder)) {
    const commands = commandsOf(project, folder, call);
    return { ...commands, setup: `(${commands.setup}) && ${packageManagerOf(project, folder).script.join(' ')} build` };
  }
  const [, script] = /\bpython[\d.]* ([\w./ -]+)$/.exec(app) ?? [];
  if (script === undefined) return commandsOf(project, folder, call);
  // The app must start with the Python that has its dependencies.
  const python = pythonLauncher(project, folder);
  const { run, setup, ...rest } = commandsOf(project, folder, {
    ...call,
    args: [...deploy, '--app', python.command(['python', script]).join(' ')],
  });
  return { ...rest, setup: [python.setup, ...(setup ? [setup] : [])].join(' && '), run };
}
