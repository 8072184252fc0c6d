name: With recheck, three chained lines and a deployment need exactly one approval
rules: [I7]
policy:
  version: 1
  environments:
    production: { recheck: true, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: db, adapter: neon, op: branch, name: live }
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: live }, depends_on: [db] }
  - { id: callback, adapter: clerk, op: redirect_allow, url: "${lines.env.preview_url}/callback" }
steps:
  - main: true
    as: kim
    expect: { status: awaiting }
  - command: approve $digest
    as: robin
    expect:
      status: partial
      lines: { db: applied, env: applied, callback: waiting }
      runLog: ["rechecking", "!plan.stale"]
      neon: [live]
  - deployment: READY
    expect: { status: complete, lines: { callback: applied }, runLog: ["!plan.stale"], clerk: ["*"] }
