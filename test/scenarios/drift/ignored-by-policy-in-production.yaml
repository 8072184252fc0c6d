name: Ignored drift is listed in the approval request and never makes the plan stale
policy:
  version: 1
  environments:
    production:
      recheck: true
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
      drift:
        ignore:
          - line: env
            resource: "Vercel variable MODE (production)"
            path: values.MODE
            reason: marketing changes it
plan:
  - { id: env, adapter: vercel, op: env, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://acme.example/one }
steps:
  - main: true
    expect: { status: awaiting }
  - command: approve $digest
    as: robin
    expect: { exit: 0, status: complete }
  - edit: [{ vercel.set: { key: MODE, target: production, value: by hand } }]
  - main: true
    plan:
      - { id: env, adapter: vercel, op: env, values: { MODE: one } }
      - { id: callback, adapter: clerk, op: redirect_allow, url: https://acme.example/two }
    expect:
      status: awaiting
      lines: { env: { status: unchanged, notes: { ignored: "~marketing changes it" } }, callback: create }
      writes: 0
  - command: show $digest
    expect: { exit: 0, says: ["Ignored: env:production:*:MODE#values.MODE", "marketing changes it"] }
  - edit: [{ vercel.set: { key: MODE, target: production, value: once more } }]
  - command: approve $digest
    as: robin
    expect: { exit: 0, status: complete, questions: 1, stale: [], vercel: { MODE@production: once more } }
