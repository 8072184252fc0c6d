import { z } from 'zod';
import type { SimContext } from '../kit/context.ts';
import { unknownProjects } from '../kit/settings.ts';

export interface PagesConfig {
  env_vars: Record<string, { readonly type: 'plain_text' | 'secret_text'; readonly value: string }>;
  wrangler_config_hash?: string | undefined;
}

interface PagesDeployment {
  readonly sha: string;
  readonly branch: string;
  readonly target: 'preview' | 'production';
  readonly state: 'building' | 'built' | 'ready' | 'failed' | 'skipped';
  readonly createdAt: number;
}

export interface PagesProject {
  readonly account: string;
  readonly name: string;
  readonly configs: Record<'preview' | 'production', PagesConfig>;
  /** Oldest first. */
  deployments?: PagesDeployment[];
}

export const settings = z.strictObject({ unknownProjects });

export interface CloudflareState {
  readonly settings: z.output<typeof settings>;
  readonly projects: PagesProject[];
}

export type Context = SimContext<CloudflareState>;

export const demoPages = { account: '5f1d0c9e8b7a46352413f0e9d8c7b6a5', project: 'storefront' } as const;
export const newProject = (account: string, name: string): PagesProject => ({
  account,
  name,
  configs: { preview: { env_vars: {} }, production: { env_vars: {} } },
});
export const demoCloudflare = (): CloudflareState => ({
  settings: { unknownProjects: 'refuse' },
  projects: [newProject(demoPages.account, demoPages.project)],
});
