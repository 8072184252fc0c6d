import { LockkeeperError } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import { createDeployment, type Deployment } from './deployment.ts';
import { findProject, type GitLink, projectOf, requireCustomEnvironment } from './project.ts';

/** Starts a build of the commit from the project's linked repository. @throws LockkeeperError PROVIDER_INVALID if no repository is linked. */
export async function startBuild(call: OpCall, target: string, sha: string = call.context.sha): Promise<Deployment> {
  const project = await findProject(call, projectOf(call));
  if (!project.link) {
    throw new LockkeeperError({
      code: 'PROVIDER_INVALID',
      message: `Cannot build Vercel project \`${project.name}\`: it has no linked Git repository. Connect one under Settings, Git.`,
      details: { adapter: 'vercel' },
    });
  }
  const gitSource = { ...sourceOf(project.link), ref: call.context.branch, sha };
  const custom = await requireCustomEnvironment(call, target);
  // Vercel builds a preview if no target is given.
  return createDeployment(call, {
    name: project.name,
    project: project.id,
    gitSource,
    ...(target === 'production' ? { target } : {}),
    ...(custom === undefined ? {} : { customEnvironmentSlugOrId: custom }),
  });
}

function sourceOf(link: GitLink): Record<string, unknown> {
  switch (link.type) {
    case 'gitlab':
      return { type: link.type, projectId: link.projectId };
    case 'bitbucket':
      return { type: link.type, repoUuid: link.uuid, workspaceUuid: link.workspaceUuid };
    default:
      return { type: link.type, repoId: link.repoId };
  }
}
