import type { Params } from '../../../shared/model/config/plan.ts';

export interface RecipeCase {
  /** The value of its credentials, if not any text will do. */
  readonly credential?: string;
  /** Added to the example line, so that optional parameters are sent too. */
  readonly params?: Params;
  /** A change that must update the resource in place. */
  readonly update?: Params;
  /** Destroy leaves the resource at the provider. */
  readonly remains?: true;
}

const secret = { secret: 'env://SIGNING_SECRET' };
const variable = 'PR_${ctx.pr.number}';

export const cases: Readonly<Record<string, RecipeCase>> = {
  'cloudflare.dns_cname': { params: { comment: 'Preview', ttl: 300 }, update: { target: 'other.example.net' } },
  'datadog.synthetic_api_test': { params: { tags: ['team:web'] }, update: { tick_every: 60 } },
  'firebase.authorized_domain': { credential: 'simulated-key' },
  'fly_machines.app': { params: { network: 'previews' } },
  'github.repo_webhook': { params: { secret }, update: { events: ['issues', 'push'] } },
  'heroku.app': { params: { team: 'shop', region: 'eu', stack: 'container' } },
  'heroku.config_var': { params: { app: 'shop', key: variable }, update: { value: 'new' } },
  'keycloak.client': {
    params: { name: 'Shop', description: 'Preview', web_origins: ['+'], enabled: true, service_account: true },
    update: { redirect_uris: ['https://a.example.com/callback', 'https://b.example.com/callback'] },
  },
  'keycloak.public_client': { update: { enabled: false } },
  'okta.trusted_origin': { update: { name: 'renamed' } },
  'posthog.release_condition': { params: { variant: 'test' }, update: { rollout_percentage: 50 } },
  'postmark.server': {
    params: { color: 'Green', inbound_hook_url: 'https://example.com/mail' },
    update: { track_opens: true },
  },
  'railway.variable': { params: { name: variable, service_id: 'web', skip_deploys: true }, update: { value: 'new' } },
  'render.env_var': { params: { key: variable }, update: { value: 'new' } },
  'render.web_service': { params: { dockerfile_path: './Dockerfile', plan: 'starter', region: 'frankfurt' } },
  'resend.api_key': { params: { domain_id: 'domain-1' } },
  'resend.webhook': { update: { events: ['email.sent'] } },
  'sentry.deploy': { params: { version: '1.0', url: 'https://example.com' }, remains: true },
  'sentry.release': {
    params: { version: 'shop@${ctx.slug}', ref: 'main', url: 'https://example.com/1', destroy: 'delete' },
    update: { url: 'https://example.com/2' },
  },
  'statsig.gate_rule': { params: { environment_names: ['staging'] }, update: { pass_percentage: 12.5 } },
  'stripe.coupon': {
    params: { name: 'Trial', duration: 'repeating', duration_in_months: 3 },
    update: { name: 'Welcome' },
  },
  'stripe.price': { params: { interval: 'month', nickname: 'Monthly' }, update: { nickname: 'Standard' } },
  'stripe.product': { params: { description: 'For teams' }, update: { name: 'Business plan' }, remains: true },
  'stripe.webhook_endpoint': { params: { description: 'Preview' }, update: { url: 'https://rebuilt.example.com' } },
  'svix.endpoint': { params: { secret, event_types: ['order.paid'] }, update: { disabled: true } },
  'turso.database_branch': { params: { timestamp: '2026-01-01T00:00:00Z' } },
  'unleash.flag_strategy': { update: { rollout: '25' } },
  'upstash.redis_database': { params: { read_regions: ['us-east-1'], plan: 'payg', eviction: true } },
};
