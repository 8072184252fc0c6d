name: The dashboard stops showing a freeze that ended by itself
policy:
  version: 1
  dashboard: { enabled: true }
  environments:
    production: { approvers: [{ github: ada, aws: "arn:aws:iam::111122223333:user/ada" }] }
plan: [{ id: env, adapter: vercel, op: env, environments: [production], values: { MODE: one } }]
steps:
  - main: true
  - command: reject $digest
    as: ada
    expect: { dashboard: [Never released., Stopped, Rejected by ada] }
  - command: freeze production --until 1h --reason "year end"
    as: ada
    expect: { dashboard: [Held, is frozen until] }
  - schedule: 50
    expect: { dashboard: [Held] }
  - schedule: 30
    expect: { dashboard: ["!Held", "!frozen"] }
