name: After a rejected release, a line comment repairs the commit that production has
rules: [P14]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: { commands: {} }
    production:
      after: { environment: staging, soak: 1h, verify: [smoke] }
      slack: { channel: C0RELEASES }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan:
  - &smoke { id: smoke, adapter: command, op: run, run: ./smoke, repeatable: true, environments: [staging] }
  - &mode { id: mode, adapter: vercel, op: env, target: production, values: { MODE: one }, environments: [production] }
  - &flag { <<: *mode, id: flag, values: { FLAG: one } }
steps:
  - open: first
  - merge: true
  - schedule: 61
  - command: approve $digest
    as: robin
  - main: true
    plan: [*smoke, *flag, { <<: *mode, values: { MODE: bad } }]
  - schedule: 61
  - command: reject $digest
    as: robin
  - edit: [{ vercel.set: { key: FLAG, target: production, value: by hand } }]
  - comment: /lockkeeper reconcile flag --env production
    on: first
    as: alex
    expect: { runs: [awaiting], lines: { mode: unchanged, flag: update } }
  - command: approve $digest
    as: robin
    expect: { status: complete, vercel: { MODE@production: one, FLAG@production: one } }
