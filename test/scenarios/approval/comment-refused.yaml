name: A refused decision comment gets a reply unless its author is an outsider
rules: [I7]
world: [{ github.role: { login: kim, role: write } }, { github.role: { login: lou, role: write } }]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - open: feat
    as: kim
  - merge: true
    as: kim
    expect: { runs: [complete, awaiting] }
  - comment: /lockkeeper approve $digest
    as: mallory
    expect: { writes: 0, comment: ["!mallory"] }
  - comment: /lockkeeper approve $digest
    as: lou
    expect: { writes: 0, comment: ["lou’s `", NOT_AN_APPROVER] }
  - comment: /lockkeeper approve abc
    as: lou
    expect: { writes: 0, comment: [USAGE, "at least the first 12"] }
  - comment: /lockkeeper approve
    as: lou
    expect: { writes: 0, comment: [USAGE, "at least the first 12"] }
  - comment: /lockkeeper reject 000000000000
    as: lou
    expect: { writes: 0, comment: [QUESTION_UNKNOWN, "Waiting for approval:"] }
  - comment: /lockkeeper approve $digest
    as: kim
    expect: { writes: 0, comment: ["kim’s `", NOT_AN_APPROVER] }
  - comment: /lockkeeper reject $digest
    as: kim
    expect: { status: rejected, writes: 0, neon: [] }
