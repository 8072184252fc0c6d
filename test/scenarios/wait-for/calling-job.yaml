name: An installation does not wait for the CI job that has sent it the command
rules: [P18]
policy:
  version: 1
  events: { pull_request: [], push: [] }
  environments:
    staging:
      wait_for: [{ name: e2e, allow_skipped: true }]
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}", environments: [staging] }
steps:
  - open: feat
  - merge: true
  - ciCheck: { name: e2e, state: skipped }
    on: main
  - ciCheck: { name: Ship it, workflowRun: 2, state: in_progress }
    on: main
  - command: apply --env staging --branch main
    on: main
    expect: { status: complete, neon: [staging] }
