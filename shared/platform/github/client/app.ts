import { z } from 'zod';
import type { Delivery } from '../../../ports/code-host.ts';
import { type AppKey, asApp } from './as-app.ts';
import { appDeliveries } from './deliveries.ts';
import type { GithubSend } from './send.ts';

/** https://docs.github.com/rest/apps/apps#get-the-authenticated-app */
const appResponse = z.object({
  slug: z.string(),
  permissions: z.record(z.string(), z.string()),
  events: z.array(z.string()),
});
/** The secret is masked or absent. https://docs.github.com/rest/apps/webhooks#get-a-webhook-configuration-for-an-app */
const hookResponse = z.object({
  url: z.string().optional(),
  content_type: z.string().optional(),
  secret: z.string().optional(),
  insecure_ssl: z.coerce.string().default('0'),
});
const installationsResponse = z.array(
  z.object({
    account: z.object({ login: z.string(), type: z.string().optional() }).nullable(),
    permissions: z.record(z.string(), z.string()),
    events: z.array(z.string()),
    suspended_at: z.string().nullish(),
  }),
);

/** A busy organisation has hundreds of thousands a day. */
export const maxDeliveriesRead = 1000;

export type AppDescription = z.infer<typeof appResponse>;
export type HookDescription = z.infer<typeof hookResponse>;
export type Installation = z.infer<typeof installationsResponse>[number];

/** Reads the GitHub App's own configuration. Throws the same errors as `asApp`. */
export interface GithubApp {
  describe(): Promise<AppDescription>;
  hook(): Promise<HookDescription>;
  /** Returns the first 100 installations. */
  installations(): Promise<readonly Installation[]>;
  /** Lists up to {@link maxDeliveriesRead} webhook deliveries since a time in epoch ms, newest first. */
  deliveriesSince(moment: number): Promise<readonly Delivery[]>;
}

export function githubApp(key: AppKey, send: GithubSend): GithubApp {
  const request = asApp(key, send);
  return {
    describe: () => request('GET /app', {}, appResponse),
    hook: () => request('GET /app/hook/config', {}, hookResponse),
    async deliveriesSince(moment) {
      const found: Delivery[] = [];
      for await (const delivery of appDeliveries(key, send).since(moment))
        if (found.push(delivery) >= maxDeliveriesRead) break;
      return found;
    },
    installations: () => request('GET /app/installations', { per_page: 100 }, installationsResponse),
  };
}
