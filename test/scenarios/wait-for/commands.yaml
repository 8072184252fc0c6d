name: No command writes a commit whose check has failed, and only the release continues
rules: [P18]
policy:
  version: 1
  events: { pull_request: [], push: [staging] }
  environments:
    staging:
      wait_for: [test]
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}", environments: [staging, production] }
steps:
  - open: feat
  - merge: true
  - ciCheck: { name: test, state: failure }
    on: main
  - command: retry $run
    expect: { code: CHECKS_FAILED, writes: 0 }
  - comment: /lockkeeper reconcile db --env staging
    on: feat
    expect: { problem: { code: CHECKS_FAILED, hint: repeat your command }, writes: 0 }
  - command: apply --env staging --branch main
    on: main
    expect: { code: CHECKS_FAILED, exit: 1, writes: 0 }
  - command: apply --env staging --branch main --only db
    expect: { code: CHECKS_FAILED, writes: 0 }
  - ciCheck: { name: test }
    expect: { runs: [failed, complete], neon: [staging] }
