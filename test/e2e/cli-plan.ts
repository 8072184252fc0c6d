import { demo } from '../../infra/simulator/seed.ts';

/** A preview environment: a database branch, variables that point at it, and a callback for the deployment's URL. */
export const plan = `version: 1
providers:
  neon: { project: ${demo.neonProject} }
  vercel: { project: ${demo.vercelProjectName} }
changes:
  - id: db
    adapter: neon
    op: branch
  - id: vars
    adapter: vercel
    op: env
    environments: [preview]
    values:
      DATABASE_URL: { from: db.connection_string }
      PAYMENT: { secret: env://PAYMENT_DSN }
  - id: callback
    adapter: clerk
    op: redirect_allow
    environments: [preview]
    url: { from: vars.preview_url }
`;
