name: Previews, a freeze postpones expiry
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy:
  version: 1
  environments:
    preview: { previews: { idle: 1h } }
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
steps:
  - open: feat
  - edit: [{ github.role: { login: kim, role: admin } }]
  - { command: freeze preview --until 2h --reason demo, as: kim, expect: { exit: 0 } }
  - { schedule: 90, expect: { runs: [], neon: [pr-1] } }
  - { schedule: 60, expect: { neon: [] } }
