name: A rejection on a pull request outlives a push, holds no other change, and holds its own once merged
rules: [I7, P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      approve_on_pull_request: true
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
      read_credentials: { VERCEL_TOKEN: READ_KEY }
      rules: [{ name: texts, match: { line: [banner, footer], action: update }, then: allow }]
secrets: { READ_KEY: canary-read-only-key-0001 }
plan:
  - &banner { id: banner, adapter: vercel, op: env, target: production, values: { BANNER: one } }
  - &footer { id: footer, adapter: vercel, op: env, target: production, values: { FOOTER: one } }
steps:
  - main: true
  - command: approve $digest
    as: robin
  - open: sale
    plan: [{ <<: *banner, values: { BANNER: sale } }, *footer]
  - comment: /lockkeeper reject $digest not before Friday
    as: robin
  - push: true
    plan: [{ <<: *banner, values: { BANNER: sale! } }, *footer]
    expect: { check: { says: [robin rejected pull request, "!needs no approval"] } }
  - main: true
    plan: [*banner, { <<: *footer, values: { FOOTER: two } }]
    expect: { status: complete, vercel: { FOOTER@production: two } }
  - merge: true
    on: sale
    expect: { status: awaiting, writes: 0, check: { says: [production is held, not before Friday] } }
  - minutes: 1
  - comment: /lockkeeper apply --only banner
    expect: { status: awaiting, writes: 0 }
