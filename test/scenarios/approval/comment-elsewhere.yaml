name: A decision comment on a different pull request is refused
rules: [I7]
world: [{ github.role: { login: robin, role: write } }]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - open: feat
  - merge: true
    expect: { runs: [complete, awaiting] }
  - open: other
    plan: none
  - comment: /lockkeeper approve $digest
    as: robin
    expect: { writes: 0, comment: ["robin’s `", "is waiting for approval on pull request #"] }
