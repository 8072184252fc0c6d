name: Status and the dashboard follow a release through its approvals and a freeze
policy:
  version: 1
  dashboard: { enabled: true }
  environments:
    production:
      required: 2
      approvers:
        - { github: ada, aws: "arn:aws:iam::111122223333:user/ada" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan: [{ id: env, adapter: vercel, op: env, environments: [production], values: { MODE: one } }]
steps:
  - main: true
    expect:
      status: awaiting
      dashboard: [Never released., Needs 2 approvals from ada or robin.]
  - command: status
    expect: { exit: 0, says: [Never released., Needs 2 approvals from ada or robin., lockkeeper show] }
  - command: approve $digest
    as: ada
    expect: { dashboard: [Needs 1 more approval from robin. Approved by ada.] }
  - command: freeze production --until 1h --reason "@acme/all | year end"
    as: ada
  - command: approve $digest
    as: robin
    expect: { dashboard: ["year end. Approved by ada, robin.", "!Needs", "!@acme", "!| year"] }
  - command: status --env production
    expect: { says: [production is frozen until, "Approved by ada, robin.", "!Needs"] }
  - schedule: 70
    expect: { status: complete, dashboard: [Released at, "!Next", "!frozen"] }
  - command: destroy --env production --branch main
    as: ada
    expect:
      {
        status: awaiting,
        dashboard: [Destroy, "Nobody can approve this plan: ada wrote the commit or started the run"],
      }
  - command: reject $digest
    as: robin
    expect: { dashboard: [Released at, "!Needs"] }
  - command: status --env prod
    expect: { exit: 2, code: USAGE, says: [production] }
