import { z } from 'zod';
import { edit } from '../control/edit.ts';
import { findOrThrow } from '../control/lookup.ts';
import type { SimContext } from '../state/world.ts';
import { demoPages, type PagesConfig } from './state.ts';

const where = z.strictObject({
  project: z.string().default(demoPages.project),
  target: z.enum(['preview', 'production']).default('preview'),
});

const configAt = ({ project, target }: z.output<typeof where>, { world }: SimContext): PagesConfig =>
  findOrThrow(`Pages project ${project}`, world.cloudflare.projects, ({ name }) => name === project).configs[target];

/** Simulated user actions at Cloudflare. */
export const cloudflareEdits = {
  /** A null value deletes the variable. */
  'cloudflare.set': edit(
    where.extend({ key: z.string(), value: z.string().nullable(), secret: z.boolean().optional() }),
    (input, scene) => {
      const { env_vars } = configAt(input, scene);
      if (input.value === null) delete env_vars[input.key];
      else env_vars[input.key] = { type: input.secret ? 'secret_text' : 'plain_text', value: input.value };
      return {};
    },
  ),
  'cloudflare.deleteProject': edit(where, ({ project }, { world: { cloudflare } }) => {
    cloudflare.projects.splice(
      cloudflare.projects.indexOf(
        findOrThrow(`Pages project ${project}`, cloudflare.projects, ({ name }) => name === project),
      ),
      1,
    );
    return {};
  }),
  /** Configures the project with a Wrangler file. */
  'cloudflare.wrangler': edit(where.extend({ hash: z.string() }), (input, scene) => {
    configAt(input, scene).wrangler_config_hash = input.hash;
    return {};
  }),
} as const;
