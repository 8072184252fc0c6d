import { z } from 'zod';
import { editsOf, findOrThrow, takeOut } from '../kit/edit.ts';
import { type Context, demoPages, type PagesConfig, type PagesProject } from './state.ts';

const edit = editsOf<Context>();
const where = z.strictObject({
  project: z.string().default(demoPages.project),
  target: z.enum(['preview', 'production']).default('preview'),
});

const projectIn = ({ state }: Context, project: string): PagesProject =>
  findOrThrow(`Pages project ${project}`, state.projects, ({ name }) => name === project);

const configAt = ({ project, target }: z.output<typeof where>, ctx: Context): PagesConfig =>
  projectIn(ctx, project).configs[target];

/** Simulated user actions at Cloudflare. */
export const cloudflareEdits = {
  /** A null value deletes the variable. */
  'cloudflare.set': edit(
    where.extend({ key: z.string(), value: z.string().nullable(), secret: z.boolean().optional() }),
    (input, ctx) => {
      const { env_vars } = configAt(input, ctx);
      if (input.value === null) delete env_vars[input.key];
      else env_vars[input.key] = { type: input.secret ? 'secret_text' : 'plain_text', value: input.value };
    },
  ),
  /** Adds a deployment of a commit in the given state. */
  'cloudflare.deploy': edit(
    where.extend({
      sha: z.string(),
      branch: z.string(),
      state: z.enum(['building', 'built', 'ready', 'failed', 'skipped']).default('ready'),
    }),
    ({ project, ...deployment }, ctx) => {
      const found = projectIn(ctx, project);
      found.deployments = [...(found.deployments ?? []), { ...deployment, createdAt: ctx.now }];
    },
  ),
  'cloudflare.deleteProject': edit(where, ({ project }, ctx) => {
    takeOut(ctx.state.projects, projectIn(ctx, project));
  }),
  /** Configures the project with a Wrangler file. */
  'cloudflare.wrangler': edit(where.extend({ hash: z.string() }), (input, ctx) => {
    configAt(input, ctx).wrangler_config_hash = input.hash;
  }),
} as const;
