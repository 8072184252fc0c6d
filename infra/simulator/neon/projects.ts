import { numeric, wordy } from '../state/ids.ts';
import type { SimContext } from '../state/world.ts';
import { password } from './branches.ts';
import type { NeonProject } from './state.ts';

/** Finds the project, creating it if `unknownProjects` allows. */
export function findProject(scene: SimContext, id: string): NeonProject | undefined {
  const { projects, settings } = scene.world.neon;
  return (
    projects.find((each) => each.id === id) ??
    (settings.unknownProjects === 'make' ? makeProject(scene, id) : undefined)
  );
}

/** Creates a project with Neon's defaults: a `main` branch, an endpoint, a role and a database. */
function makeProject(scene: SimContext, id: string): NeonProject {
  const { source, neon } = scene.world;
  const at = scene.now;
  const project: NeonProject = {
    id,
    name: id,
    region: 'aws-eu-central-1',
    createdAt: at,
    operations: [],
    branches: [
      {
        id: `br-${wordy(source)}`,
        name: 'main',
        parentId: undefined,
        isDefault: true,
        protected: false,
        createdAt: at,
        updatedAt: at,
        readyAt: at,
        annotation: {},
        endpoints: [{ id: `ep-${wordy(source)}`, type: 'read_write', createdAt: at }],
        roles: [{ name: 'neondb_owner', password: password(scene), createdAt: at }],
        databases: [{ id: numeric(source, 900_000), name: 'neondb', owner: 'neondb_owner', createdAt: at }],
      },
    ],
  };
  neon.projects.push(project);
  return project;
}
