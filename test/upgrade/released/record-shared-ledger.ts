/**
 * Records a repository whose two named plans share one local ledger, with a release's own CLI:
 * `node record-shared-ledger.ts <checkout of the release> <archive.tar.gz>`.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SimState } from '../../../infra/simulator/registry/state.ts';
import { recordingRepository } from './recording-repository.ts';

const [checkout = '.', archive = 'folder.tar.gz'] = process.argv.slice(2);
const { folder, git, commit, lockkeeper, pack } = recordingRepository(checkout);

const providers = `version: 1
providers:
  neon: { project: calm-river-12345678 }
  vercel: { project: storefront }
  http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } }
changes:
`;
const shop = (
  mode: string,
): string => `${providers}  - { id: db, adapter: neon, op: branch, name: "shop/\${ctx.scope}" }
  - { id: vars, adapter: vercel, op: env, environments: [preview], values: { SHOP_URL: { from: db.connection_string } } }
  - { id: banner, adapter: vercel, op: env, environments: [preview], values: { BANNER: sale } }
  - { id: settings, adapter: vercel, op: env, environments: [production], values: { MODE: ${mode} } }
`;
const retired =
  '  - { id: retired, adapter: neon, op: branch, environments: [preview], name: "retired/${ctx.scope}" }\n';
const billing = `${providers}  - { id: db, adapter: neon, op: branch, name: "billing/\${ctx.scope}" }
  - id: payments
    recipe: stripe.webhook_endpoint
    environments: [preview]
    name: billing-\${ctx.slug}
    url: https://billing.acme.example
    enabled_events: [checkout.session.completed]
  - { id: signing, adapter: vercel, op: env, environments: [preview], values: { STRIPE_WEBHOOK_SECRET: { from: payments.secret } } }
  - id: purge
    adapter: http
    op: action
    environments: [preview]
    api: cdn
    request: { path: /purges, body: { prefix: /billing } }
    outputs: { ticket: /id }
    undo: { path: "/purges/{ticket}/cancellations" }
`;

interface Document {
  readonly digest: string;
  readonly receipt?: { readonly status: string };
}
const run = async (plan: string, ...args: string[]): Promise<Document> =>
  (await lockkeeper(...args, '--sim', '--plan', `${plan}/release.plan.yaml`)) as Document;
const completes = (document: unknown): void =>
  assert.equal((document as Document).receipt?.status, 'complete', JSON.stringify(document));

commit({
  'lockkeeper.yaml': `version: 1
environments:
  preview: { http_hosts: [api.cdn.example, api.stripe.com] }
plans:
  - { name: shop, path: shop/release.plan.yaml }
  - { name: billing, path: billing/release.plan.yaml }
`,
  'shop/release.plan.yaml': shop('classic') + retired,
  'billing/release.plan.yaml': billing,
});
for (const plan of ['shop', 'billing'])
  completes(await lockkeeper('approve', (await run(plan, 'apply', '--env', 'production')).digest, '--sim'));

// Somebody set BANNER by hand, so the preview has to adopt it.
const cloudFile = join(folder, '.lockkeeper/sim/cloud.json');
const cloud = JSON.parse(readFileSync(cloudFile, 'utf8')) as SimState;
const variables = cloud.vercel.projects[0]?.variables ?? [];
assert(variables[0]);
variables.push({
  ...variables[0],
  id: 'bAnNeR0000000001',
  key: 'BANNER',
  value: 'original',
  type: 'encrypted',
  target: ['preview'],
  gitBranch: 'topic',
});
writeFileSync(cloudFile, JSON.stringify(cloud));

git('checkout', '--quiet', '-b', 'topic');
await run('shop', 'apply', '--pr', '3');
completes(await run('shop', 'adopt', 'banner', '--pr', '3'));
commit({ 'shop/release.plan.yaml': shop('classic') });
completes(await run('shop', 'apply', '--pr', '3'));
// This marks all of the shop's entries as orphans. Only `retired` is one.
completes(await run('billing', 'apply', '--pr', '3'));

git('checkout', '--quiet', 'main');
git('merge', '--quiet', 'topic');
commit({ 'shop/release.plan.yaml': shop('modern') });
const pending = await run('shop', 'apply', '--env', 'production');
assert(pending.digest);
pack(archive, { pending });
