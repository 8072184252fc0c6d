import { mixed, numeric } from '../state/ids.ts';
import type { SimContext } from '../state/world.ts';
import type { VercelProject } from './state.ts';

/** Finds the project by id or name, creating it if `unknownProjects` allows. */
export function findProject(scene: SimContext, wanted: string, team: string | null): VercelProject | undefined {
  const { projects, settings } = scene.world.vercel;
  const found = projects.find((each) => each.id === wanted || each.name === wanted);
  return found ?? (settings.unknownProjects === 'make' ? makeProject(scene, wanted, team) : undefined);
}

/** A project that is linked to a repository of its name. */
function makeProject(scene: SimContext, wanted: string, team: string | null): VercelProject {
  const { source, vercel } = scene.world;
  const isId = wanted.startsWith('prj_');
  const name = isId ? wanted.slice('prj_'.length).toLowerCase() : wanted;
  const project: VercelProject = {
    id: isId ? wanted : `prj_${mixed(source, 28)}`,
    name,
    accountId: team ?? `team_${mixed(source, 24)}`,
    createdAt: scene.moment(),
    link: { org: 'acme', repo: name, repoId: numeric(source, 720_000_000), productionBranch: 'main' },
    variables: [],
    deployments: [],
  };
  vercel.projects.push(project);
  return project;
}
