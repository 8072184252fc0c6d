name: A schema-only branch that is added later or over Neon's limit gets advice that works
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.scope}" }]
policy:
  version: 1
  environments: { production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] } }
settings: { neon: { rootBranches: 2 } }
steps:
  - open: one
  - push: true
    plan: &empty [{ id: db, adapter: neon, op: branch, name: "${ctx.scope}", schema_only: true }]
    expect: { comment: [was created with data, /lockkeeper recreate db] }
  - { command: recreate db --pr 1, as: kim, expect: { status: complete, neon: [pr-1] } }
  - { push: true, expect: { warnings: [] } }
  - open: two
    plan: *empty
    expect: { status: failed, comment: [root branches limit exceeded, "`previews.max`", "!Correct the rejected value"] }
