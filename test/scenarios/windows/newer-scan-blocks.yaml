# The clock starts on Monday at 08:00 UTC.
name: A release that only waits for its window writes nothing if a scan has found a blocking edit meanwhile
rules: [P7]
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { windows: [{ allow: "Mon,Wed", zone: UTC }] } }
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
  - &env { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one }, depends_on: [cb] }
steps:
  - main: true
    expect: { status: complete }
  - minutes: 1020
  - main: true
    plan:
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://two.acme.example/ }
      - *env
    expect: { status: awaiting }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - command: drift --env preview --branch main
  - schedule: 1440
    expect: { status: failed, writes: 0, lines: { env: { status: blocked, code: DRIFT_CHANGED } } }
