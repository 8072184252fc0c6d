name: Until the release starts, the pull request’s plan can still be withdrawn from or rejected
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
  - command: freeze production --until 1d --reason test
    as: robin
  - merge: squash
    expect: { status: awaiting, check: { says: "Approved, but blocked" } }
  - command: withdraw $digest1
    as: robin
    except: { advice: A merge preview does not know that its pull request is merged and still offers Approve }
  - minutes: 1
  - main: true
    files: { NOTES.md: unrelated }
  - command: unfreeze production
    as: robin
    expect: { status: awaiting, writes: 0 }
  - command: reject $digest1
    as: alex
    expect: { exit: 0, status: rejected, writes: 0 }
