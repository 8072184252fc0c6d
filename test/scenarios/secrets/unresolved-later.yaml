name: A missing secret blocks its line and stops the run, until it is set
secrets: { STRIPE_KEY: null }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/cb }
steps:
  - open: feat
    expect:
      status: failed
      lines: { env: { status: blocked, code: SECRET_UNRESOLVED, says: lockkeeper/preview/STRIPE_KEY does not exist } }
      comment: SECRET_UNRESOLVED
  - secrets: { STRIPE_KEY: sk_live_put_there_later }
  - push: true
    expect: { status: complete, lines: { env: applied, callback: applied } }
