name: A request says that approving it lifts a hold only if it does
rules: [P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan: [{ id: mode, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - open: one
  - merge: squash
    expect: { status: awaiting, check: { says: "!Approving also lifts" } }
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - open: two
    plan: [{ id: mode, adapter: vercel, op: env, values: { MODE: two } }]
  - merge: squash
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - { command: hold production --reason "errors are up", as: alex }
  - command: rollback --env production
    as: alex
    expect: { status: awaiting, says: [errors are up, "!Approving also lifts"] }
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - { command: status, expect: { says: [errors are up, started a rollback] } }
  - open: three
    plan: [{ id: mode, adapter: vercel, op: env, values: { MODE: three } }]
  - merge: squash
    expect: { status: awaiting, check: { says: "Approving also lifts all 2 holds, even if the release then fails." } }
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - { command: status, expect: { says: ["!Blocked"] } }
