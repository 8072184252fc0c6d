name: A plan approved during a freeze is applied after unfreezing
rules: [P7, I7]
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - main: true
    expect: { status: awaiting, writes: 0 }
  - command: freeze production --until 2h --reason "year end"
    as: robin
    expect: { exit: 0, says: "production is frozen until" }
  - command: approve $digest
    as: alex
    expect: { exit: 2, code: FROZEN, says: "production is frozen until", writes: 0, neon: [] }
  - schedule: 30
    expect: { status: awaiting, writes: 0 }
  - command: unfreeze production
    as: robin
    expect: { exit: 0, status: complete, neon: [production] }
