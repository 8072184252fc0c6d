import { z } from 'zod';
import { edit } from '../control/edit.ts';
import { findOrThrow, neonProject } from '../control/lookup.ts';
import { numeric } from '../state/ids.ts';
import type { SimContext } from '../state/world.ts';
import { createBranch, dropBranch, password } from './branches.ts';
import type { NeonBranch, NeonProject } from './state.ts';

const project = z.string().optional();
/** A branch by name or id. */
const branch = z.string();

/** Simulated user actions in Neon's console. */
export const neonEdits = {
  'neon.create': edit(
    z.strictObject({ project, name: z.string(), parent: branch.optional(), endpoint: z.boolean().default(true) }),
    (input, scene) => {
      const owner = neonProject(scene, input.project);
      return { id: grow(scene, owner, input.name, input.parent, input.endpoint).id };
    },
  ),
  'neon.rename': edit(z.strictObject({ project, branch, to: z.string() }), (input, scene) => {
    const found = branchIn(neonProject(scene, input.project), input.branch);
    found.name = input.to;
    found.updatedAt = scene.now;
    return { id: found.id };
  }),
  'neon.deleteProject': edit(z.strictObject({ project }), (input, scene) => {
    const { projects } = scene.world.neon;
    projects.splice(projects.indexOf(neonProject(scene, input.project)), 1);
    return {};
  }),
  'neon.delete': edit(z.strictObject({ project, branch }), (input, scene) => {
    const owner = neonProject(scene, input.project);
    const found = branchIn(owner, input.branch);
    dropBranch(scene, owner, found);
    return { id: found.id };
  }),
  /** Deletes and recreates the branch, giving it a new id and host. */
  'neon.recreate': edit(z.strictObject({ project, branch }), (input, scene) => {
    const owner = neonProject(scene, input.project);
    const found = branchIn(owner, input.branch);
    dropBranch(scene, owner, found);
    return { id: grow(scene, owner, found.name, found.parentId, found.endpoints.length > 0).id };
  }),
  'neon.rotate': edit(z.strictObject({ project, branch }), (input, scene) => {
    const found = branchIn(neonProject(scene, input.project), input.branch);
    for (const role of found.roles) role.password = password(scene);
    return { id: found.id };
  }),
  /** Adds a database, and its owner if there is no such role. */
  'neon.database': edit(
    z.strictObject({ project, branch, name: z.string(), owner: z.string() }),
    ({ name, owner, ...input }, scene) => {
      const found = branchIn(neonProject(scene, input.project), input.branch);
      if (!found.roles.some((role) => role.name === owner))
        found.roles.push({ name: owner, password: password(scene), createdAt: scene.now });
      found.databases.push({ id: numeric(scene.world.source, 900_000), name, owner, createdAt: scene.now });
      return { id: found.id };
    },
  ),
  'neon.protect': edit(z.strictObject({ project, branch }), (input, scene) => {
    const found = branchIn(neonProject(scene, input.project), input.branch);
    found.protected = true;
    return { id: found.id };
  }),
} as const;

function grow(
  scene: SimContext,
  owner: NeonProject,
  name: string,
  parent: string | undefined,
  endpoint: boolean,
): NeonBranch {
  const from =
    parent === undefined
      ? findOrThrow('default branch', owner.branches, (each) => each.isDefault)
      : branchIn(owner, parent);
  return createBranch(scene, owner, {
    name,
    parent: from,
    endpoints: endpoint ? ['read_write'] : [],
    protected: false,
    annotation: {},
  }).branch;
}

function branchIn(owner: NeonProject, wanted: string): NeonBranch {
  return findOrThrow(
    `branch ${wanted} in ${owner.id}`,
    owner.branches,
    (each) => each.name === wanted || each.id === wanted,
  );
}
