import { z } from 'zod';
import type { SimContext } from '../kit/context.ts';
import { unknownProjects } from '../kit/settings.ts';

export interface FlagTarget {
  readonly kind: string;
  readonly key: string;
  /** Index into the flag's variations. */
  readonly variation: number;
}

export interface FeatureFlag {
  readonly project: string;
  readonly key: string;
  readonly variations: { readonly _id: string; readonly name?: string | undefined; readonly value: unknown }[];
  readonly environments: Record<string, { on: boolean; targets: FlagTarget[] }>;
}

export const settings = z.strictObject({
  unknownProjects,
  /** This and `requireApproval` list environment keys. */
  critical: z.array(z.string()),
  requireApproval: z.array(z.string()),
});

export interface LaunchDarklyState {
  readonly settings: z.output<typeof settings>;
  readonly flags: FeatureFlag[];
}

export type Context = SimContext<LaunchDarklyState>;

export const demoFlags = { project: 'storefront', environment: 'test' } as const;

type NewVariation = Omit<FeatureFlag['variations'][number], '_id'>;

export const newFlag = (
  project: string,
  key: string,
  variations: readonly NewVariation[] = [{ value: true }, { value: false }],
): FeatureFlag => ({
  project,
  key,
  variations: variations.map((variation, index) => ({ ...variation, _id: `${key}-variation-${index}` })),
  environments: { test: { on: true, targets: [] }, production: { on: false, targets: [] } },
});

export const demoLaunchDarkly = (): LaunchDarklyState => ({
  settings: { unknownProjects: 'refuse', critical: ['production'], requireApproval: [] },
  flags: [newFlag(demoFlags.project, 'new-checkout'), newFlag(demoFlags.project, 'lockkeeper-test')],
});
