# The clock starts on Monday at 08:00 UTC, and the window opens 4200 minutes later.
name: A hotfix comment on the merged pull request covers its commit, and no later one
rules: [P7]
policy:
  version: 1
  environments:
    production:
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
      windows: [{ allow: "Thu 07:00-16:00", zone: Europe/Berlin }]
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - open: feat
  - comment: /lockkeeper hotfix Checkout is down
    as: robin
    expect: { writes: 0, comment: "No run of this pull request" }
  - merge: true
  - comment: /lockkeeper hotfix Checkout is down
    as: robin
    expect: { status: awaiting, check: { says: "Hotfix by robin" } }
  - minutes: 1
  - main: true
    plan: [{ id: db, adapter: neon, op: branch, name: later }]
    expect:
      runs: [superseded, awaiting]
      comments: { feat: [The hotfix ended with this run, /lockkeeper hotfix, "!No action needed"] }
  - comment: /lockkeeper hotfix Checkout is down
    on: feat
    as: robin
    expect: { runs: [], comment: [A hotfix can cover run, (release in production] }
  - command: approve $digest
    as: alex
    expect: { status: awaiting, code: FROZEN, writes: 0 }
  - comment: /lockkeeper hotfix $run It's still down --skip window
    as: robin
    expect: { status: complete, neon: [later], report: { hotfixes: [{ by: robin, reason: "It's still down" }] } }
