import { numeric } from '../kit/ids.ts';
import { password, wordy } from './branches.ts';
import { type Context, type NeonProject, newProject } from './state.ts';

/** Finds the project, creating it if `unknownProjects` allows. */
export function findProject(ctx: Context, id: string): NeonProject | undefined {
  const { projects, settings } = ctx.state;
  return (
    projects.find((each) => each.id === id) ?? (settings.unknownProjects === 'make' ? makeProject(ctx, id) : undefined)
  );
}

function makeProject(ctx: Context, id: string): NeonProject {
  const project = newProject(id, id, ctx.now, {
    id: `br-${wordy(ctx.source)}`,
    endpoint: `ep-${wordy(ctx.source)}`,
    password: password(ctx),
    database: numeric(ctx.source, 900_000),
  });
  ctx.state.projects.push(project);
  return project;
}
