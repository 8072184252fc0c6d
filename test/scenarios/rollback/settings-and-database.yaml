name: A rollback keeps the new database, and scans, repairs and merges do not bring the fault back
rules: [P7, P19]
policy:
  version: 1
  events: { pull_request: [] }
  dashboard: { enabled: true }
  environments:
    production:
      drift: { enabled: true, schedule: 1h }
      slack: { channel: C0RELEASES }
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim", slack: U00000KIM }
        - { github: robin, slack: U0000ROBIN }
plan:
  - { id: mode, adapter: vercel, op: env, values: { MODE: good } }
steps:
  - main: true
  - click: Approve
    as: robin
  - command: rollback --env production
    as: kim
    expect: { code: ROLLBACK_REFUSED, writes: 0 }
  - main: true
    plan:
      - { id: mode, adapter: vercel, op: env, values: { MODE: faulty } }
      - { id: orders, adapter: neon, op: branch, name: orders }
  - click: Approve
    as: robin
  - command: rollback --env production
    as: kim
    expect:
      status: awaiting
      writes: 0
      card: [Approval required to roll back production, "Goes back: mode", what orders added in another release]
  - click: Approve
    as: robin
    expect: { status: complete, neon: [orders], dashboard: [Rolled back from, Blocked] }
  - command: prune orders --env production
    as: kim
    expect: { code: ENV_HELD, neon: [orders] }
  - edit: [{ vercel.set: { key: MODE, target: production, value: debug } }]
  - schedule: 61
    expect: { codes: [ROLLED_BACK], dashboard: [1 drifted] }
  - checkbox: repair
    as: robin
    expect: { status: complete, dashboard: [Blocked] }
  - main: true
    expect: { status: awaiting, writes: 0, card: [production is held, good, faulty] }
