name: Reopening a pull request ends its pending removal and keeps its resources
rules: [I7]
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: live } }
steps:
  - open: feat
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - close: true
    expect: { kind: destroy, status: awaiting }
  - reopen: true
    expect: { runs: [superseded, complete], writes: 0, vercel: { APP_MODE@production: live } }
  - command: approve $digest
    as: robin
    expect: { exit: 2, code: QUESTION_UNKNOWN, writes: 0 }
