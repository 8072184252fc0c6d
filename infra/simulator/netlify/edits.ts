import { z } from 'zod';
import { edit } from '../control/edit.ts';
import { findOrThrow } from '../control/lookup.ts';
import type { SimContext } from '../state/world.ts';
import { addDeploy } from './deploys.ts';
import { buildOutcomes, demoSite, type NetlifySite } from './state.ts';
import { putValues } from './variables.ts';

const where = z.strictObject({ site: z.string().default(demoSite.site) });
const value = where.extend({
  key: z.string(),
  context: z.string().default('branch'),
  branch: z.string().optional(),
  value: z.string().nullable(),
  secret: z.boolean().default(false),
});

const siteIn = ({ world }: SimContext, site: string): NetlifySite =>
  findOrThrow(`Netlify site ${site}`, world.netlify.sites, ({ id }) => id === site);

/** Simulated user actions and build events at Netlify. */
export const netlifyEdits = {
  /** A null value deletes that context's value. */
  'netlify.set': edit(value, ({ site, key, context, branch, value, secret }, scene) => {
    const variable = putValues(scene, siteIn(scene, site), key, [
      { context, ...(branch && { context_parameter: branch }), value: value ?? '' },
    ]);
    if (value === null) variable.values.pop();
    variable.secret ||= secret;
    return {};
  }),
  'netlify.deleteSite': edit(where, ({ site }, scene) => {
    const { sites } = scene.world.netlify;
    sites.splice(sites.indexOf(siteIn(scene, site)), 1);
    return {};
  }),
  'netlify.push': edit(
    where.extend({ sha: z.string(), branch: z.string(), review: z.int().nullable().default(null) }),
    ({ site, ...source }, scene) => ({
      id: addDeploy(scene, siteIn(scene, site), { ...source, title: 'Push' }).id,
    }),
  ),
  /** Ends every running build. */
  'netlify.finish': edit(
    where.extend({ outcome: z.enum(buildOutcomes).default('ready') }),
    ({ site, outcome }, scene) => {
      for (const deploy of siteIn(scene, site).deploys)
        if (deploy.outcome === 'building') Object.assign(deploy, { outcome, endsAt: scene.now });
      return {};
    },
  ),
} as const;
