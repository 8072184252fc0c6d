name: A rejection carries past the merge and past unrelated merges, until somebody retries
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
secrets: { READ_KEY: canary-read-only-key-0001 }
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - open: feat
  - comment: /lockkeeper approve $digest
    as: robin
  - comment: /lockkeeper reject $digest not before Monday
    as: alex
    expect: { check: { conclusion: failure, says: [Rejected by alex, re-run] } }
  - merge: squash
    expect:
      status: rejected
      writes: 0
      report:
        { decisions: [{ verdict: reject, reason: not before Monday, from: { pullRequest: 1 } }, { person: robin }] }
      check: { says: lockkeeper run retry }
  - minutes: 1
  - main: true
    files: { NOTES.md: unrelated }
    expect: { status: rejected, writes: 0 }
  - command: retry $run
    as: alex
    expect: { status: awaiting, writes: 0 }
  - command: approve $digest
    as: robin
    expect: { status: complete }
