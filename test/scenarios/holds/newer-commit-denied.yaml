name: A release that waits for the window ends as soon as a newer commit is denied
rules: [P6, P7]
policy:
  version: 1
  events: { pull_request: [], push: [production] }
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      windows: [{ allow: "Mon 16:00-18:00", zone: UTC }]
      rules: [{ name: fixed, match: { line: extra }, then: deny }]
plan:
  - &mode { id: mode, adapter: vercel, op: env, target: production, values: { MODE: one }, environments: [production] }
steps:
  - main: true
  - { command: approve $digest, as: robin, expect: { status: awaiting } }
  - { command: status, expect: { says: It opens Mon } }
  - main: true
    plan: [*mode, { <<: *mode, id: extra, values: { EXTRA: one } }]
  - { command: status, expect: { says: [Denied by a rule, "!It opens Mon"] } }
  - schedule: 500
    expect: { vercel: { MODE@production: null } }
