name: Without a policy file the defaults hold, and production is protected
policy: none
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - open: feat
    expect: { status: complete, neon: [preview] }
  - main: true
    expect: { status: awaiting, writes: 0 }
