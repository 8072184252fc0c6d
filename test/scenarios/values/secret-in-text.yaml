name: An interpolated secret is a plan error that shows the correct syntax
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { A: "postgres://${env.DB_PASSWORD}@host" } }
steps:
  - open: feat
    expect: { status: failed, problem: { code: CTX_NULL, says: "write `{ secret: env://DB_PASSWORD }`" } }
