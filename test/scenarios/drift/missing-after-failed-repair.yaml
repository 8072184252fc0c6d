name: A deleted resource is still missing after a failed attempt to create it again, but not after a destroy
policy:
  version: 1
  events: { push: [preview] }
  environments:
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
    preview: { drift: { enabled: true, schedule: 1h } }
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one, SITE: shop } }]
steps:
  - main: true
  - edit: [{ vercel.delete: { key: MODE, branch: feat } }]
  - schedule: 60
    expect: { rows: { preview: drift } }
  - checkbox: repair
    chaos: [{ provider: vercel, on: POST /v*/projects/*/env, fail: { status: 400 } }]
  - schedule: 60
    expect: { findings: { env: { drifted: { "env:preview:feat:MODE": missing } }, apply: [env] }, notices: [] }
  - command: destroy --branch main
    expect: { exit: 0 }
  - schedule: 60
    expect: { found: { env: { drifted: [] } } }
