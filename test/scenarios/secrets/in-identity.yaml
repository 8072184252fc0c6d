name: A key that would carry a secret is refused before the create
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: { secret: env://STRIPE_KEY } }
secrets: { STRIPE_KEY: "https://canary-in-a-url.acme.example/cb" }
steps:
  - open: feat
    expect: { status: failed, lines: { cb: { code: SECRET_IN_IDENTITY } }, writes: 0 }
