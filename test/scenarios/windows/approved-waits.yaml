# The clock starts on Monday at 08:00 UTC, and the window opens 4200 minutes later.
name: An approved run outlives its expiry at a closed window, and applies when it opens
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
      slack: { channel: C0RELEASES }
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - main: true
    expect: { status: awaiting, check: { says: ["It opens Thu 2026-02-05 07:00 Europe/Berlin", "Approval required"] } }
  - command: approve $digest
    as: robin
    expect:
      exit: 2
      code: FROZEN
      says:
        [
          "waiting for the release window",
          "Thu 2026-02-05 07:00",
          "lockkeeper run hotfix",
          "!unfreeze",
          "!expires first",
        ]
      check:
        {
          title: "Approved, and waiting for the release window",
          says: ["It opens Thu 2026-02-05 07:00 Europe/Berlin", "!unfreeze"],
        }
      card: ["It opens Thu 2026-02-05 07:00 Europe/Berlin", "!unfreeze"]
      writes: 0
  - command: runs
    expect: { says: ["Approved by robin", "Thu 2026-02-05 07:00", "!unfreeze"] }
  - schedule: 2000
    expect: { status: awaiting, writes: 0 }
  - schedule: 2180
    expect: { status: awaiting, writes: 0 }
  # The last sweep before the opening leaves a delayed message.
  - schedule: 15
    expect: { status: complete, neon: [production], card: "!Hotfix" }
