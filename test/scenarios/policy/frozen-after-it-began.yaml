name: A freeze does not stop a started run, including one waiting for a deployment
rules: [P7]
policy:
  version: 1
  environments:
    production: { recheck: true, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: live } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: "${lines.env.preview_url}/callback" }
steps:
  - main: true
    expect: { status: awaiting }
  - command: approve $digest
    as: robin
    expect: { status: partial, lines: { env: applied, callback: waiting } }
  - command: freeze production --until 2h --reason "year end"
    as: robin
  - deployment: READY
    expect: { status: complete, lines: { callback: applied }, clerk: ["*"] }
