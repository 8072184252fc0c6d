name: Drift detection calls only the providers that the plan uses
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
secrets: { NEON_API_KEY: null, VERCEL_TOKEN: null }
steps:
  - open: feat
    expect: { status: complete, asked: [clerk] }
  - command: plan
    expect: { exit: 0, asked: [clerk], writes: 0 }
  - close: true
    expect: { status: complete, asked: [clerk] }
