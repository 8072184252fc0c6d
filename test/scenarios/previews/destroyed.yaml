name: Previews, a destroyed preview is not shown as active
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy:
  version: 1
  environments:
    preview: { previews: { idle: 2d } }
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
steps:
  - open: feat
  - { command: show --pr 1, expect: { says: "Preview: active" } }
  - { command: destroy --pr 1, as: kim, expect: { neon: [] } }
  - { command: show --pr 1, expect: { says: ["!Preview:", was destroyed] } }
