import { z } from 'zod';
import type { Delivery, HostDeliveries } from '../../../ports/code-host.ts';
import { type AppKey, sendAsApp } from './as-app.ts';
import { type GithubResponse, type GithubSend, parseGithubResponse } from './send.ts';

/** https://docs.github.com/en/rest/apps/webhooks#list-deliveries-for-an-app-webhook */
const page = z.array(
  z.object({
    id: z.union([z.int(), z.string().regex(/^\d+$/)]).transform(String),
    guid: z.string().min(1),
    delivered_at: z.string().refine((text) => !Number.isNaN(Date.parse(text))),
    status_code: z.int(),
    event: z.string().optional(),
    action: z.string().nullish(),
    redelivery: z.boolean().optional(),
  }),
);

/** Lists and redelivers the App's webhooks. Pages are fetched lazily. */
export function appDeliveries(key: AppKey, send: GithubSend): HostDeliveries {
  const call = sendAsApp(key, send);
  return {
    async *since(moment) {
      for (let cursor: string | undefined; ;) {
        const route = 'GET /app/hook/deliveries';
        const response = await call(route, { per_page: 100, ...(cursor === undefined ? {} : { cursor }) });
        const deliveries = parseGithubResponse(withWideIds(response), page, route).map(deliveryOf);
        yield* deliveries.filter(({ at }) => at >= moment);
        cursor =
          response.next === undefined ? undefined : (URL.parse(response.next)?.searchParams.get('cursor') ?? undefined);
        if (cursor === undefined || deliveries.some(({ at }) => at < moment)) return;
      }
    },
    redeliver: async (id) => void (await call('POST /app/hook/deliveries/{delivery}/attempts', { delivery: id })),
  };
}

/** Quotes 64-bit ids, which JSON.parse would round. */
function withWideIds(response: GithubResponse): GithubResponse {
  const text = Buffer.from(response.bytes).toString('utf8');
  return { ...response, bytes: Buffer.from(text.replace(/("id"\s*:\s*)(\d{16,})/g, '$1"$2"')) };
}

const deliveryOf = ({ id, guid, delivered_at, status_code, ...kind }: z.infer<typeof page>[number]): Delivery => ({
  id,
  guid,
  at: Date.parse(delivered_at),
  status: status_code,
  ...kind,
});
