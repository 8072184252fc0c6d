name: A protected plan with two lines for one resource requests no approval
plan:
  - { id: one, adapter: vercel, op: env, values: { MODE: ours } }
  - { id: two, adapter: vercel, op: env, values: { MODE: other } }
steps:
  - main: true
    expect:
      status: failed
      lines:
        one: create
        two: { status: blocked, code: OWNED_BY_OTHER_SCOPE, says: ["Lines one and two both declare"] }
      writes: 0
      check: failure
