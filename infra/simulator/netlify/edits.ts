import { z } from 'zod';
import { editsOf, findOrThrow, takeOut } from '../kit/edit.ts';
import { addDeploy } from './deploys.ts';
import { buildOutcomes, type Context, demoSite, type NetlifySite } from './state.ts';
import { putValues } from './variables.ts';

const edit = editsOf<Context>();
const where = z.strictObject({ site: z.string().default(demoSite.site) });
const value = where.extend({
  key: z.string(),
  context: z.string().default('branch'),
  branch: z.string().optional(),
  value: z.string().nullable(),
  secret: z.boolean().default(false),
});

const siteIn = ({ state }: Context, site: string): NetlifySite =>
  findOrThrow(`Netlify site ${site}`, state.sites, ({ id }) => id === site);

/** Simulated user actions and build events at Netlify. */
export const netlifyEdits = {
  /** A null value deletes that context's value. */
  'netlify.set': edit(value, ({ site, key, context, branch, value, secret }, ctx) => {
    const variable = putValues(ctx, siteIn(ctx, site), key, [
      { context, ...(branch && { context_parameter: branch }), value: value ?? '' },
    ]);
    if (value === null) variable.values.pop();
    variable.secret ||= secret;
  }),
  /** Adds a site whose id is its name. */
  'netlify.addSite': edit(z.strictObject({ name: z.string() }), ({ name }, ctx) => {
    ctx.state.sites.push({ id: name, name, productionBranch: 'main', variables: [], deploys: [] });
  }),
  'netlify.deleteSite': edit(where, ({ site }, ctx) => {
    takeOut(ctx.state.sites, siteIn(ctx, site));
  }),
  'netlify.push': edit(
    where.extend({ sha: z.string(), branch: z.string(), review: z.int().nullable().default(null) }),
    ({ site, ...source }, ctx) => ({ id: addDeploy(ctx, siteIn(ctx, site), { ...source, title: 'Push' }).id }),
  ),
  /** Ends every running build. */
  'netlify.finish': edit(
    where.extend({ outcome: z.enum(buildOutcomes).default('ready') }),
    ({ site, outcome }, ctx) => {
      for (const deploy of siteIn(ctx, site).deploys)
        if (deploy.outcome === 'building') Object.assign(deploy, { outcome, endsAt: ctx.now });
    },
  ),
} as const;
