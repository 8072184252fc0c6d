name: An approved run resumes automatically when the freeze ends
rules: [P7]
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - command: freeze production --until 2h --reason "year end"
    as: robin
  - main: true
    expect: { status: awaiting, check: { says: "is frozen until" } }
  - command: approve $digest
    as: alex
    expect: { exit: 2, writes: 0 }
  - schedule: 125
    expect: { status: complete, neon: [production] }
