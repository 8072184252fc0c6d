name: A check that passes after a destroy or a cancel brings nothing back
rules: [P18]
policy:
  version: 1
  events: { push: [staging] }
  environments:
    staging:
      wait_for: [test]
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}", environments: [staging, production] }
steps:
  - main: true
  - minutes: 1
  - command: destroy --env staging --branch main
  - ciCheck: { name: test }
    expect: { status: superseded, writes: 0 }
  - main: true
  - ciCheck: { name: test, state: failure }
  - minutes: 1
  - command: destroy --env staging --branch main
  - ciCheck: { name: test }
    expect: { writes: 0 }
  - main: true
  - command: cancel $run
    expect: { status: cancelled }
  - ciCheck: { name: test }
    expect: { writes: 0, neon: [] }
