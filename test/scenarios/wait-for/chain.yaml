name: Each environment of a chain waits for its own checks, and a hotfix skips none
rules: [P18]
policy:
  version: 1
  events: { push: [staging, production] }
  environments:
    staging:
      wait_for: [test]
    production:
      wait_for: [e2e]
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
      after: { environment: staging, soak: 1h }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}", environments: [staging, production] }
steps:
  - main: true
  - minutes: 1
  - main: true
  - ciCheck: { name: test, state: failure, earlier: true }
    expect: { runs: [failed, preparing], writes: 0 }
  - ciCheck: { name: test, earlier: true }
    expect: { writes: 0 }
  - ciCheck: { name: test }
    expect: { neon: [staging] }
  - ciCheck: { name: e2e, state: failure }
  - command: apply --env production --branch main
    expect: { code: PROMOTION_PENDING }
  - command: hotfix $run --reason outage
    as: robin
    expect: { problem: CHECKS_FAILED, writes: 0 }
  - schedule: 60
    expect: { problem: CHECKS_FAILED, writes: 0 }
  - ciCheck: { name: e2e }
    expect: { runs: [failed, awaiting] }
  - command: approve $digest
    as: robin
    expect: { neon: [production, staging] }
