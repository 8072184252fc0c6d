name: A request names only those who can approve it, and says so at once if nobody can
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
    expect: { status: awaiting, dashboard: [Needs 2 approvals from ada or robin.] }
  - command: apply --env production --branch main
    as: ada
    expect: { status: awaiting, says: ["Nobody can approve this plan: ada wrote the commit or started the run"] }
  - command: status
    expect: { says: [Nobody can approve this plan, allow_self, "!from ada or robin"] }
