import { z } from 'zod';
import type { SimContext } from '../kit/context.ts';
import type { Json } from '../kit/message.ts';

export const settings = z.strictObject({
  /** Every app client and bucket exists. */
  anyParent: z.boolean(),
  /** How many reads after a write still return a bucket's former CORS rules. */
  staleReads: z.int().min(0),
  /** Refuses a change of type in a hierarchy, and a deleted parameter's name for 30 seconds (W7). */
  strictParameters: z.boolean().optional(),
});

interface Bucket {
  /** The XML inside each `CORSRule`. */
  rules: string[];
  stale?: { rules: string[]; reads: number };
}

export interface AwsState {
  /** By region and name. */
  readonly parameters: Record<string, Json>;
  /** When each parameter was deleted, in epoch ms. Kept only with `strictParameters`. */
  deletedAt?: Record<string, number>;
  /** By `<pool>/<client>`. */
  readonly clients: Record<string, Json>;
  readonly buckets: Record<string, Bucket>;
  readonly settings: z.output<typeof settings>;
}

export type Context = SimContext<AwsState>;

export const demoAws = {
  account: '000000000000',
  pool: 'eu-west-1_Shop',
  client: 'web',
  bucket: 'shop-uploads',
} as const;

export const seedAws = (): AwsState => ({
  settings: { anyParent: false, staleReads: 0 },
  parameters: {},
  clients: {
    [`${demoAws.pool}/${demoAws.client}`]: {
      ClientName: 'Storefront',
      ClientSecret: 'cognito-client-secret',
      CallbackURLs: ['https://storefront.acme.example/in'],
      AllowedOAuthFlows: ['code'],
      AllowedOAuthFlowsUserPoolClient: true,
      RefreshTokenValidity: 7,
    },
  },
  buckets: { [demoAws.bucket]: { rules: [] } },
});
