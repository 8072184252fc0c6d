name: Status keeps the last complete release apart from failed, partial and undone ones
policy:
  version: 1
  events: { push: [preview] }
  dashboard: { enabled: true }
  environments:
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
secrets: { STRIPE_KEY: sk-status-canary-5d8f }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
steps:
  - main: true
    expect: { status: complete, dashboard: [Released at, "!Since then"] }
  - main: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: two, KEY: { secret: env://STRIPE_KEY } } }
      - { id: db, adapter: neon, op: branch, name: feat, depends_on: [env] }
    chaos:
      [
        {
          provider: neon,
          on: POST /projects/*/branches,
          times: 50,
          fail: { status: 422, message: "refused sk-status-canary-5d8f" },
        },
      ]
    expect:
      {
        runs: [failed, complete],
        dashboard:
          [Released at, Since then, this commit’s changes, Stopped, lockkeeper run receipt, "!sk-status-canary"],
      }
  - command: status
    expect:
      { exit: 0, says: [Released at, Applied in part, "`env`", "!not undone", Stopped, refused, "!sk-status-canary"] }
  - command: apply --only env --branch main
    expect: { exit: 0, dashboard: ["only env", Stopped] }
  - command: apply --branch main
    expect: { status: complete, dashboard: ["!Since then", "!Stopped"] }
  - command: undo $run
    expect: { dashboard: [was undone] }
  - command: destroy --branch main
    expect: { dashboard: [Destroyed at, "!Released at"] }
