name: A lift says that an unprotected environment asks nobody again
rules: [P7]
policy:
  version: 1
  events: { pull_request: [], push: [staging] }
  environments:
    staging:
      slack: { channel: C0RELEASES }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
plan: &plan
  version: 1
  environments: [staging]
  providers: { neon: { project: calm-river-12345678 } }
  changes: [{ id: db, adapter: neon, op: branch, name: staging }]
steps:
  - main: true
  - command: hold staging --reason test
    as: robin
    expect:
      says: [staging is held, other branches are not held]
      holdNotice: [other branches are not held, "!Nothing is released"]
  - main: true
    plan: { <<: *plan, changes: [{ id: db, adapter: neon, op: branch, name: other }] }
    expect: { status: awaiting }
  - { command: reject $digest, as: robin, expect: { status: rejected } }
  - command: unhold staging
    as: robin
    expect: { says: [staging is not protected, "!still needs a person"] }
