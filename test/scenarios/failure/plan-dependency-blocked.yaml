name: In a plan, a line whose dependency is blocked says which one
secrets: { STRIPE_KEY: null }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { K: { secret: env://STRIPE_KEY } } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [env] }
steps:
  - open: feat
    unheard: true
  - command: plan
    expect:
      exit: 1
      lines:
        env: { status: blocked, code: SECRET_UNRESOLVED }
        cb: { status: blocked, code: DEPENDENCY_BLOCKED, says: env }
