import { z } from 'zod';
import type { SimContext } from '../kit/context.ts';
import { milliseconds, unknownProjects } from '../kit/settings.ts';

export interface ContextValue {
  readonly context: string;
  readonly context_parameter?: string | undefined;
  readonly value: string;
}

export interface NetlifyVariable {
  readonly key: string;
  secret: boolean;
  values: (ContextValue & { readonly id: string })[];
  updatedAt: number;
}

export const buildOutcomes = ['building', 'ready', 'error', 'skipped'] as const;
type BuildOutcome = (typeof buildOutcomes)[number];

export interface NetlifyDeploy {
  readonly id: string;
  readonly sha: string;
  readonly branch: string;
  readonly review: number | null;
  readonly title: string;
  readonly createdAt: number;
  endsAt: number;
  outcome: BuildOutcome | 'canceled';
}

export interface NetlifySite {
  readonly id: string;
  readonly name: string;
  readonly productionBranch: string;
  variables: NetlifyVariable[];
  /** Newest first. */
  readonly deploys: NetlifyDeploy[];
}

export const settings = z.strictObject({
  unknownProjects,
  /** How a build ends, and after how long. */
  outcome: z.enum(buildOutcomes),
  outcomeMs: milliseconds,
  /** Cancels every build of a commit that was built before. */
  ignoreCommand: z.boolean().optional(),
});

export interface NetlifyState {
  readonly settings: z.output<typeof settings>;
  readonly sites: NetlifySite[];
}

export type Context = SimContext<NetlifyState>;

export const demoSite = { site: '3970e0fe-8564-4903-9a55-c5f8de49fb8b', account: 'acme' } as const;

export const demoNetlify = (): NetlifyState => ({
  settings: { unknownProjects: 'refuse', outcome: 'building', outcomeMs: 0 },
  sites: [{ id: demoSite.site, name: 'storefront', productionBranch: 'main', variables: [], deploys: [] }],
});
