name: The write gate reads the checks again after the approval
rules: [P18]
policy:
  version: 1
  environments:
    production:
      wait_for: [test]
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - main: true
  - ciCheck: { name: test }
  - ciCheck: { name: test, state: failure }
  - command: approve $digest
    as: robin
    expect: { problem: CHECKS_FAILED, writes: 0 }
  - ciCheck: { name: test }
    expect: { status: awaiting, writes: 0 }
  - ciCheck: { name: test, state: in_progress }
  - press: approve
    as: robin
    expect: { status: guarding, writes: 0, check: { title: "Waiting for checks: test" } }
  - ciCheck: { name: test }
    expect: { status: complete, questions: 1, neon: [production] }
  - main: true
    plan: [{ id: more, adapter: neon, op: branch, name: more }]
  - ciCheck: { name: test }
  - ciCheck: { name: test, state: in_progress }
  - command: approve $digest
    as: robin
  - command: reject $digest
    as: alex
    expect: { status: rejected }
  - ciCheck: { name: test }
    expect: { writes: 0 }
