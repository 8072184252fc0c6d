name: A plan resolves the secrets of its lines as an apply does, and says which line it would block
secrets: { STRIPE_KEY: null }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/cb }
steps:
  - open: feat
    unheard: true
  - command: plan
    expect:
      exit: 1
      lines: { env: { status: blocked, code: SECRET_UNRESOLVED }, callback: create }
      writes: 0
