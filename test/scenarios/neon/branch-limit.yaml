name: A closed pull request's branch makes room under Neon's limit, and an open one stays
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.scope}", schema_only: true }]
steps:
  - open: one
  - open: two
  - { open: three, expect: { status: failed, neon: [pr-1, pr-2] } }
  - edit: [{ github.close: { number: 1 } }]
  - { push: true, expect: { neon: [pr-2, pr-3] } }
