import { z } from 'zod';
import { fixture } from '../fixture.ts';

/** A deployed installation's stores, and the Terraform state of each workspace as the in-memory tool had it. */
export const deployedFixture = fixture.extend({
  terraform: z.record(
    z.string(),
    z.strictObject({ lineage: z.string(), serial: z.int(), resources: z.record(z.string(), z.string()) }),
  ),
});

export const policy: string = JSON.stringify({
  version: 1,
  environments: {
    preview: { stacks: {} },
    production: { stacks: {}, approvers: [{ github: 'kim', aws: 'arn:aws:iam::123456789012:user/kim' }] },
  },
});

/** The preview applies the Terraform line and waits for a deployment. Production plans the Terraform line and waits for approval. */
export const changes: Record<string, unknown>[] = [
  {
    id: 'net',
    adapter: 'terraform',
    op: 'root',
    path: 'infra/net',
    workspace: '${ctx.scope}',
    variables: { size: 'small', token: { secret: 'env://STRIPE_KEY' } },
  },
  { id: 'made', environments: ['preview'], things: { first: '1' } },
  { id: 'deployed', environments: ['preview'], things: { second: { from: 'made.url' } } },
];
