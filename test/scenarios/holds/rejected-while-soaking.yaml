name: A value that was rejected during its soak needs a person when it returns
rules: [I7, P14]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: {}
    production:
      after: { environment: staging, soak: 1h }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      rules: [{ name: banners, match: { line: banner, action: update }, then: allow }]
plan:
  - &db { id: db, adapter: neon, op: branch, name: staging, environments: [staging] }
  - &banner {
      id: banner,
      adapter: vercel,
      op: env,
      target: production,
      values: { BANNER: one },
      environments: [production],
    }
steps:
  - main: true
  - schedule: 61
  - { command: approve $digest, as: robin }
  - { open: sale, plan: &sale [*db, { <<: *banner, values: { BANNER: sale } }] }
  - merge: squash
  - { comment: /lockkeeper reject wrong text, as: robin }
  - { main: true, plan: [*db, { <<: *banner, values: { BANNER: fixed } }] }
  - schedule: 61
  - schedule: 61
  - schedule: 16
  - command: approve $digest
    as: robin
    expect: { vercel: { BANNER@production: fixed } }
  - { main: true, plan: *sale }
  - schedule: 61
    expect: { vercel: { BANNER@production: fixed }, check: { says: repeats a change that was rejected } }
