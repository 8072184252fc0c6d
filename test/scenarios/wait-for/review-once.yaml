name: An approval on the pull request waits for the checks of the merge commit
rules: [P18]
secrets: { READ_KEY: canary-read-only-key-0001 }
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      wait_for: [test]
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
      approve_on_pull_request: true
      read_credentials: { NEON_API_KEY: READ_KEY }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - open: feat
  - ciCheck: { name: test }
  - comment: /lockkeeper approve $digest
    as: robin
  - minutes: 1
  - merge: true
    expect: { status: preparing, writes: 0 }
  - ciCheck: { name: test, state: failure }
    on: main
  - ciCheck: { name: test }
    expect: { status: complete, neon: [production] }
