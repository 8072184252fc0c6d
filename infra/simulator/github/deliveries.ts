import { iso } from '../kit/context.ts';
import { numeric } from '../kit/ids.ts';
import { type Json, numberOf, type SimRequest, type SimResponse } from '../kit/message.ts';
import { notFound } from './errors.ts';
import type { Context, Delivery } from './state.ts';
import type { Webhook } from './webhook.ts';

export function recordDelivery(ctx: Context, hook: Webhook, guid: string, status: number, redelivery = false): void {
  const { state, source } = ctx;
  const action = typeof hook.payload['action'] === 'string' ? hook.payload['action'] : null;
  const id = numeric(source, 17_300_000_000);
  state.deliveries ??= [];
  state.deliveries.push({ id, guid, at: ctx.moment(), redelivery, status, event: hook.event, action });
}

/** `GET /app/hook/deliveries`: newest first, a cursor leads to the older ones. */
export function listDeliveries(request: SimRequest, ctx: Context): SimResponse {
  const all = (ctx.state.deliveries ?? []).toReversed();
  const size = Math.min(numberOf(request.query, 'per_page', 30, 1, 100), ctx.state.settings.pageSize);
  const [, at = '0'] = /^v1_(\d+)$/.exec(request.query.get('cursor') ?? '') ?? [];
  const from = Number(at);
  const next = from + size;
  const query = new URLSearchParams({ per_page: String(size), cursor: `v1_${next}` });
  const link: Record<string, string> =
    next < all.length ? { link: `<${ctx.url}${request.path}?${query}>; rel="next"` } : {};
  return { status: 200, headers: link, body: all.slice(from, next).map((one) => deliveryShape(ctx, one)) };
}

/** Queues a redelivery, which `control.tellAgain` performs. */
export function requestRedelivery(request: SimRequest, ctx: Context): SimResponse {
  const { state } = ctx;
  const id = Number(request.params['delivery']);
  if (!state.deliveries?.some((each) => each.id === id)) return notFound();
  state.askedAgain = [...(state.askedAgain ?? []), id];
  return { status: 202 };
}

function deliveryShape(ctx: Context, { id, guid, at, redelivery, status, event, action }: Delivery): Json {
  const { state } = ctx;
  return {
    id,
    guid,
    delivered_at: iso(at),
    redelivery,
    duration: 0.27,
    status: status === 0 ? 'failed to connect to host' : status < 300 ? 'OK' : `Invalid HTTP Response: ${status}`,
    status_code: status,
    event,
    action,
    installation_id: state.app.installationId,
    repository_id: state.repositories[0]?.id ?? null,
    throttled_at: null,
  };
}
