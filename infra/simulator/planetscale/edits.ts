import { z } from 'zod';
import { edit } from '../control/edit.ts';
import { findOrThrow } from '../control/lookup.ts';
import type { SimContext } from '../state/world.ts';
import { addBranch, addPassword, type PlanetScaleBranch } from './state.ts';

const branch = z.string();
const changes = z
  .strictObject({
    name: z.string(),
    production: z.boolean(),
    protected: z.boolean(),
    kind: z.enum(['mysql', 'postgresql']),
  })
  .partial();

/** Simulated user actions in PlanetScale's dashboard. */
export const planetScaleEdits = {
  'planetscale.create': edit(z.strictObject({ branch }), (input, scene) => ({
    id: addBranch(scene.world, branchIn(scene, 'main'), input.branch, 0).id,
  })),
  'planetscale.update': edit(changes.extend({ branch }), ({ branch: name, ...given }, scene) => ({
    id: Object.assign(branchIn(scene, name), given).id,
  })),
  'planetscale.delete': edit(z.strictObject({ branch }), (input, scene) => {
    const { branches } = scene.world.planetscale;
    branches.splice(branches.indexOf(branchIn(scene, input.branch)), 1);
    return {};
  }),
  'planetscale.deleteDatabase': edit(z.strictObject({}), (_input, scene) => {
    const { database } = branchIn(scene, 'main');
    scene.world.planetscale.branches = scene.world.planetscale.branches.filter((one) => one.database !== database);
    return {};
  }),
  'planetscale.password': edit(
    z.strictObject({ branch, name: z.string(), role: z.string().default('admin') }),
    ({ branch: name, ...given }, scene) => ({
      id: addPassword(scene.world.source, branchIn(scene, name), { ...given, createdAt: scene.now }).id,
    }),
  ),
  /** Deletes all of the branch's passwords. */
  'planetscale.revoke': edit(z.strictObject({ branch }), (input, scene) => ({
    deleted: branchIn(scene, input.branch).passwords.splice(0).length,
  })),
} as const;

const branchIn = ({ world }: SimContext, name: string): PlanetScaleBranch =>
  findOrThrow(`branch ${name}`, world.planetscale.branches, (one) => one.name === name);
