name: A review rule needs its own approvers as well as the environment's
rules: [I7]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      rules:
        - name: data
          match: { op: neon.branch }
          then: review
          required: 2
          approvers: [{ team: acme/security }, { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }]
    elsewhere:
      approvers: [{ github: sam, aws: "arn:aws:iam::111122223333:user/sam" }]
world:
  - github.team: { team: security, login: sam, state: active }
plan: [{ id: db, adapter: neon, op: branch, name: live }]
steps:
  - main: true
    expect: { status: awaiting, check: { says: ["0 of 2", "2 from alex or team acme/security"] } }
  - command: approve $digest
    as: alex
    expect: { exit: 2, says: ["1 of 2 (alex)", "1 from team acme/security"], writes: 0 }
  - command: approve $digest
    as: sam
    expect: { exit: 2, says: ["2 of 3", "1 from robin"], writes: 0 }
  - command: approve $digest
    as: robin
    expect: { status: complete, neon: [live] }
  - main: true
    plan:
      - { id: db, adapter: neon, op: branch, name: live }
      - { id: banner, adapter: vercel, op: env, target: production, values: { BANNER: one } }
    expect: { status: awaiting }
  - command: approve $digest
    as: alex
    expect: { exit: 2, code: NOT_AN_APPROVER, writes: 0 }
  - command: approve $digest
    as: robin
    expect: { status: complete }
