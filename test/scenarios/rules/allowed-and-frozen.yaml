name: An allowed release waits out a freeze, and an approver can reject it meanwhile
rules: [I7, P7]
policy:
  version: 1
  environments:
    production:
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
      rules: [{ name: banners, match: { line: banner, action: update }, then: allow }]
plan: [{ id: banner, adapter: vercel, op: env, target: production, values: { BANNER: one } }]
steps:
  - main: true
  - command: approve $digest
    as: robin
  - command: freeze production --until 2h --reason launch
    as: robin
  - main: true
    plan: [{ id: banner, adapter: vercel, op: env, target: production, values: { BANNER: two } }]
    expect: { status: awaiting, writes: 0, check: { says: ["Approved, but", banners] } }
  - command: reject $digest
    as: alex
    expect: { status: rejected, writes: 0 }
  - main: true
    plan: [{ id: banner, adapter: vercel, op: env, target: production, values: { BANNER: three } }]
    expect: { status: awaiting, writes: 0 }
  - command: unhold production
    as: alex
    expect: { writes: 0 }
  - schedule: 125
    expect: { status: complete, vercel: { BANNER@production: three } }
