name: A pull request does not benefit from the allow rule that it adds, but the next one does
rules: [I7, P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production: { approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan: [&banner { id: banner, adapter: vercel, op: env, target: production, values: { BANNER: one } }]
steps:
  - main: true
  - { command: approve $digest, as: robin }
  - open: both
    files:
      lockkeeper.yaml: |
        version: 1
        events: { pull_request: [] }
        environments:
          production:
            approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
            rules: [{ name: banners, match: { line: banner, action: update }, then: allow }]
  - push: true
    plan: [{ <<: *banner, values: { BANNER: two } }]
  - merge: rebase
    expect: { status: awaiting, writes: 0, check: { says: has other rules } }
  - { command: approve $digest, as: robin }
  - main: true
    plan: [{ <<: *banner, values: { BANNER: three } }]
    expect: { status: complete, vercel: { BANNER@production: three } }
