name: A destroy masks echoed secrets using the ledger's references
rules: [I1]
secrets: { STRIPE_KEY: sk_live_echoed_on_removal }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
    expect: { status: complete }
  - close: true
    chaos:
      - provider: vercel
        on: DELETE /v9/projects/*/env/*
        fail: { status: 400, message: "cannot remove sk_live_echoed_on_removal" }
    expect:
      status: failed
      kind: destroy
      lines: { env: { status: destroy_failed, code: DESTROY_FAILED, says: "cannot remove [REDACTED]" } }
