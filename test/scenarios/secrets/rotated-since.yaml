name: A secret that was rotated is an ordinary update, and the plan says since which run
secrets: { STRIPE_KEY: sk_live_before_the_rotation }
plan:
  - id: env
    adapter: vercel
    op: env
    branch: feat
    values: { STRIPE_KEY: { secret: env://STRIPE_KEY }, APP_MODE: preview }
steps:
  - open: feat
    expect:
      status: complete
      lines: { env: applied }
      vercel: { STRIPE_KEY@preview/feat: sk_live_before_the_rotation }
  - secrets: { STRIPE_KEY: sk_live_after_the_rotation }
  - push: true
    expect:
      status: complete
      lines: { env: { status: applied, notes: { rotated: "~env://STRIPE_KEY, since run" }, changes: env://STRIPE_KEY } }
      vercel: { STRIPE_KEY@preview/feat: sk_live_after_the_rotation }
      comment: "rotated"
  - push: true
    expect: { status: complete, writes: 0, lines: { env: unchanged } }
