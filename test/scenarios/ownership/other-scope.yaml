name: A resource that another scope owns may be relied on, and is not changed
plan:
  - { id: env, adapter: vercel, op: env, branch: shared, values: { APP_MODE: one } }
steps:
  - open: one
    expect: { status: complete, managed: 1 }
  - open: two
    expect: { status: complete, lines: { env: unchanged }, managed: 0 }
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: shared, values: { APP_MODE: two } }
    expect:
      status: failed
      lines: { env: { status: blocked, code: OWNED_BY_OTHER_SCOPE, says: pr-1 } }
      vercel: { APP_MODE@preview/shared: one }
  - close: true
    expect: { kind: destroy, status: complete, writes: 0, vercel: { APP_MODE@preview/shared: one } }
