import { mixed, numeric } from '../kit/ids.ts';
import type { Context, VercelProject } from './state.ts';

/** Finds the project by id or name, creating it if `unknownProjects` allows. */
export function findProject(ctx: Context, wanted: string, team: string | null): VercelProject | undefined {
  const { projects, settings } = ctx.state;
  const found = projects.find((each) => each.id === wanted || each.name === wanted);
  return found ?? (settings.unknownProjects === 'make' ? makeProject(ctx, wanted, team) : undefined);
}

/** A project that is linked to a repository of its name. */
function makeProject(ctx: Context, wanted: string, team: string | null): VercelProject {
  const { source, state } = ctx;
  const isId = wanted.startsWith('prj_');
  const name = isId ? wanted.slice('prj_'.length).toLowerCase() : wanted;
  const project: VercelProject = {
    id: isId ? wanted : `prj_${mixed(source, 28)}`,
    name,
    accountId: team ?? `team_${mixed(source, 24)}`,
    createdAt: ctx.moment(),
    link: { org: 'acme', repo: name, repoId: numeric(source, 720_000_000), productionBranch: 'main' },
    variables: [],
    deployments: [],
  };
  state.projects.push(project);
  return project;
}
