name: A plan approved on its pull request is released without asking, however its approver merges it
rules: [I7, P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      approve_on_pull_request: true
      approvers:
        - { github: kim }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
      read_credentials: { NEON_API_KEY: READ_KEY, VERCEL_TOKEN: READ_KEY }
      slack: { channel: C0RELEASES }
secrets: { READ_KEY: canary-read-only-key-0001 }
plan:
  - { id: a, adapter: neon, op: branch, name: a }
steps:
  - open: first
    expect:
      kind: plan
      check:
        conclusion: success
        says: [can be approved now, 0 of 1, press Approve or Reject on the check, Expires]
  - comment: /lockkeeper approve
    as: robin
    expect: { comment: production }
  - comment: /lockkeeper approve $digest
    as: robin
    expect: { writes: 0, check: { conclusion: success, says: Approved by robin } }
  - merge: merge
    as: robin
    expect:
      status: complete
      neon: [a]
      cards: 0
      report: { decisions: [{ person: robin, through: github, from: { pullRequest: 1 } }] }
  - command: receipt $run
    expect: { says: [robin approved plan, "on pull request #1"] }
  - minutes: 1
  - open: second
    plan:
      - { id: a, adapter: neon, op: branch, name: a }
      - { id: b, adapter: neon, op: branch, name: b }
  - press: approve
    as: robin
  - merge: squash
    as: robin
    expect: { status: complete, neon: [a, b] }
  - minutes: 1
  - open: third
    plan:
      - { id: a, adapter: neon, op: branch, name: a }
      - { id: b, adapter: neon, op: branch, name: b }
      - { id: c, adapter: neon, op: branch, name: c }
  - minutes: 1
  - push: true
    files: { NOTES.md: one more commit }
  - command: approve $digest
    as: robin
    expect: { exit: 0, says: Approved by robin }
  - merge: rebase
    as: robin
    expect: { status: complete, neon: [a, b, c], report: { decisions: [{ through: aws, from: { pullRequest: 3 } }] } }
  - open: fourth
    plan:
      - { id: a, adapter: neon, op: branch, name: a }
      - { id: b, adapter: neon, op: branch, name: b }
      - { id: c, adapter: neon, op: branch, name: c }
      - { id: d, adapter: neon, op: branch, name: d }
  - comment: /lockkeeper approve $digest
    as: robin
  - enqueue: true
    as: robin
  - mergeQueue: true
    expect: { status: complete, neon: [a, b, c, d] }
