name: A rule against updates denies a recreate that changes the value, but not one that keeps it
rules: [I7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      allow_self: true
      rules: [{ name: set once, match: { line: env, action: update }, then: deny }]
plan: [{ id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }]
steps:
  - main: true
  - command: approve $digest
    as: robin
  - command: recreate env --env production
    as: robin
    expect: { status: awaiting }
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan: [{ id: env, adapter: vercel, op: env, target: production, values: { MODE: two } }]
    expect: { status: failed, writes: 0 }
  - command: recreate env --env production
    as: robin
    expect: { exit: 1, code: RULE_DENIED, says: set once, writes: 0 }
