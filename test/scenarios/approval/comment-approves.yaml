name: A comment on the merged pull request approves the plan that it names
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - open: feat
    expect: { status: complete }
  - merge: true
    expect: { runs: [complete, awaiting] }
  - comment: /lockkeeper approve $digest
    as: robin
    expect: { status: complete, neon: [production], check: success }
